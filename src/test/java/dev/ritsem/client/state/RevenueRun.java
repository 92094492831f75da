package dev.ritsem.client.state;

import static dev.ritsem.client.state.RevenueService.PARTITIONS;
import static dev.ritsem.client.state.StateTestApplication.TIMEOUT;
import static dev.ritsem.client.state.StateTestApplication.get;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.ritsem.client.Admin;
import dev.ritsem.client.state.FaultyConnector.Fault;
import dev.ritsem.client.state.FaultyConnector.Point;
import dev.ritsem.testing.Background;
import dev.ritsem.testing.Seeds;
import dev.ritsem.testkit.RitsemCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.TopicListing;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.awaitility.core.ConditionTimeoutException;

/**
 * One seeded run of the {@link RevenueService}. Orders keep arriving during each fault, which
 * starts and ends with two instances and waits for proof that it has struck. The seed decides the
 * configuration, the orders and the faults, but not the timing of threads.
 */
final class RevenueRun implements AutoCloseable {
  private static final List<ApiKeys> COMMIT =
      List.of(ApiKeys.PRODUCE, ApiKeys.TXN_OFFSET_COMMIT, ApiKeys.END_TXN);
  private static final List<ApiKeys> TAKEOVER =
      List.of(ApiKeys.INIT_PRODUCER_ID, ApiKeys.OFFSET_FETCH, ApiKeys.PRODUCE, ApiKeys.END_TXN);

  /** The broker has accepted the offsets, and the client cannot have sent EndTxn. */
  private static final Point IN_TRANSACTION = new Point(ApiKeys.TXN_OFFSET_COMMIT, true);

  private final RitsemCluster cluster;
  private final Admin admin;
  private final Path directory;
  private final Random random;
  private final boolean standbys;
  private final RevenueService service;
  private final RevenueModel model;
  private final List<Instance> started = new ArrayList<>();
  private final List<Instance> live = new ArrayList<>();

  /** The outdated stores of stopped instances. */
  private final Queue<String> usedStateDirs = new ArrayDeque<>();

  private final List<String> history = new ArrayList<>();

  /** The traces that the faults have left. */
  record Outcome(int abortedInvoices, int fencedWrites) {}

  private record Instance(
      StatefulApplication application, FaultyConnector network, String stateDir) {
    boolean has(int partition, TaskStatus.Phase phase) {
      return application.tasks().stream()
          .anyMatch(task -> task.partition() == partition && task.phase() == phase);
    }

    boolean runs(int partition) {
      return has(partition, TaskStatus.Phase.RUNNING);
    }
  }

  /** Four consecutive seeds cover all combinations of standbys and re-keying. */
  RevenueRun(RitsemCluster cluster, Admin admin, Path directory, long seed) {
    this.cluster = cluster;
    this.admin = admin;
    this.random = Seeds.random(Seeds.scramble(seed));
    this.standbys = (seed & 1) != 0;
    this.service = new RevenueService("revenue-" + seed, (seed & 2) != 0);
    this.directory = directory.resolve(service.id());
    service.topics().forEach(topic -> cluster.createTopic(topic, PARTITIONS, 0, Map.of()));
    configure(
        ConfigResource.Type.GROUP,
        service.id(),
        "streams.num.standby.replicas",
        standbys ? "1" : "0");
    this.model = new RevenueModel(service, cluster.bootstrapServers(), seed);
  }

