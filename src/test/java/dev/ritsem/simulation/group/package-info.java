/**
 * One consumer group in one thread, from a seed: the group's machine on the broker's own runtime
 * core, a replicated log that is slow, refuses and fails over, and members of both protocols that
 * join, leave, crash, stand still and connect again. After each event the invariants are checked.
 *
 * <p>A {@code SimulatedGroupCoordinator} is one broker's hosting of the group; more than one can be
 * at work, as when a broker does not know yet that another took over. May use the coordinator's
 * cores and what simulations share; no Akka. Start reading at {@code GroupSimulation}; {@code
 * GroupMutation} is how the simulation itself is tested.
 */
@NullMarked
package dev.ritsem.simulation.group;

import org.jspecify.annotations.NullMarked;
