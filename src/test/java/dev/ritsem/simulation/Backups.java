package dev.ritsem.simulation;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.concurrent.BlockingWaits;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.time.ClockAndRandomness;
import dev.ritsem.broker.backup.BackupArchive;
import dev.ritsem.broker.backup.BackupEntry;
import dev.ritsem.broker.backup.BackupException;
import dev.ritsem.broker.backup.BackupThreads;
import dev.ritsem.broker.backup.ClusterSnapshot.Range;
import dev.ritsem.broker.backup.ClusterSnapshot.SavedTopic;
import dev.ritsem.broker.backup.DamagedObject;
import dev.ritsem.broker.backup.restore.ClusterRestore;
import dev.ritsem.broker.backup.restore.DamagedPoint;
import dev.ritsem.broker.backup.restore.PointContent;
import dev.ritsem.broker.backup.restore.RestoreOptions;
import dev.ritsem.broker.backup.restore.RestorePlan;
import dev.ritsem.broker.backup.restore.SavedBatches;
import dev.ritsem.broker.backup.write.BackupOptions;
import dev.ritsem.broker.backup.write.BackupParts;
import dev.ritsem.broker.backup.write.BackupProcess;
import dev.ritsem.broker.link.LinkSources;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.server.Connection;
import dev.ritsem.broker.tier.storage.ObservedStore;
import dev.ritsem.node.internal.feature.BackupFeature;
import dev.ritsem.node.internal.feature.Feature;
import dev.ritsem.node.internal.feature.LinkFeature;
import dev.ritsem.node.internal.feature.NodeContext;
import dev.ritsem.node.internal.feature.TransactionFeature;
import dev.ritsem.simulation.invariant.CommittedLog;
import dev.ritsem.simulation.invariant.Invariant;
import dev.ritsem.simulation.invariant.StoredBatch;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.routing.ClusterClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * Backs the cluster up, and restores a point into it under another name. Both run on the machines
 * of brokers, so they die with those. The store has outages, and in some runs its objects are
 * damaged.
 */
final class Backups extends MirrorChecks {
  private static final Path ROOT = Path.of("/backup");
  private static final Pattern ENTRY = Pattern.compile("generation-(\\d+)/entries/(\\d+)");
  private static final int STEP_MS = 150;
  private static final int OUTAGE_MS_MAX = 3_000;
  private static final int ONE_IN_EVENTFUL = 40;
  private static final Duration NEVER = Duration.ofDays(1);

  /** The checker of the tier knows only the clients' topic. */
  private static final Map<String, String> UNTIERED =
      Map.of("remote.storage.enable", "", "local.retention.ms", "", "local.retention.bytes", "");

  /** What the backups must have met. */
  enum Mechanism {
    ATOMIC_POINT,
    PARTIAL_POINT,
    RESUMED,
    FENCED,
    EXPIRED,
    DAMAGE_FOUND,
    RESTORED,
    RESTORE_RESUMED
  }

  private final Set<Mechanism> reached = EnumSet.noneOf(Mechanism.class);
  private final SimulatedDisk objects = new SimulatedDisk();
  private final Map<BrokerId, NodeContext> nodes = new HashMap<>();
  private final List<Run> processes = new ArrayList<>();
  private final List<BackupEntry> points = new ArrayList<>();
  private @Nullable RestorePointChecks checks;
  private @Nullable Throwable violation;
  private boolean expires;
  private boolean damages;
  private boolean isDamaged;
  private long endMs;
  private long awayUntilMs;
  private long restoreAtMs = Long.MAX_VALUE;
  private @Nullable BackupEntry restored;
  private @Nullable Run restore;
  private boolean isRestoreOver;
  private int writers;

  /** Like all clients, the backup ends before an {@link AlteredRecord}, which none can notice. */
  private final CompletableFuture<Void> over = new CompletableFuture<>();

  /** A program on a broker's machine. */
  private record Run(Machine machine, int life, CompletableFuture<?> end) {
    boolean isAlive() {
      return machine.life() == life && !end.isDone();
    }
  }

  Set<Mechanism> reached() {
    return reached;
  }

