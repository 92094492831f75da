/**
 * Transactions in one thread, from a seed: producers of both protocols write to several partitions
 * in transactions, crash, stand still and are replaced under the same transactional id, while
 * coordinators fail over, partitions lose their leaders, and messages are lost, late and doubled.
 * The machine of a transactional id, the partitions' leaders with their guards, and the logs on a
 * simulated disk are the broker's own. After each event the invariants are checked.
 *
 * <p>A {@code SimulatedTransactionCoordinator} is one broker's hosting of a transactional id, a
 * {@code DataPartition} a partition that is written to, a {@code SimulatedCommittedReader} who must
 * see each transaction whole or not at all. May use the cores of coordinator, replication and log,
 * and what simulations share; no Akka. Start reading at {@code TransactionSimulation}; {@code
 * TransactionMutation} is how the simulation itself is tested.
 */
@NullMarked
package dev.ritsem.simulation.transaction;

import org.jspecify.annotations.NullMarked;
