package dev.ritsem.wire.calls;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicPartition;
import java.util.Map;

/**
 * What the brokers have reported for a plan.
 *
 * @param freeBytes of the log directories that take replicas; missing for brokers that have not
 *     responded, negative if not known
 * @param bytes of each partition; those without data may be missing
 * @param traffic of each partition; missing for those without any
 * @param missing brokers of which something is not known, with a sentence that says what and why
 */
public record MeasuredLoads(
    Map<BrokerId, Long> freeBytes,
    Map<TopicPartition, Long> bytes,
    Map<TopicPartition, Traffic> traffic,
    Map<BrokerId, String> missing) {
  /** Bytes per second that clients write and read. */
  public record Traffic(double in, double out) {
    public static final Traffic NONE = new Traffic(0, 0);
  }
}
