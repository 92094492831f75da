package dev.ritsem.broker.replication.fetch;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.time.Clock;
import dev.ritsem.wire.transport.ConnectionUpgrade;
import dev.ritsem.wire.transport.FrameConnection;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts followers: answers the handshake, and makes the connection one of a {@link
 * dev.ritsem.broker.replication.fetch.FollowerFetchSession}. Offered at the listener for traffic
 * between brokers.
 *
 * <p>A follower has one connection of each number. When it connects again, the earlier connection
 * is ended before the new one begins: partitions are never notified of the end of a connection
 * after fetch requests through its successor.
 */
public final class PeerUpgrade implements ConnectionUpgrade {
  private static final Logger log = LoggerFactory.getLogger(PeerUpgrade.class);

  private final String clusterId;
  private final BrokerId self;
  private final BiPredicate<BrokerId, Long> isNode;
  private final FollowerFetchTargets source;
  private final ReplicationThrottle throttle;
  private final Clock clock;
  private final Map<Key, FollowerConnection> connections = new ConcurrentHashMap<>();

  /**
   * For a leader.
   *
   * @param isNode whether a node of the cluster has this id and member uid
   * @param source what may be fetched here
   * @param throttle of all that is sent to followers
   */
  public PeerUpgrade(
      String clusterId,
      BrokerId self,
      BiPredicate<BrokerId, Long> isNode,
      FollowerFetchTargets source,
      ReplicationThrottle throttle,
      Clock clock) {
    this.clusterId = clusterId;
    this.self = self;
    this.isNode = isNode;
    this.source = source;
    this.throttle = throttle;
    this.clock = clock;
  }

  private record Key(BrokerId follower, short connection) {}

  @Override
  public short apiKey() {
    return PeerHandshake.API_KEY;
  }

  @Override
  public int frameBytesMax() {
    return PeerFrame.TO_LEADER_BYTES_MAX;
  }

  @Override
  public FrameConnection.@Nullable Receiver upgrade(ByteBuffer bytes, FrameConnection connection) {
    PeerHandshake.Request request;
    try {
      request = PeerHandshake.readRequest(bytes);
    } catch (PeerProtocolException e) {
      connection.close(String.valueOf(e.getMessage()));
      return null;
    }
    PeerHandshake.Response response = PeerHandshake.answer(request, clusterId, self, isNode);
    if (response.error() != ErrorCode.NONE) {
      respond(connection, response);
      connection.close(
          "broker %s of cluster %s was rejected as a follower: %s"
              .formatted(request.follower().id(), request.clusterId(), response.error()));
      return null;
    }
    return open(request.follower(), request.connection(), response, connection);
  }

  private FollowerConnection open(
      FollowerId follower,
      short number,
      PeerHandshake.Response response,
      FrameConnection connection) {
    Key key = new Key(follower.id(), number);
    FollowerConnection next =
        new FollowerConnection(follower, number, connection, source, throttle, clock);
    FollowerConnection earlier = connections.put(key, next);
    next.begin(
        earlier,
        () -> {
          log.debug(
              "Broker {} is fetching from this broker (connection {})", follower.id(), number);
          respond(connection, response);
        },
        () -> connections.remove(key, next));
    return next;
  }

  private static void respond(FrameConnection connection, PeerHandshake.Response response) {
    connection.send(
        Integer.BYTES + PeerHandshake.RESPONSE_BYTES,
        to -> {
          to.putInt(PeerHandshake.RESPONSE_BYTES);
          PeerHandshake.writeResponse(to, response);
        });
  }
}
