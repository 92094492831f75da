/**
 * The connections between brokers. Each begins like a client's connection to a listener and then
 * changes its protocol. There are two kinds:
 *
 * <ul>
 *   <li>for records, of {@code replication.peer}: {@link
 *       dev.ritsem.broker.replication.fetch.PeerUpgrade} is the leader's side; a follower connects
 *       to its leaders ({@link dev.ritsem.broker.replication.fetch.TcpPeerLinks});
 *   <li>for heartbeats, of {@code liveness}: {@link dev.ritsem.broker.server.peer.HeartbeatUpgrade}
 *       is the voter's side; every broker connects to the voters ({@link
 *       dev.ritsem.broker.server.peer.TcpHeartbeatClients}).
 * </ul>
 *
 * <p>This package has only frames and timers; the other packages decide what is sent when.
 * Everything runs on the node's event loops, heartbeats on a separate one. The leader sends records
 * from the file; the follower appends them from the buffer into which the socket was read.
 *
 * <p>Start reading at the classes named above.
 */
@NullMarked
package dev.ritsem.broker.server.peer;

import org.jspecify.annotations.NullMarked;
