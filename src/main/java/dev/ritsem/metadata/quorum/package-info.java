/**
 * The quorum journal: the replicated log of the cluster's metadata, kept by the voters in {@code
 * controller.quorum.voters}. It has Raft's log, votes and commit rule, but no election timeouts:
 * Akka's Cluster Singleton selects the node that runs the controller, and that node requests the
 * votes. If two nodes run a controller at the same time, only the one with the newest epoch can
 * read or write.
 *
 * <p>May use: {@code model}, {@code log} (its {@link dev.ritsem.log.disk.Disk}), Akka; the {@code
 * …Core} classes and the files know no Akka. Start reading at {@link
 * dev.ritsem.metadata.quorum.WriterCore} (elections and writes) and {@link
 * dev.ritsem.metadata.quorum.VoterCore} (votes and the log). {@link
 * dev.ritsem.metadata.quorum.QuorumNode} starts it; {@code ritsem.quorum-journal} and {@code
 * ritsem.quorum-snapshots} are its Akka Persistence plugins.
 */
@NullMarked
package dev.ritsem.metadata.quorum;

import org.jspecify.annotations.NullMarked;
