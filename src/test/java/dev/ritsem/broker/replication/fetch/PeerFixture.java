package dev.ritsem.broker.replication.fetch;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.server.RequestDispatcher;
import dev.ritsem.broker.server.RequestServices;
import dev.ritsem.broker.server.SocketServer;
import dev.ritsem.broker.server.SocketServerSettings;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.transport.BrokerAddress;
import dev.ritsem.wire.transport.BrokerConnector;
import dev.ritsem.wire.transport.ConnectionSecurity;
import dev.ritsem.wire.transport.EventLoops;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A leader's broker with a socket, and followers' links to it, in one JVM and over loopback. */
public final class PeerFixture implements AutoCloseable {
  public static final String CLUSTER = "cluster-of-the-test";
  public static final BrokerId LEADER = new BrokerId(1);
  public static final BrokerId FOLLOWER = new BrokerId(2);

  public static final long MEMBER_UID = 42;

  private static final Duration STOP = Duration.ofSeconds(5);
  private static final int FRAME_BYTES_MAX = 8 << 20;

  public final EventLoops leaderLoops = EventLoops.of(1);
  final EventLoops followerLoops = EventLoops.of(1);
  public final SocketServer server;
  public final AtomicLong brokerEpoch = new AtomicLong(7);

  /** Stands still, so that no connection counts as lost because a busy machine was slow. */
  private final Clock clock = new ManualClock(1);

  private final List<TcpPeerLinks> dialled = new ArrayList<>();

  public PeerFixture(FollowerFetchTargets source) throws IOException {
    this(source, RequestServices.NONE);
  }

  public PeerFixture(FollowerFetchTargets source, RequestServices services) throws IOException {
    this.server =
        new SocketServer(
            SocketServerSettings.of(
                Settings.of(
                    SocketServerSettings.section().settings(),
                    Map.of("listeners", new Settings.Given("PLAINTEXT://127.0.0.1:0", "test")))),
            leaderLoops,
            MemoryBudget.unlimited(),
            clock);
    server.offer(
        "PLAINTEXT",
        new PeerUpgrade(
            CLUSTER,
            LEADER,
            (broker, uid) -> uid == MEMBER_UID,
            source,
            ReplicationThrottle.NONE,
            clock));
    server.bind();
    server.serve(new RequestDispatcher(Map.of(), services));
  }

  public TcpPeerLinks links() {
    return links(CLUSTER, FOLLOWER, 10 << 20);
  }

  /** A follower's links, of a cluster of this name. */
  public TcpPeerLinks links(String clusterId, BrokerId self, long handedOutBytesMax) {
    TcpPeerLinks links =
        new TcpPeerLinks(
            new TcpPeerLinks.Parts(
                clusterId,
                self,
                MEMBER_UID,
                brokerEpoch::get,
                broker -> new BrokerAddress(broker.value(), "127.0.0.1", server.port("PLAINTEXT")),
                new BrokerConnector(
                    ConnectionSecurity.PLAINTEXT,
                    ForkJoinPool.commonPool(),
                    followerLoops.allocator()),
                new PeerSettings(1, handedOutBytesMax),
                FRAME_BYTES_MAX,
                ReplicationThrottle.NONE,
                MemoryBudget.unlimited(),
                clock),
            followerLoops);
    dialled.add(links);
    return links;
  }

  @Override
  public void close() {
    dialled.forEach(TcpPeerLinks::close);
    server.stop(STOP).toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
    leaderLoops.close(STOP).toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
    followerLoops.close(STOP).toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
  }
}
