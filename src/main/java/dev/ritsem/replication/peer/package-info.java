/**
 * Replication of records between brokers: the messages of the fetch protocol, their encoding, the
 * leader's side of a connection ({@link dev.ritsem.replication.peer.FollowerFetchSession}) and the
 * follower's side ({@link dev.ritsem.replication.peer.LeaderLinkCore}). Both sides are
 * single-threaded classes without sockets and threads.
 *
 * <p>A follower opens one connection to each leader's broker, for all partitions that it follows
 * there. Per partition it requests records from an offset on ({@link
 * dev.ritsem.replication.peer.FollowerFetchRequest}). A fetch request without new records waits at
 * the leader, so partitions without traffic send nothing.
 *
 * <p>May use: {@code model}, {@code config}, {@code record}, {@link dev.ritsem.model.Waiter}, and
 * {@code log} and {@code metadata} for the throttles' settings. Start reading at {@link
 * dev.ritsem.replication.peer.FollowerFetchRequest}. A replica implements {@link
 * dev.ritsem.replication.peer.FollowerFetchTarget} as a leader and {@link
 * dev.ritsem.replication.peer.FollowerFetchListener} as a follower.
 */
@NullMarked
package dev.ritsem.replication.peer;

import org.jspecify.annotations.NullMarked;