  private RestorePointChecks checks() {
    if (checks == null) {
      checks = new RestorePointChecks(cluster(), sources);
    }
    return checks;
  }

  Invariant listener() {
    return new SourceListener() {
      @Override
      public void committed(CommittedLog log, StoredBatch batch) {
        super.committed(log, batch);
        checks().committed(log, batch);
      }
    };
  }

  @Override
  Consumer<ApiMessage> handling(
      BrokerProcess process,
      Connection connection,
      ApiMessage request,
      Consumer<ApiMessage> respond) {
    if (request instanceof TxnOffsetCommitRequestData commit) {
      checks().sent(commit);
    }
    return super.handling(process, connection, request, respond);
  }

  @Override
  List<Feature> moreFeatures(Cluster cluster, TransactionFeature transactions) {
    return List.of(
        new BackupFeature(transactions),
        // For the users, which links also read.
        new LinkFeature(node -> link -> new LinkSources.Connections(clientOf(node), () -> {})),
        new Feature() {
          @Override
          public void start(NodeContext node) {
            nodes.put(node.nodeId(), node);
          }
        });
  }

  /** The simulated brokers have no ACLs and no quotas. */
  private ClusterClient clientOf(NodeContext node) {
    return new ClusterClient(
        (broker, api, request, version) ->
            switch (api) {
              case DESCRIBE_ACLS ->
                  CompletableFuture.completedFuture(new DescribeAclsResponseData());
              case DESCRIBE_CLIENT_QUOTAS ->
                  CompletableFuture.completedFuture(new DescribeClientQuotasResponseData());
              default -> node.cluster().brokers().send(resolve(broker), api, request, version);
            },
        ANY);
  }

  @Override
  void formed(Cluster cluster) {
    Random random = cluster.random();
    objects.createDirectories(ROOT);
    endMs = cluster.scheduler().nowMs() + faultsMs();
    expires = random.nextInt(4) == 0;
    damages = random.nextInt(4) == 0;
    restoreAtMs =
        expires ? Long.MAX_VALUE : cluster.scheduler().nowMs() + random.nextLong(faultsMs());
    step();
  }

  private void step() {
    if (violation != null) {
      throw new AssertionError(violation.getMessage(), violation);
    }
    long nowMs = cluster().scheduler().nowMs();
    objects.refuseOpen(nowMs < awayUntilMs);
    processes.removeIf(one -> !one.isAlive());
    if (!over.isDone() && (processes.isEmpty() || isTimeForEvent())) {
      start("a backup process", this::backUp).ifPresent(processes::add);
    }
    if (isTimeForEvent()) {
      awayUntilMs = nowMs + cluster().random().nextInt(OUTAGE_MS_MAX);
      cluster().trace().fault("the backup's store is away until " + awayUntilMs);
    }
    if (damages && isTimeForEvent()) {
      damage();
    }
    if (nowMs >= restoreAtMs
        && !points.isEmpty()
        && !isRestoreOver
        && (restore == null || !restore.isAlive())) {
      restore = start("a restore", this::restore).orElse(null);
    }
    checkMirrors();
    cluster().scheduler().afterMs(STEP_MS, this::step);
  }

  private boolean isTimeForEvent() {
    return cluster().scheduler().nowMs() < endMs
        && cluster().random().nextInt(ONE_IN_EVENTFUL) == 0;
  }

  private void damage() {
    List<Path> files = objects.files();
    if (files.isEmpty()) {
      return;
    }
    Random random = cluster().random();
    Path file = files.get(random.nextInt(files.size()));
    byte[] bytes = SegmentScanner.content(objects, file);
    cluster().trace().fault("the backup's %s is damaged".formatted(file));
    isDamaged = true;
    switch (random.nextInt(4)) {
      case 0 -> objects.lose(file);
      case 1 -> objects.put(file, Arrays.copyOf(bytes, random.nextInt(bytes.length)));
      case 2 ->
          objects.put(
              file, SegmentScanner.content(objects, files.get(random.nextInt(files.size()))));
      default -> {
        bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
        objects.put(file, bytes);
      }
    }
  }

