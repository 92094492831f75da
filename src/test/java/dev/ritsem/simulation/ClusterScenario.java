package dev.ritsem.simulation;

import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.coordinator.CoordinatorTopic;
import dev.ritsem.broker.coordinator.CoordinatorTopicSettings;
import dev.ritsem.broker.coordinator.group.GroupSettings;
import dev.ritsem.broker.coordinator.transaction.TransactionSettings;
import dev.ritsem.broker.liveness.ClusterTimings;
import dev.ritsem.broker.log.config.CleanerSettings;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.metadata.controller.ControllerSettings;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.replication.ReplicationSettings;
import dev.ritsem.broker.tier.config.TierSettings;
import dev.ritsem.simulation.invariant.CommittedLog.Cleanup;
import dev.ritsem.simulation.invariant.CommittedLog.Horizons;
import dev.ritsem.wire.calls.KeySequences;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a cluster simulation, chosen by the seed.
 *
 * @param brokers all of which are voters
 * @param partitions of the one topic
 * @param replication of that topic, when it is created
 * @param flushBeforeAck whether records are flushed before they are acknowledged
 * @param restMs for how long the clients rest between their bursts; 0 if they never do
 * @param groups whether clients commit offsets
 * @param keyIndex whether the topic has one, and its clients append conditionally and read by key
 * @param settings of all brokers
 */
