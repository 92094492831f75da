package dev.ritsem.broker.metadata.balance;

import dev.ritsem.base.LetterCase;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.config.LogSettings;
import java.time.Duration;
import java.util.List;

/**
 * The settings of the balancer.
 *
 * @param lostAfter how long a node may be down before others get its replicas
 * @param bytesPerSecond that a node sends, and receives, for moves of the balancer
 * @param excludedTopics see {@link #EXCLUDED_TOPICS}
 * @param minRacks the brokers' default of ritsem.min.insync.racks
 */
public record BalanceSettings(
    Mode mode, Duration lostAfter, long bytesPerSecond, List<String> excludedTopics, int minRacks) {
  /** What the balancer does by itself. */
  public enum Mode {
    OFF,
    /** Fills new nodes and replaces lost ones. */
    NODES,
    /** Evens out load, too. */
    LOAD
  }

  private static final long MEGABYTE = 1_000_000;

  public static final Setting<String> BALANCE =
      Setting.ofString("ritsem.balance", "nodes")
          .oneOf("off", "nodes", "load")
          .dynamic()
          .documentation(
              "Automatic balancing mode. nodes: move replicas to new nodes and re-replicate the"
                  + " partitions of lost nodes. load: also balance disk usage and traffic. off:"
                  + " no automatic balancing.")
          .build();

  public static final Setting<Long> LOST_NODE_MS =
      Setting.ofLong("ritsem.balance.lost.node.ms", Duration.ofMinutes(15).toMillis())
          .atLeast(1_000L)
          .dynamic()
          .documentation(
              "How long a node may be down before its replicas are reassigned to other nodes.")
          .build();

  public static final Setting<Long> BYTES_PER_SECOND =
      Setting.ofLong("ritsem.balance.bytes.per.second", 50 * MEGABYTE)
          .atLeast(1L)
          .unit("bytes/s")
          .dynamic()
          .documentation(
              "Maximum rate at which each node sends, and receives, data for the balancer's"
                  + " reassignments. In-sync replicas are not throttled.")
          .build();

  public static final Setting<List<String>> EXCLUDED_TOPICS =
      Setting.ofList("ritsem.balance.excluded.topics", List.of())
          .rule(
              "topic names, each of which may end with *",
              names -> names.stream().allMatch(name -> name.matches("[a-zA-Z0-9._-]*\\*?")))
          .dynamic()
          .documentation(
              "Topics whose replicas and leaders the balancer does not move, except off nodes"
                  + " that are leaving or lost. A trailing * matches a prefix.")
          .build();

  public static final Setting<Long> BUSY_PARTITION =
      Setting.ofLong("ritsem.hot.partition.bytes.per.second", 20 * MEGABYTE)
          .atLeast(1L)
          .unit("bytes/s")
          .dynamic()
          .documentation(
              "Client traffic threshold for hot partitions. A partition is hot if, for ten"
                  + " minutes, its reads and writes reach this rate and its leader carries 1.5"
                  + " times the average node's traffic.")
          .build();

  public static final List<Setting<?>> ALL =
      List.of(BALANCE, LOST_NODE_MS, BYTES_PER_SECOND, EXCLUDED_TOPICS, BUSY_PARTITION);

  /** What a plan without a request of an operator may change. */
  public BalanceScope scope() {
    return mode == Mode.LOAD ? BalanceScope.LOAD : BalanceScope.NODES;
  }

  boolean excludes(String topic) {
    return excludedTopics.stream()
        .anyMatch(name ->
            name.endsWith("*")
                ? topic.startsWith(name.substring(0, name.length() - 1))
                : topic.equals(name));
  }

  public static BalanceSettings of(Settings settings) {
    return new BalanceSettings(
        Mode.valueOf(LetterCase.upper(settings.get(BALANCE))),
        Duration.ofMillis(settings.get(LOST_NODE_MS)),
        settings.get(BYTES_PER_SECOND),
        settings.get(EXCLUDED_TOPICS),
        settings.get(LogSettings.MIN_INSYNC_RACKS));
  }
}