  private Optional<Run> start(String what, BiConsumer<ClusterClient, BackupThreads> program) {
    BrokerId host = resolve(ANY);
    NodeContext node = nodes.get(host);
    if (node == null || !cluster().isRunning(host)) {
      return Optional.empty();
    }
    Machine machine = cluster().machine(host);
    Baton baton = cluster().baton();
    BackupThreads threads =
        new BackupThreads(
            ClockAndRandomness.of(machine.clock(), cluster().random()),
            baton.pool(machine, node.blockingIo()),
            baton.waits(machine, node.blockingIo()));
    cluster().trace().fault("%s starts at broker %s".formatted(what, host));
    CompletableFuture<Void> end =
        CompletableFuture.runAsync(() -> program.accept(clientOf(node), threads), threads.pool());
    Callbacks.onComplete(end, (done, failure) -> ended(what, CompletionCause.ofNullable(failure)));
    return Optional.of(new Run(machine, machine.life(), end));
  }

  private void ended(String what, @Nullable Throwable failure) {
    cluster().trace().fault("%s ends: %s".formatted(what, failure));
    if (failure instanceof BackupException
        && String.valueOf(failure.getMessage()).contains("taken over")) {
      reached.add(Mechanism.FENCED);
    } else if (failure != null
        && !(failure instanceof BackupException)
        && !(failure instanceof KafkaException)) {
      violation = failure;
    }
  }

  private void backUp(ClusterClient client, BackupThreads threads) {
    Duration often = Duration.ofSeconds(3);
    BackupOptions options =
        new BackupOptions(
            Duration.ofMillis(400),
            expires ? often : NEVER,
            expires ? often : NEVER,
            /* beginsFull= */ cluster().random().nextInt(8) == 0,
            Duration.ofSeconds(1));
    CompletableFuture<Void> end =
        new BackupProcess(
                new BackupParts(client, archive(), threads, options, "w" + ++writers, this::noted))
            .start();
    Callbacks.onSuccess(over, () -> end.complete(null));
    threads.join(end);
  }

  private void noted(String line) {
    cluster().trace().fault("backup: " + line);
    if (line.matches("Generation \\d+: resumed")) {
      reached.add(Mechanism.RESUMED);
    } else if (line.endsWith("expired and deleted")) {
      reached.add(Mechanism.EXPIRED);
    }
  }

  private BackupArchive archive() {
    ObservedStore.Listener listener =
        new ObservedStore.Listener() {
          @Override
          public void stored(String name) {
            Matcher entry = ENTRY.matcher(name);
            if (entry.matches() && !over.isDone()) {
              check(Integer.parseInt(entry.group(1)), Long.parseLong(entry.group(2)));
            }
          }

          @Override
          public void read(String name) {}

          @Override
          public void deleted(String name) {}
        };
    return new BackupArchive(
        ObservedStore.of(objects, ROOT, cluster().ids(), listener), ROOT.toString());
  }

  /** Reads without waiting, so that nothing happens meanwhile. */
  private PointContent contentOf(BackupEntry point) {
    return PointContent.of(
        archive(),
        new BackupThreads(
            ClockAndRandomness.of(new ManualClock(0), Seeds.random(0)),
            Runnable::run,
            BlockingWaits.BLOCKING),
        point);
  }

  /** A point must be whole as soon as its entry exists. */
  private void check(int generation, long number) {
    BackupEntry point = archive().generation(generation).entry(number);
    if (point.kind() == BackupEntry.Kind.CHECKPOINT) {
      return;
    }
    try {
      checks().check(contentOf(point));
    } catch (DamagedPoint e) {
      // A writer that was given a successor may finish its point after the expiry.
      boolean hasExpired = expires && archive().generations().getLast() > generation;
      violation =
          isDamaged || hasExpired
              ? violation
              : new AssertionError("RestoreIsAtomic: " + e.getMessage(), e);
      reached.add(Mechanism.DAMAGE_FOUND);
    } catch (AssertionError e) {
      violation = e;
    }
    if (point.kind() == BackupEntry.Kind.PARTIAL) {
      reached.add(Mechanism.PARTIAL_POINT);
    } else {
      points.add(point);
      reached.addAll(point.isAtomic() ? Set.of(Mechanism.ATOMIC_POINT) : Set.of());
    }
  }

