/**
 * The quorum journal: the replicated log of the cluster's metadata, kept by the voters in {@code
 * controller.quorum.voters}. It has Raft's log, votes and commit rule, but no election timeouts:
 * Cluster membership selects the node that runs the controller, and that node requests the votes.
 * If two nodes run a controller at the same time, only the one with the newest epoch can read or
 * write.
 *
 * <p>Start reading at {@link dev.ritsem.broker.metadata.quorum.WriterCore} (elections and writes)
 * and {@link dev.ritsem.broker.metadata.quorum.VoterCore} (votes and the log). {@link
 * dev.ritsem.broker.metadata.quorum.QuorumNode} starts it; {@code ritsem.quorum-journal} and {@code
 * ritsem.quorum-snapshots} are its Akka Persistence plugins.
 */
@NullMarked
package dev.ritsem.broker.metadata.quorum;

import org.jspecify.annotations.NullMarked;
