/**
 * The simulation of a cluster, one event at a time, from a seed. Each broker runs the product's
 * request handlers, coordinators, replicas, actors, journal and logs; the controller, the quorum
 * and the session are the product's cores. The network delays, loses, repeats and cuts, disks lose
 * and damage data, clocks differ, and processes pause, stop and die. The invariants of {@code
 * invariant} compare disks and clients with what was committed.
 *
 * <p>May use all classes without Netty. If a core is package-private, a test class beside it gives
 * access. Start reading at {@code Simulation}; {@code Fault} lists the faults, {@code FaultBudget}
 * and {@code Exclusion} limit them, and {@code ClusterMutation} tests the simulation itself.
 */
@NullMarked
package dev.ritsem.simulation;

import org.jspecify.annotations.NullMarked;