  private void restore(ClusterClient client, BackupThreads threads) {
    if (restored == null) {
      restored = points.get(cluster().random().nextInt(points.size()));
    }
    RestoreOptions options =
        new RestoreOptions(
            Set.of(ClusterScenario.TOPIC), PREFIX + ClusterScenario.TOPIC, UNTIERED, 3, Set.of());
    try {
      PointContent content = PointContent.of(archive(), threads, restored);
      if (content.only(options.topics()).snapshot().topics().isEmpty()
          || presentMirrors().stream().anyMatch(ObservedMirror::isPromoted)) {
        isRestoreOver = true;
        return;
      }
      RestorePlan plan = RestorePlan.of(content, options, client, threads);
      reached.addAll(plan.resumes() ? Set.of(Mechanism.RESTORE_RESUMED) : Set.of());
      new ClusterRestore(plan, client, threads, this::noted).run(bytes -> {});
      isRestoreOver = true;
    } catch (DamagedPoint e) {
      violation =
          isDamaged ? violation : new AssertionError("RestoreIsAtomic: " + e.getMessage(), e);
      isRestoreOver = true;
    }
  }

  @Override
  void checkMirrors() {
    presentMirrors().forEach(mirror -> mirror.allow(checks().lostBy(mirror.source())));
    super.checkMirrors();
  }

  @Override
  @Nullable String obstacle(Cluster cluster) {
    if (violation != null || cluster.scheduler().nowMs() < awayUntilMs + STEP_MS) {
      return "the store is away, or a violation is yet to be thrown";
    }
    if (!expires && !isRestoreOver) {
      return "the restore has not ended";
    }
    String obstacle =
        Stream.concat(
                Stream.ofNullable(lackOfLastPoint()),
                presentMirrors().stream().flatMap(mirror -> Stream.ofNullable(obstacleOf(mirror))))
            .findFirst()
            .orElse(null);
    if (obstacle == null) {
      over.complete(null);
    }
    return obstacle;
  }

  private @Nullable String lackOfLastPoint() {
    if (over.isDone()) {
      // A request that was still under way may have added a batch since.
      return null;
    }
    if (points.isEmpty()) {
      return "the backup has no complete point";
    }
    try {
      Map<TopicIdPartition, Long> ends = new HashMap<>();
      for (SavedTopic topic : archive().snapshotOf(points.getLast()).topics()) {
        for (int number = 0; number < topic.partitions().size(); number++) {
          ends.put(
              new TopicIdPartition(topic.id(), topic.name(), number),
              topic.partitions().get(number).endOffset());
        }
      }
      return cluster().observer().clientPartitions().stream()
          .filter(
              partition -> ends.getOrDefault(partition.id(), -1L) != partition.log().endOffset())
          .map(partition ->
              "the backup has %s up to %s".formatted(partition.id(), ends.get(partition.id())))
          .findFirst()
          .orElse(null);
    } catch (DamagedObject e) {
      return e.getMessage();
    }
  }

  private @Nullable String obstacleOf(ObservedMirror mirror) {
    String obstacle = mirror.obstacle();
    if (obstacle != null || !mirror.isPromoted()) {
      return obstacle;
    }
    try {
      PointContent content =
          contentOf(Objects.requireNonNull(restored)).only(Set.of(ClusterScenario.TOPIC));
      TopicPartition name = mirror.source().partition().topicPartition();
      Range range = content.snapshot().topics().getFirst().partitions().get(name.partition());
      reached.add(Mechanism.RESTORED);
      return mirror.differenceFrom(
          Objects.requireNonNull(SavedBatches.of(content).get(name)).stream()
              .map(StoredBatch::of)
              .toList(),
          range.startOffset(),
          range.endOffset());
    } catch (DamagedPoint e) {
      // It was damaged after the restore, whose batches the mirror's checker has compared.
      return null;
    }
  }
}
