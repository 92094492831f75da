package dev.ritsem.client.internal.settings;

import dev.ritsem.base.config.Setting;
import dev.ritsem.client.internal.state.KeyedState;
import dev.ritsem.client.state.StatefulApplication;
import java.util.ArrayList;
import java.util.List;

/**
 * The settings of a {@link StatefulApplication}. It also accepts all {@link ConnectionKeys}, and
 * the producer's {@code compression.type}, {@code max.block.ms}, {@code max.request.size} and
 * {@code transaction.timeout.ms}.
 */
public final class StateKeys {
  private static final List<Setting<?>> DECLARED = new ArrayList<>(ConnectionKeys.ALL);

  static {
    DECLARED.addAll(
        List.of(
            ProducerKeys.COMPRESSION_TYPE,
            ProducerKeys.MAX_BLOCK_MS,
            ProducerKeys.MAX_REQUEST_SIZE,
            ProducerKeys.TRANSACTION_TIMEOUT_MS));
  }

  public static final Setting<Integer> COMMIT_INTERVAL_MS =
      Setting.ofInt("commit.interval.ms", 100)
          .atLeast(0)
          .documentation(
              "How long a task collects records for one transaction, unless its batch fills up sooner.")
          .addTo(DECLARED);

  public static final Setting<Integer> HEARTBEAT_INTERVAL_MS =
      Setting.ofInt("heartbeat.interval.ms", 500)
          .atLeast(100)
          .documentation(
              "Maximum time between heartbeats. Ritsem reassigns the tasks of a crashed instance three intervals after its connection closes.")
          .addTo(DECLARED);

  public static final Setting<String> STATE_DIR =
      Setting.ofString("state.dir", "")
          .documentation(
              "The instance's own directory for state in RocksDB; empty to keep state on the heap.")
          .addTo(DECLARED);

  public static final Setting<Long> DISK_CACHE_BYTES =
      Setting.ofLong("state.cache.bytes", 134_217_728L)
          .atLeast(1_048_576L)
          .documentation(
              "Off-heap memory for RocksDB's cache and write buffers, for all tasks together. Only used with state.dir.")
          .addTo(DECLARED);

  public static final Setting<Long> IDLE_TIMEOUT_MS =
      Setting.ofLong("idle.timeout.ms", 5_000L)
          .between(1L, KeyedState.TIME_MAX_MS)
          .documentation(
              "How long an input partition must be without new records until it no longer holds back stream time.")
          .addTo(DECLARED);

  public static final Setting<Integer> STATE_PARTITIONS =
      Setting.ofInt("state.partitions", 0)
          .atLeast(0)
          .documentation(
              "The number of tasks that repartition steps send records to; 0 for all. Set it to the old number before you add partitions.")
          .addTo(DECLARED);

  public static final Setting<Boolean> START_AT_GROUP_OFFSETS =
      Setting.ofBoolean("start.at.group.offsets", false)
          .documentation(
              "Whether a new application may start with empty state at offsets that its group already has.")
          .addTo(DECLARED);

  public static final Setting<Integer> BATCH_INITIAL_RECORDS =
      Setting.ofInt("batch.initial.records", 500)
          .atLeast(1)
          .documentation(
              "The initial and lowest limit of records per transaction. The limit grows while the graph is fast.")
          .addTo(DECLARED);

  public static final Setting<Integer> BATCH_MAX_BYTES =
      Setting.ofInt("batch.max.bytes", 8_388_608)
          .atLeast(1)
          .documentation(
              "Maximum heap size of the input of one transaction, between two repartition steps.")
          .addTo(DECLARED);

  public static final Setting<Integer> BATCH_TIMEOUT_MS =
      Setting.ofInt("batch.timeout.ms", 300_000)
          .atLeast(1)
          .documentation("How long the graph may take for one batch before the instance fails.")
          .addTo(DECLARED);

  public static final Setting<Integer> QUERY_TIMEOUT_MS =
      Setting.ofInt("query.timeout.ms", 10_000)
          .atLeast(1)
          .documentation("How long a query waits for the owner of its key.")
          .addTo(DECLARED);

  /** All settings of a stateful application. */
  public static final List<Setting<?>> ALL = List.copyOf(DECLARED);

  private StateKeys() {}
}
