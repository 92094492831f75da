package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.base.time.Clock;
import dev.ritsem.client.internal.diagnostics.ClusterState.Located;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * How many records each topic gets: from its end offsets now and a moment ago. Used by one reading
 * after the other.
 *
 * @param ends the end offsets of all partitions whose leader has responded
 * @param perSecond by topic; missing until there are two readings of all partitions with a leader
 * @param complete whether it has all topics
 */
public record TopicRates(
    long nanos, Map<TopicPartition, Long> ends, Map<String, Double> perSecond, boolean complete) {
  /** Before the first reading. */
  public static final TopicRates NONE = new TopicRates(0, Map.of(), Map.of(), false);

  /** The rates with newer end offsets. */
  public TopicRates next(ClusterState state, Map<TopicPartition, Long> now, Clock clock) {
    long time = clock.nanoTime();
    double seconds = (time - nanos) / (double) TimeUnit.SECONDS.toNanos(1);
    Map<String, Double> rates = new HashMap<>();
    now.forEach((partition, end) -> {
      Long before = ends.get(partition);
      if (before != null && seconds > 0) {
        rates.merge(partition.topic(), Math.max(0, end - before) / seconds, Double::sum);
      }
    });
    Set<String> unknown = silent(state, now);
    rates.keySet().removeAll(unknown);
    // Idle topics are the same objects in all readings, which the heap keeps for long.
    return new TopicRates(
        time,
        now.equals(ends) ? ends : now,
        rates.equals(perSecond) ? perSecond : rates,
        unknown.isEmpty() && !ends.isEmpty());
  }

  /** Topics with a partition whose leader has not responded. */
  private static Set<String> silent(ClusterState state, Map<TopicPartition, Long> now) {
    List<Located> led = state.partitions().filter(one -> one.partition().hasLeader()).toList();
    if (led.size() <= now.size()) {
      return Set.of();
    }
    return led.stream()
        .filter(one ->
            !now.containsKey(new TopicPartition(one.topic().name(), one.partition().index())))
        .map(one -> one.topic().name())
        .collect(Collectors.toSet());
  }

  /** Records per second in all topics; null if not known. */
  public @Nullable Double total() {
    return complete ? perSecond.values().stream().mapToDouble(one -> one).sum() : null;
  }

  /** Records of a topic since its creation; null if not known. */
  public @Nullable Long written(String topic, int partitions) {
    long sum = 0;
    for (int i = 0; i < partitions; i++) {
      Long end = ends.get(new TopicPartition(topic, i));
      if (end == null) {
        return null;
      }
      sum += end;
    }
    return sum;
  }
}
