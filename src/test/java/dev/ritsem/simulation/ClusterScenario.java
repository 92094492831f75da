package dev.ritsem.simulation;

import dev.ritsem.log.config.LogConfig;
import dev.ritsem.log.config.TopicSettings;
import java.util.Random;

/**
 * The parameters of a cluster simulation, chosen by the seed.
 *
 * @param brokers all of which are voters
 * @param partitions of the one topic; each has a replica on every broker, at most three
 * @param flushBeforeAck whether records are flushed before they are acknowledged; all machines may
 *     then lose power at once
 */
record ClusterScenario(int brokers, int partitions, boolean flushBeforeAck) {
  static final String TOPIC = "topic";

  private static final int SEGMENT_BYTES = 3_000;

  int replicationFactor() {
    return Math.min(3, brokers);
  }

  /**
   * Two in-sync replicas at least; small segments, so that logs roll and truncations cross them.
   */
  LogConfig logConfig() {
    LogConfig config =
        LogConfig.defaults()
            .with(TopicSettings.MIN_INSYNC_REPLICAS, 2)
            .with(TopicSettings.SEGMENT_BYTES, SEGMENT_BYTES);
    return flushBeforeAck ? config.with(TopicSettings.FLUSH_MESSAGES, 1L) : config;
  }

  static ClusterScenario of(Random random) {
    return new ClusterScenario(
        random.nextInt(5) == 0 ? 5 : 3, 1 + random.nextInt(2), random.nextInt(3) == 0);
  }
}