  private void configure(ConfigResource.Type type, String name, String key, String value) {
    get(
        admin.incrementalAlterConfig(
            new ConfigResource(type, name),
            List.of(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET))));
  }

  Outcome run() {
    startTwo();
    faults().forEach(Runnable::run);
    return finish();
  }

  /** Also kills a node before each fault, and has the changelog compacted. */
  Outcome runWithBrokerKills() {
    startTwo();
    Map.of("segment.ms", "500", "min.cleanable.dirty.ratio", "0.01", "delete.retention.ms", "5000")
        .forEach(
            (key, value) -> configure(ConfigResource.Type.TOPIC, service.changelog(), key, value));
    for (Runnable fault : faults()) {
      int node = 1 + random.nextInt(cluster.runningNodes().size());
      CompletableFuture<Void> killed = Background.run(() -> cluster.killNode(node));
      sendUntil("node " + node + " is killed", killed::isDone);
      get(killed);
      fault.run();
      cluster.startNode(node);
      sendUntil("all replicas are in sync", this::allInSync);
    }
    sendUntil("the changelog is compacted", model::isChangelogCompacted);
    return finish();
  }

  private boolean allInSync() {
    return get(admin.describeTopics(topics().toList())).stream()
        .flatMap(topic -> topic.partitions().stream())
        .allMatch(partition -> partition.isr().size() == partition.replicas().size());
  }

  private Stream<String> topics() {
    return get(admin.listTopics()).stream().map(TopicListing::name);
  }

  private void startTwo() {
    start(network());
    start(network());
    awaitBalance();
    if (standbys) {
      sendUntil(
          "each task has a standby",
          () ->
              partitions()
                  .allMatch(partition ->
                      live.stream().anyMatch(one -> one.has(partition, TaskStatus.Phase.STANDBY))));
    }
  }

  private List<Runnable> faults() {
    List<Runnable> faults =
        Arrays.asList(
            this::killInTransactionAndMoveTwice,
            this::kill,
            this::pause,
            this::abortTransaction,
            this::rebalance,
            this::loseMessages);
    Collections.shuffle(faults, random);
    return faults;
  }

  private void killInTransactionAndMoveTwice() {
    Instance victim = pick(live);
    CompletableFuture<ApiMessage> struck = victim.network().inject(Fault.KILL, IN_TRANSACTION);
    live.remove(victim);
    sendUntil("KILL in an open transaction", struck::isDone);
    bury(victim);
    String transactionalId = ((TxnOffsetCommitRequestData) get(struck)).transactionalId();
    Instance second = live.get(0);
    awaitCommits(transactionalId);
    FaultyConnector slowRestore = network();
    slowRestore.pauseOnly(api -> api == ApiKeys.FETCH);
    start(slowRestore);
    if (random.nextBoolean()) {
      shutDown(second);
    } else {
      bury(second);
    }
    sendUntil(
        "the third owner commits its marker before it has any state",
        () -> slowRestore.commits(transactionalId) > 0);
    slowRestore.resume();
    awaitCommits(transactionalId);
    start(network());
  }

  /** The first commit of a new owner is its marker, so some moves come before any progress. */
  private void awaitCommits(String transactionalId) {
    IntSupplier commits =
        () -> live.stream().mapToInt(one -> one.network().commits(transactionalId)).sum();
    int enough = commits.getAsInt() + 1 + random.nextInt(3);
    sendUntil("the next owner commits " + transactionalId, () -> commits.getAsInt() >= enough);
  }

  /**
   * The owner keeps its task, so no successor overwrites what the transaction may have left in its
   * store.
   */
  private void abortTransaction() {
    awaitBalance();
    FaultyConnector owner = pick(live).network();
    CompletableFuture<ApiMessage> struck = owner.inject(Fault.PAUSE, IN_TRANSACTION);
    sendUntil("PAUSE in an open transaction", struck::isDone);
    owner.pauseOnly(api -> api == ApiKeys.END_TXN);
    String transactionalId = ((TxnOffsetCommitRequestData) get(struck)).transactionalId();
    get(admin.terminateTransaction(transactionalId));
    owner.resume();
    awaitCommits(transactionalId);
  }

  private void kill() {
    bury(strike(Fault.KILL));
    if (live.size() < 2) {
      start(network());
    }
  }

  private void pause() {
    Instance zombie = strike(Fault.PAUSE);
    awaitBalance();
    // The zombie's tasks get a head start on the heartbeat that would stop them.
    zombie.network().pauseOnly(api -> api == ApiKeys.STREAMS_GROUP_HEARTBEAT);
    AtomicInteger rounds = new AtomicInteger(random.nextInt(8));
    sendUntil("the zombie has had its turn", () -> rounds.getAndDecrement() == 0);
    zombie.network().resume();
    live.add(zombie);
    sendUntil("the zombie finds its session expired", () -> zombie.network().expulsions() > 0);
    if (live.size() > 2) {
      shutDown(live.get(0));
    }
    awaitBalance();
  }

  /** Strikes a live instance during a commit, or a new instance during its first takeover. */
  private Instance strike(Fault fault) {
    boolean isNew = random.nextBoolean();
    Instance existing = pick(live);
    FaultyConnector network = isNew ? network() : existing.network();
    Point point = new Point(pick(isNew ? TAKEOVER : COMMIT), random.nextBoolean());
    CompletableFuture<ApiMessage> struck = network.inject(fault, point);
    Instance victim = isNew ? start(network) : existing;
    live.remove(victim);
    sendUntil(
        "%s of %s instance at %s".formatted(fault, isNew ? "a new" : "an old", point),
        struck::isDone);
    return victim;
  }

  private void rebalance() {
    start(network());
    awaitBalance();
    shutDown(pick(live));
  }

  private void loseMessages() {
    for (boolean isResponse : List.of(false, true)) {
      Point point = new Point(pick(COMMIT), isResponse);
      sendUntil("LOSE at " + point, pick(live).network().inject(Fault.LOSE, point)::isDone);
    }
  }

  /** The open windows are closed by an instance that has nothing but the changelog. */
  private Outcome finish() {
    List.copyOf(live).forEach(this::shutDown);
    usedStateDirs.clear();
    Instance last = start(network());
    awaitBalance();
    model.closeWindows();
    shutDown(last);
    model.verify();
    waitUntil(
        "all transports are closed",
        () -> started.stream().allMatch(one -> one.network().openTransports() == 0));
    return new Outcome(
        model.abortedInvoices(),
        started.stream().mapToInt(one -> one.network().fencedWrites()).sum());
  }

  /** Besides the chosen faults, an instance loses up to 3% of all its messages. */
  private FaultyConnector network() {
    Random losses = Seeds.random(random.nextLong());
    int percent = random.nextInt(4);
    return new FaultyConnector(cluster.bootstrapServers(), () -> losses.nextInt(100) < percent);
  }

  private Instance start(FaultyConnector network) {
    String stateDir =
        random.nextBoolean()
            ? ""
            : Objects.requireNonNullElse(
                usedStateDirs.poll(), directory.resolve("instance-" + started.size()).toString());
    StateSettings settings =
        service
            .settings()
            .withConnector(network)
            .withProperty("state.dir", String.valueOf(stateDir))
            .withProperty("batch.initial.records", String.valueOf(pick(List.of(5, 500))));
    Instance instance =
        new Instance(
            StatefulApplication.start(settings, service::define, cluster.system()),
            network,
            stateDir);
    started.add(instance);
    live.add(instance);
    return instance;
  }

  private void shutDown(Instance instance) {
    get(instance.application().shutdown());
    onStopped(instance);
  }

  /** Kills an instance, and waits until it has released its store. */
  private void bury(Instance instance) {
    instance.network().kill();
    assertThatThrownBy(() -> get(instance.application().completion()))
        .hasMessageContaining("The test killed");
    onStopped(instance);
  }

  private void onStopped(Instance instance) {
    live.remove(instance);
    if (!instance.stateDir().isEmpty()) {
      usedStateDirs.add(instance.stateDir());
    }
  }

  private void awaitBalance() {
    sendUntil(
        live.size() + " instances share all tasks",
        () ->
            live.stream().allMatch(one -> partitions().anyMatch(one::runs))
                && partitions()
                    .allMatch(partition ->
                        live.stream().filter(one -> one.runs(partition)).count() == 1));
  }

  private void sendUntil(String event, BooleanSupplier happened) {
    waitUntil(
        event,
        () -> {
          model.sendOrders();
          live.forEach(one -> one.application().completion().toCompletableFuture().getNow(null));
          return happened.getAsBoolean();
        });
  }

  private void waitUntil(String event, BooleanSupplier happened) {
    try {
      await()
          .dontCatchUncaughtExceptions()
          .pollInSameThread()
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(150))
          .atMost(TIMEOUT)
          .until(happened::getAsBoolean);
    } catch (ConditionTimeoutException e) {
      throw new AssertionError(
          "Timed out waiting for: %s%nTasks: %s%nEarlier events: %s"
              .formatted(
                  event, started.stream().map(one -> one.application().tasks()).toList(), history),
          e);
    }
    history.add(event);
  }

  private static IntStream partitions() {
    return IntStream.range(0, PARTITIONS);
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  @Override
  public void close() {
    started.forEach(one -> one.network().kill());
    model.close();
    waitUntil(
        "all instances have stopped",
        () ->
            started.stream()
                .allMatch(one -> one.application().completion().toCompletableFuture().isDone()));
    topics()
        .filter(topic -> topic.startsWith(service.id() + "-"))
        .forEach(topic -> get(admin.deleteTopic(topic)));
  }
}
