package dev.ritsem.broker.replication.hosting;

import com.typesafe.config.ConfigFactory;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeadershipLease;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokerRequest.FenceBroker;
import dev.ritsem.broker.metadata.broker.BrokerRequest.UnfenceBroker;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.broker.Endpoint;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.AlterPartitionResult;
import dev.ritsem.broker.metadata.topic.IsrProposal;
import dev.ritsem.broker.metadata.topic.NewReassignment;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.ReplicaAssignment;
import dev.ritsem.broker.metadata.topic.TopicRequest;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterPartitions;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.PartitionView;
import dev.ritsem.broker.replication.RepairMetrics;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.replication.fetch.FollowerFetchTargets;
import dev.ritsem.broker.replication.fetch.FollowerId;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster in one JVM for tests of replication: real replicas, the controller's core, and links
 * without sockets. It has one topic with one partition on brokers 1 to 3, led by broker 1.
 */
public final class ReplicationTestCluster implements AutoCloseable {
  static final TopicPartition PARTITION = new TopicPartition("topic", 0);
  private static final int BROKERS = 3;

  public final ManualClock clock = new ManualClock(1_700_000_000_000L);
  private final Path home;
  private final Settings settings;
  private final CoreController core = CoreController.ofBrokers(BROKERS);
  private final Map<BrokerId, ReplicationTestNode> nodes = new ConcurrentHashMap<>();
  private final Map<BrokerId, DirectLinks> links = new ConcurrentHashMap<>();

  /** Brokers that are cut off from all others. */
  private final Set<BrokerId> isolated = ConcurrentHashMap.newKeySet();

  /** Brokers without their lease. */
  private final Set<BrokerId> lapsed = ConcurrentHashMap.newKeySet();

  private final Map<BrokerId, Runnable> lapseListeners = new ConcurrentHashMap<>();
  private volatile CompletableFuture<Void> released = CompletableFuture.completedFuture(null);

  private ReplicationTestCluster(Path home, Settings settings, Map<String, String> configs) {
    this.home = home;
    this.settings = settings;
    Map<String, @Nullable String> nullable = new ConcurrentHashMap<>(configs);
    core.create(
        new NewTopic(
            PARTITION.topic(),
            NewTopic.USE_DEFAULT,
            NewTopic.USE_DEFAULT,
            List.of(new ReplicaAssignment(0, List.of(1, 2, 3))),
            nullable));
    for (int id = 1; id <= BROKERS; id++) {
      start(new BrokerId(id));
    }
  }

  static ReplicationTestCluster start(Path home, Map<String, String> configs) {
    return new ReplicationTestCluster(home, Settings.defaults(), configs);
  }

  public static ReplicationTestCluster start(
      Path home, Settings settings, Map<String, String> configs) {
    return new ReplicationTestCluster(home, settings, configs);
  }

  static BrokerId broker(int id) {
    return new BrokerId(id);
  }

  private void start(BrokerId id) {
    start(id, registration(id).epoch());
  }

  /** Starts a broker that was killed, before it is registered. */
  void startUnregistered(BrokerId id) {
    start(id, -1);
  }

  private void start(BrokerId id, long epoch) {
    DirectLinks itsLinks =
        new DirectLinks(new FollowerId(id, epoch), leader -> sourceOf(id, leader));
    links.put(id, itsLinks);
    ReplicationTestNode node =
        ReplicationTestNode.member(
            new ReplicationTestNode.Member(
                id,
                settings,
                itsLinks,
                controllerOf(id, epoch),
                () -> epoch,
                new Lease(id),
                ReplicaHost.spawned(),
                ConfigFactory.empty()),
            image(),
            home.resolve("node-" + id),
            clock);
    nodes.put(id, node);
    node.awaitReady();
    look();
  }

  private Controller controllerOf(BrokerId id, long epoch) {
    Controller proposals = TestController.of(proposed -> propose(id, epoch, proposed));
    return new Controller() {
      @Override
      public <R> CompletionStage<R> ask(ControllerRequest<R> request, Duration timeout) {
        return request instanceof TopicRequest.ReportLogs
                || request instanceof TopicRequest.ReportOfflineReplicas
                || request instanceof TopicRequest.ReportOnlineReplicas
                || request instanceof TopicRequest.ReportDigests
            ? decide(request)
            : proposals.ask(request, timeout);
      }
    };
  }

  public synchronized <R> CompletionStage<R> decide(ControllerRequest<R> request) {
    CompletionStage<R> response = core.ask(request);
    tellAll();
    return response;
  }

  /** The directory with a broker's log directory {@code data} and its {@code journal}. */
  Path homeOf(BrokerId id) {
    return home.resolve("node-" + id);
  }

  public RepairMetrics repairMetrics(BrokerId id) {
    return Objects.requireNonNull(nodes.get(id)).replicas().repairMetrics();
  }

  /** The segment files of a broker's replica, oldest first. */
  public List<Path> segments(BrokerId id) throws IOException {
    try (Stream<Path> files = Files.list(home.resolve("node-" + id + "/data/" + PARTITION))) {
      return files.filter(file -> file.toString().endsWith(".log")).sorted().toList();
    }
  }

  /**
   * Starts a broker that was stopped, in its old registration: the controller takes it for
   * complete.
   */
  public void resume(BrokerId id) {
    start(id);
  }

