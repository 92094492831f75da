package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.metadata.controller.ResultMessage;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The result for one topic of a request.
 *
 * @param name null if the request had an unknown topic id
 * @param id {@link TopicId#ZERO} on errors and after validation only
 * @param message explains the error to the client; may be null
 * @param partitions the topic's partition count; -1 on errors
 * @param replicationFactor -1 on errors
 * @param configs the topic's configs; empty on errors
 * @param throttleMs how long the client has to wait before its next request; 0 if it is not over
 *     its quota
 */
public record TopicResult(
    @Nullable String name,
    TopicId id,
    ErrorCode error,
    @Nullable String message,
    int partitions,
    int replicationFactor,
    Map<String, String> configs,
    int throttleMs) {
  public TopicResult {
    configs = Collections.unmodifiableMap(new TreeMap<>(configs));
  }

  public static TopicResult success(
      String name, TopicId id, int partitions, int replicationFactor, Map<String, String> configs) {
    return new TopicResult(
        name, id, ErrorCode.NONE, null, partitions, replicationFactor, configs, 0);
  }

  public static TopicResult failure(
      @Nullable String name, TopicId id, ErrorCode error, @Nullable String message) {
    return new TopicResult(name, id, error, ResultMessage.brief(message), -1, -1, Map.of(), 0);
  }

  TopicResult throttled(int forMs) {
    return new TopicResult(name, id, error, message, partitions, replicationFactor, configs, forMs);
  }

  /** The throttle time of a response with these results. */
  public static int throttleMs(List<TopicResult> results) {
    return results.stream().mapToInt(TopicResult::throttleMs).max().orElse(0);
  }

  public boolean succeeded() {
    return error == ErrorCode.NONE;
  }
}
