/**
 * Replication of records between brokers: the messages of the fetch protocol, their encoding, the
 * leader's side of a connection ({@link dev.ritsem.broker.replication.fetch.FollowerFetchSession})
 * and the follower's side ({@link dev.ritsem.broker.replication.fetch.LeaderLinkCore}). Both sides
 * are single-threaded classes without sockets and threads.
 *
 * <p>A follower opens one connection to each leader's broker, for all partitions that it follows
 * there. Per partition it requests records from an offset on ({@link
 * dev.ritsem.broker.replication.fetch.FollowerFetchRequest}). A fetch request without new records
 * waits at the leader, so partitions without traffic send nothing. Near the end of the log, the
 * leader sends further records without waiting for the next request.
 *
 * <p>Start reading at {@link dev.ritsem.broker.replication.fetch.FollowerFetchRequest}. A replica
 * implements {@link dev.ritsem.broker.replication.fetch.FollowerFetchTarget} as a leader and {@link
 * dev.ritsem.broker.replication.fetch.FollowerFetchListener} as a follower.
 */
@NullMarked
package dev.ritsem.broker.replication.fetch;

import org.jspecify.annotations.NullMarked;
