package dev.ritsem.broker.server.handler.topic;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.metadata.topic.PartitionResult;
import dev.ritsem.broker.metadata.topic.TopicNames;
import dev.ritsem.broker.server.handler.Refusal;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The partitions of a request. The controller gets those that can exist; the response has a result
 * for each, by topic, in the order of the request.
 */
final class PartitionsByTopic {
  private record Named(String topic, int partition) {
    /**
     * The controller is not asked: it would repeat a long name in the message of each partition.
     */
    boolean isImpossible() {
      return partition < 0 || topic.length() > TopicNames.LENGTH_MAX;
    }

    String missing(String message) {
      return message.formatted(
          topic.substring(0, Math.min(topic.length(), TopicNames.LENGTH_MAX)), partition);
    }
  }

  private final List<Named> named = new ArrayList<>();

  /**
   * Adds a requested partition.
   *
   * @return the partition, or null if it cannot exist
   */
  @Nullable TopicPartition add(String topic, int partition) {
    Named one = new Named(topic, partition);
    named.add(one);
    return one.isImpossible() ? null : new TopicPartition(topic, partition);
  }

  /** One partition of the answer. */
  record Result(int partition, ErrorCode error, @Nullable String message) {}

  /**
   * The controller's result for each requested partition.
   *
   * @param missing format of the message for a topic and a partition that cannot exist
   */
  Map<String, List<Result>> answered(List<PartitionResult> results, String missing) {
    Iterator<PartitionResult> next = results.iterator();
    Map<String, List<Result>> byTopic = new LinkedHashMap<>();
    for (Named one : named) {
      Result result =
          one.isImpossible()
              ? new Result(
                  one.partition(), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, one.missing(missing))
              : result(next.next());
      byTopic.computeIfAbsent(one.topic(), topic -> new ArrayList<>()).add(result);
    }
    return byTopic;
  }

  /** The same refusal for each partition. */
  Map<String, List<Result>> refused(Refusal refusal) {
    Map<String, List<Result>> byTopic = new LinkedHashMap<>();
    for (Named one : named) {
      byTopic
          .computeIfAbsent(one.topic(), topic -> new ArrayList<>())
          .add(new Result(one.partition(), refusal.error(), refusal.message()));
    }
    return byTopic;
  }

  /** Results that the controller chose partitions for. */
  static Map<String, List<Result>> of(List<PartitionResult> results) {
    Map<String, List<Result>> byTopic = new LinkedHashMap<>();
    for (PartitionResult result : results) {
      byTopic
          .computeIfAbsent(result.partition().topic(), topic -> new ArrayList<>())
          .add(result(result));
    }
    return byTopic;
  }

  private static Result result(PartitionResult result) {
    return new Result(result.partition().partition(), result.error(), result.message());
  }
}