  private @Nullable FollowerFetchTargets sourceOf(BrokerId follower, BrokerId leader) {
    ReplicationTestNode node = nodes.get(leader);
    boolean cut = isolated.contains(follower) || isolated.contains(leader);
    return node == null || cut ? null : node.followerFetchTargets();
  }

  private void look() {
    links.values().forEach(DirectLinks::look);
  }

  private CompletionStage<List<AlterPartitionResult>> propose(
      BrokerId leader, long epoch, List<IsrProposal> proposals) {
    return released.thenCompose(open -> alter(leader, epoch, proposals));
  }

  /** Proposals of leaders do not arrive at the controller until they are released. */
  void holdProposals() {
    released = new CompletableFuture<>();
  }

  void awaitHeldProposal() {
    Patience.await("a leader has proposed an ISR", () -> released.getNumberOfDependents() > 0);
  }

  void releaseProposals() {
    released.complete(null);
  }

  private synchronized CompletionStage<List<AlterPartitionResult>> alter(
      BrokerId leader, long epoch, List<IsrProposal> proposals) {
    if (isolated.contains(leader)) {
      return CompletableFuture.failedFuture(
          new WireException(ErrorCode.REQUEST_TIMED_OUT, "the controller is not reached"));
    }
    CompletionStage<List<AlterPartitionResult>> results =
        core.ask(new AlterPartitions(leader, epoch, proposals));
    tellAll();
    return results;
  }

  private synchronized void tellAll() {
    nodes.forEach((id, node) -> {
      if (!isolated.contains(id)) {
        node.tell(core.image());
      }
    });
  }

  synchronized ClusterImage image() {
    return core.image();
  }

  private synchronized BrokerRegistration registration(BrokerId id) {
    return Objects.requireNonNull(BrokersImage.of(core.image()).find(id));
  }

  public PartitionRegistration registration() {
    return Objects.requireNonNull(TopicsImage.of(image()).partition(PARTITION));
  }

  void reassignTo(BrokerId only) {
    decide(
        new TopicRequest.AlterReassignments(
            List.of(new NewReassignment(PARTITION, List.of(only.value()))), true));
  }

  /** The controller takes the broker for gone. */
  public synchronized void fence(BrokerId id) {
    core.ask(new FenceBroker(id, registration(id).epoch()));
    tellAll();
  }

  /** The controller takes the broker, in the same life, for back. */
  synchronized void unfence(BrokerId id) {
    core.ask(new UnfenceBroker(id, registration(id).epoch()));
    tellAll();
  }

  /** Cuts a broker off from all others and from the controller. */
  public void isolate(BrokerId id) {
    isolated.add(id);
    look();
  }

  public void reconnect(BrokerId id) {
    isolated.remove(id);
    tellAll();
    look();
  }

  void loseLease(BrokerId id) {
    lapsed.add(id);
    Objects.requireNonNull(lapseListeners.get(id)).run();
  }

  private final class Lease implements LeadershipLease {
    private final BrokerId broker;

    Lease(BrokerId broker) {
      this.broker = broker;
    }

    @Override
    public boolean held() {
      return !lapsed.contains(broker);
    }

    @Override
    public void onLapse(Runnable listener) {
      lapseListeners.put(broker, listener);
    }
  }

  void holdLease(BrokerId id) {
    lapsed.remove(id);
  }

  /** As kill -9 does: nothing is closed in order. */
  public void kill(BrokerId id) {
    remove(id).terminate();
  }

  /** Closes the logs in order. */
  public void stop(BrokerId id) {
    remove(id).close();
  }

  private ReplicationTestNode remove(BrokerId id) {
    ReplicationTestNode node = Objects.requireNonNull(nodes.remove(id));
    Objects.requireNonNull(links.remove(id)).close();
    look();
    return node;
  }

  /** Starts a broker that was killed, as a new incarnation. */
  public void restart(BrokerId id) {
    register(id);
    start(id);
  }

  /** Registers a broker that has started again. */
  synchronized void register(BrokerId id) {
    core.start(id.value(), new Endpoint("PLAINTEXT", "PLAINTEXT", "", 9090 + id.value()));
    tellAll();
  }

  public Replicas replicas(BrokerId id) {
    return Objects.requireNonNull(nodes.get(id)).replicas();
  }

  public Partition partition(BrokerId id) {
    return Objects.requireNonNull(Objects.requireNonNull(nodes.get(id)).replicas().find(PARTITION));
  }

  public Partition leader(BrokerId id) {
    return Objects.requireNonNull(nodes.get(id)).leader(PARTITION.topic(), 0);
  }

  /** Waits until a broker's copy is read up to an end, and that is committed there. */
  public void awaitHighWatermark(BrokerId id, long end) {
    Patience.await(
        "broker %s has high watermark %d".formatted(id, end),
        () -> {
          PartitionView view = partition(id).view();
          return view.log() != null && view.log().highWatermark() == end;
        });
  }

  public void awaitIsr(BrokerId... isr) {
    List<BrokerId> wanted = List.of(isr);
    Patience.await(
        "the ISR is " + wanted,
        () -> {
          List<BrokerId> now = registration().isr();
          return now.size() == wanted.size() && now.containsAll(wanted);
        });
  }

  @Override
  public void close() {
    links.values().forEach(DirectLinks::close);
    new ArrayList<>(nodes.values()).forEach(ReplicationTestNode::close);
  }
}
