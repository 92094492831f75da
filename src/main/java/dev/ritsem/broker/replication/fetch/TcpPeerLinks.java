package dev.ritsem.broker.replication.fetch;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.wire.transport.BrokerConnector;
import dev.ritsem.wire.transport.EventLoops;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * The connections of this broker to the leaders of the partitions that it follows. Thread-safe. To
 * be closed before the event loops.
 */
public final class TcpPeerLinks implements PeerLinks, AutoCloseable {
  private final Parts parts;
  private final List<EventLoop> loops;
  private final Map<BrokerId, Connections> byLeader = new ConcurrentHashMap<>();
  private volatile boolean closed;

  /**
   * The parts that all links share.
   *
   * @param memberUid of this node in the Akka cluster
   * @param brokerEpoch of this broker's registration, or -1 before it: then it does not connect.
   *     When the epoch changes, links reconnect, so that leaders know the current one
   * @param addresses of the leaders
   * @param frameBytesMax the maximum request size of this cluster's brokers, and so the maximum
   *     size of a batch
   * @param throttle of all replication to this broker
   */
  public record Parts(
      String clusterId,
      BrokerId self,
      long memberUid,
      LongSupplier brokerEpoch,
      PeerAddresses addresses,
      BrokerConnector dialler,
      PeerSettings settings,
      int frameBytesMax,
      ReplicationThrottle throttle,
      MemoryBudget memory,
      Clock clock) {}

  public TcpPeerLinks(Parts parts, EventLoops loops) {
    this.parts = parts;
    this.loops = loops.executors();
  }

  /** All connections to one broker: a partition stays with one of them. */
  private record Connections(List<TcpLeaderLink> links) implements LeaderLink {
    @Override
    public FollowedPartition follow(
        TopicId topicId, int partition, FollowerFetchListener listener) {
      int hash = 31 * topicId.hashCode() + partition;
      return links.get(Math.floorMod(hash, links.size())).follow(topicId, partition, listener);
    }
  }

  @Override
  public LeaderLink link(BrokerId leader) {
    return byLeader.computeIfAbsent(leader, this::connections);
  }

  /** The leaders that this broker fails to connect to. Thread-safe. */
  public Set<BrokerId> unreachable() {
    Set<BrokerId> failing = new HashSet<>();
    byLeader.forEach((leader, connections) -> {
      if (connections.links().stream().anyMatch(TcpLeaderLink::isFailing)) {
        failing.add(leader);
      }
    });
    return failing;
  }

  private Connections connections(BrokerId leader) {
    List<TcpLeaderLink> links = new ArrayList<>();
    for (int number = 0; number < parts.settings().connectionsPerLeader(); number++) {
      EventLoop loop = loops.get((leader.value() + number) % loops.size());
      TcpLeaderLink link = new TcpLeaderLink(parts, leader, number, loop);
      links.add(link);
      if (closed) {
        link.close();
      }
    }
    return new Connections(links);
  }

  /** Closes all links; they do not connect again. */
  @Override
  public void close() {
    closed = true;
    byLeader.values().forEach(leader -> leader.links().forEach(TcpLeaderLink::close));
  }
}