record ClusterScenario(
    int brokers,
    int partitions,
    Replication replication,
    boolean flushBeforeAck,
    int segmentBytes,
    Cleanup cleanup,
    boolean tiered,
    int restMs,
    boolean transactions,
    boolean groups,
    boolean keyIndex,
    List<Path> logDirectories,
    Set<Fault> faults,
    DamageAim aim,
    Set<Operator.Operation> operations,
    Settings settings) {
  static final String TOPIC = "topic";
  static final int SEGMENT_BYTES_MIN = 1_500;
  static final int SEGMENT_BYTES_MAX = 9_500;

  /** The replication factor and min.insync.replicas of a topic. */
  record Replication(int factor, int minInSync) {
    static final int FACTOR_MAX = 3;

    /** That of internal topics, and of two thirds of the clients' topics. */
    static final Replication DURABLE = new Replication(FACTOR_MAX, 2);

    static Replication draw(Random random) {
      int factor = 1 + random.nextInt(FACTOR_MAX);
      return random.nextInt(3) > 0
          ? DURABLE
          : new Replication(factor, 1 + random.nextInt(Math.min(factor, 2)));
    }
  }

  static final ClusterTimings TIMINGS = ClusterTimings.of(ClusterTimings.Profile.FAST);

  /** Narrows down a failure: the names of the only faults and operations that seeds may use. */
  private static final String ONLY = System.getProperty("ritsem.simulation.only", "");

  private static final int BURST_MS = 700;
  private static final int CLOCK_OFFSET_MS_MAX = 60_000;

  /** What the producers write in a few seconds. */
  private static final int LOCAL_BYTES_WITH_OBJECT_DAMAGE = 20_000;

  private static final int ONE_IN_FOCUSED = 3;

  /** The focuses take turns, so that no series of seeds misses one. */
  static ClusterScenario of(long seed, Random random) {
    ClusterScenario drawn = draw(random);
    List<Focus> focuses = List.of(Focus.values());
    return ONLY.isEmpty() && seed % ONE_IN_FOCUSED == 0
        ? focuses.get(Math.floorMod(seed / ONE_IN_FOCUSED, focuses.size())).narrow(drawn, random)
        : drawn;
  }

  private static ClusterScenario draw(Random random) {
    boolean flushBeforeAck = random.nextInt(4) == 0;
    boolean damages = random.nextInt(4) > 0;
    Set<Fault> faults =
        some(Fault.class, random, fault -> !fault.isDamage() ? 50 : damages ? 30 : 0);
    Cleanup cleanup = cleanup(random);
    boolean tiered = !cleanup.compacts() && random.nextInt(4) == 0;
    if (!tiered) {
      faults.remove(Fault.TIER_FAILURE);
      faults.remove(Fault.DAMAGED_OBJECT);
    }
    return new ClusterScenario(
        random.nextInt(4) == 0 ? 5 : 3,
        1 + random.nextInt(2),
        Replication.draw(random),
        flushBeforeAck,
        SEGMENT_BYTES_MIN + random.nextInt(SEGMENT_BYTES_MAX - SEGMENT_BYTES_MIN),
        cleanup,
        tiered,
        random.nextInt(3) == 0 ? 1_000 + random.nextInt(2_000) : 0,
        random.nextInt(3) == 0,
        random.nextInt(4) == 0,
        /* keyIndex= */ false,
        random.nextInt(4) == 0
            ? List.of(SimulatedBroker.FIRST_DIRECTORY, Path.of("/more"))
            : List.of(SimulatedBroker.FIRST_DIRECTORY),
        faults,
        DamageAim.draw(random),
        some(Operator.Operation.class, random, Operator.Operation::percentOfSeeds),
        settings(random, flushBeforeAck));
  }

  private static <E extends Enum<E>> Set<E> some(
      Class<E> type, Random random, ToIntFunction<E> percent) {
    Set<E> chosen = EnumSet.noneOf(type);
    for (E one : type.getEnumConstants()) {
      if (random.nextInt(100) < percent.applyAsInt(one)
          && (ONLY.isEmpty() || List.of(ONLY.split(",")).contains(one.name()))) {
        chosen.add(one);
      }
    }
    return chosen;
  }

  private static Cleanup cleanup(Random random) {
    return new Cleanup(
        random.nextInt(3) == 0,
        random.nextInt(6) == 0 ? 5_000 + random.nextInt(30_000) : -1,
        random.nextInt(6) == 0 ? 2_000 + random.nextInt(6_000) : -1);
  }

  /** All periodic work happens several times in a run, or in some seeds never. */
  private static Settings settings(Random random, boolean flushBeforeAck) {
    Map<Setting<?>, String> values = new LinkedHashMap<>();
    values.put(LogSettings.FLUSH_BEFORE_ACK, String.valueOf(flushBeforeAck));
    values.put(ReplicationSettings.LAG_TIME_MAX_MS, "2000");
    values.put(ReplicationSettings.FETCH_BYTES_MAX, "900");
    values.put(ReplicationSettings.HIGH_WATERMARK_CHECKPOINT_INTERVAL_MS, interval(random));
    values.put(LogSettings.FLUSH_OFFSET_CHECKPOINT_INTERVAL_MS, interval(random));
    values.put(LogSettings.FLUSH_START_OFFSET_CHECKPOINT_INTERVAL_MS, interval(random));
    values.put(LogSettings.RETENTION_CHECK_INTERVAL_MS, String.valueOf(100 + random.nextInt(600)));
    values.put(LogSettings.SEGMENT_DELETE_DELAY_MS, "300");
    values.put(LogSettings.STRAY_RETENTION_MS, "3000");
    values.put(ControllerSettings.DELETED_TOPIC_RETENTION_MS, "3000");
    values.put(LogSettings.SCRUB_INTERVAL_MS, String.valueOf(2_000 + random.nextInt(8_000)));
    values.put(FrontEnd.CATALOGUE.find("ritsem.http.address").orElseThrow(), "");
    values.put(ControllerSettings.SNAPSHOT_EVERY_EVENTS, random.nextInt(4) == 0 ? "15" : "1000");
    if (random.nextInt(4) > 0) {
      values.put(
          LogSettings.CLEANER_DELETE_RETENTION_MS, String.valueOf(random.nextInt(100, 3_000)));
    }
    if (random.nextInt(4) == 0) {
      values.put(
          LogSettings.PRODUCER_ID_EXPIRATION_MS, String.valueOf(random.nextInt(2_000, 6_000)));
    }
    values.put(LogSettings.PRODUCER_ID_EXPIRATION_CHECK_INTERVAL_MS, "700");
    values.put(CleanerSettings.BACKOFF_MS, "500");
    values.put(CleanerSettings.DEDUPE_BUFFER_SIZE, "20000");
    values.put(CleanerSettings.IO_BUFFER_SIZE, "4096");
    values.put(TierSettings.TASK_INTERVAL_MS, "500");
    values.put(TierSettings.TASK_RETRY_BACKOFF_MS, "20");
    values.put(TierSettings.TASK_RETRY_BACKOFF_MAX_MS, "500");
    values.put(TierSettings.SCRUB_INTERVAL_MS, "5000");
    values.put(TierSettings.SCRUB_BEFORE_DELETE_MS, "1000");
    values.put(TierSettings.FETCH_MAX_WAIT_MS, "200");
    return Settings.defaults().overriddenBy(values, "the simulation");
  }

  private static String interval(Random random) {
    return String.valueOf(random.nextInt(4) == 0 ? 60_000 : 200 + random.nextInt(2_000));
  }

  ClusterScenario with(Set<Fault> otherFaults, Set<Operator.Operation> otherOperations) {
    return new ClusterScenario(
        brokers,
        partitions,
        replication,
        flushBeforeAck,
        segmentBytes,
        cleanup,
        tiered,
        restMs,
        transactions,
        groups,
        keyIndex,
        logDirectories,
        otherFaults,
        aim,
        otherOperations,
        settings);
  }

  ClusterScenario withCoordinators() {
    return new ClusterScenario(
        brokers,
        partitions,
        replication,
        flushBeforeAck,
        segmentBytes,
        cleanup,
        tiered,
        restMs,
        /* transactions= */ true,
        /* groups= */ true,
        keyIndex,
        logDirectories,
        faults,
        aim,
        operations,
        settings);
  }

  ClusterScenario withSettings(Map<Setting<?>, String> values) {
    return new ClusterScenario(
        brokers,
        partitions,
        replication,
        flushBeforeAck,
        segmentBytes,
        cleanup,
        tiered,
        restMs,
        transactions,
        groups,
        keyIndex,
        logDirectories,
        faults,
        aim,
        operations,
        settings.overriddenBy(values, "the variant"));
  }

  ClusterScenario withDurableTopic(int brokerCount) {
    return new ClusterScenario(
        brokerCount,
        partitions,
        Replication.DURABLE,
        flushBeforeAck,
        segmentBytes,
        cleanup,
        tiered,
        restMs,
        transactions,
        groups,
        keyIndex,
        logDirectories,
        faults,
        aim,
        operations,
        settings);
  }

  /**
   * With room for large batches. No retention by size, because the checker assumes that few bytes
   * are uncommitted.
   */
  ClusterScenario withLargeSegments(int bytes, int partitionCount) {
    return new ClusterScenario(
        brokers,
        partitionCount,
        replication,
        flushBeforeAck,
        bytes,
        new Cleanup(cleanup.compacts(), -1, cleanup.retentionMs()),
        tiered,
        Math.max(restMs, 3 * BURST_MS),
        transactions,
        groups,
        keyIndex,
        logDirectories,
        faults,
        aim,
        operations,
        settings);
  }

  /** The same faults, without the features that a key index rules out. */
  ClusterScenario withKeyIndex() {
    Set<Fault> possibleFaults = new TreeSet<>(faults);
    possibleFaults.removeAll(Set.of(Fault.TIER_FAILURE, Fault.DAMAGED_OBJECT));
    Set<Operator.Operation> possibleOperations = new TreeSet<>(operations);
    possibleOperations.remove(Operator.Operation.DELETE_RECORDS);
    return new ClusterScenario(
        brokers,
        partitions,
        replication,
        flushBeforeAck,
        segmentBytes,
        new Cleanup(false, -1, -1),
        /* tiered= */ false,
        restMs,
        /* transactions= */ false,
        /* groups= */ false,
        /* keyIndex= */ true,
        logDirectories,
        possibleFaults,
        aim,
        possibleOperations,
        settings);
  }

  /** The topics to create, in order: that of the clients is the last one. */
  List<NewTopic> topics() {
    List<NewTopic> topics = new ArrayList<>();
    if (transactions) {
      topics.add(internalTopic(TransactionSettings.TOPIC));
    }
    if (groups) {
      topics.add(internalTopic(GroupSettings.TOPIC));
    }
    topics.add(topic());
    return topics;
  }

  /** As a coordinator would create it, but with one partition and small segments. */
  NewTopic internalTopic(CoordinatorTopicSettings kind) {
    CoordinatorTopic topic = kind.topic(settings, brokers);
    Map<String, @Nullable String> configs = commonConfigs(Replication.DURABLE);
    configs.putAll(topic.configs());
    return new NewTopic(topic.name(), 1, Replication.DURABLE.factor(), configs);
  }

  private Map<String, @Nullable String> commonConfigs(Replication ofTopic) {
    Map<String, @Nullable String> configs = new TreeMap<>();
    configs.put("min.insync.replicas", String.valueOf(ofTopic.minInSync()));
    configs.put("internal.segment.bytes", String.valueOf(segmentBytes));
    configs.put("index.interval.bytes", "400");
    configs.put("min.cleanable.dirty.ratio", "0.2");
    return configs;
  }

  private NewTopic topic() {
    boolean deletes =
        !cleanup.compacts()
            || cleanup.retentionBytes() >= 0
            || cleanup.retentionMs() >= 0
            || operations.contains(Operator.Operation.DELETE_RECORDS);
    Map<String, @Nullable String> configs = commonConfigs(replication);
    configs.put(
        "cleanup.policy", !cleanup.compacts() ? "delete" : deletes ? "compact,delete" : "compact");
    configs.put("retention.bytes", String.valueOf(cleanup.retentionBytes()));
    configs.put("retention.ms", String.valueOf(cleanup.retentionMs()));
    if (keyIndex) {
      configs.put(KeySequences.TOPIC_CONFIG, "true");
    }
    if (tiered) {
      configs.put("remote.storage.enable", "true");
      configs.put("local.retention.bytes", String.valueOf(localRetentionBytes()));
    }
    return new NewTopic(TOPIC, partitions, replication.factor(), configs);
  }

  /** Objects may only be damaged while their records are also local. */
  private long localRetentionBytes() {
    return faults.contains(Fault.DAMAGED_OBJECT) && cleanup.retentionBytes() < 0
        ? segmentBytes + LOCAL_BYTES_WITH_OBJECT_DAMAGE
        : segmentBytes / 2;
  }

  /** How far clocks may be off: less than records are kept, or they would expire at once. */
  int clockOffsetMsMax() {
    long shortestMs =
        Math.min(
            settings.get(LogSettings.CLEANER_DELETE_RETENTION_MS),
            settings.get(LogSettings.PRODUCER_ID_EXPIRATION_MS));
    return cleanup.retentionMs() >= 0 || shortestMs < CLOCK_OFFSET_MS_MAX
        ? 200
        : CLOCK_OFFSET_MS_MAX;
  }

  /** Less than the settings say: one clock stamps a batch, and others set and reach its horizon. */
  Horizons horizons() {
    long skewMs = 2L * clockOffsetMsMax();
    return new Horizons(
        settings.get(LogSettings.CLEANER_DELETE_RETENTION_MS) - skewMs,
        settings.get(LogSettings.PRODUCER_ID_EXPIRATION_MS) - skewMs);
  }

  /** Whether no disk or object loses or changes anything, and no election is unclean. */
  boolean sparesDisks() {
    return faults.stream()
            .noneMatch(fault ->
                fault.isDamage()
                    || fault == Fault.TIER_FAILURE
                    || fault == Fault.DAMAGED_OBJECT
                    || (fault == Fault.POWER_LOSS && !flushBeforeAck))
        && !operations.contains(Operator.Operation.ACCEPT_LOSS)
        && !operations.contains(Operator.Operation.ACCEPT_LOST_MARKER);
  }

  boolean clientsRestAt(long ms) {
    return ms % (BURST_MS + restMs) >= BURST_MS;
  }

  /** At least 1. */
  long msUntilBurst(long nowMs) {
    return BURST_MS + restMs - nowMs % (BURST_MS + restMs);
  }

  @Override
  public String toString() {
    return "%d brokers with %s, %d partitions with %s, %s, %s, flush before ack %s, clients rest for %d ms, transactions %s, groups %s, %s, %s, %s"
        .formatted(
            brokers,
            logDirectories,
            partitions,
            replication,
            horizons(),
            topic().configs(),
            flushBeforeAck,
            restMs,
            transactions,
            groups,
            faults,
            aim,
            operations);
  }
}
