package dev.ritsem.client.admin;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;

/**
 * An operation that succeeded for some partitions only. The message names the others, with their
 * errors.
 */
public final class PartitionsRejectedException extends ApiException {
  private static final long serialVersionUID = 1L;

  private final HashMap<TopicPartition, ApiException> failures;

  public PartitionsRejectedException(Map<TopicPartition, ApiException> failures) {
    super(
        failures.entrySet().stream()
            .map(failure -> failure.getKey() + ": " + failure.getValue().getMessage())
            .sorted()
            .collect(Collectors.joining("; ")));
    this.failures = new HashMap<>(failures);
  }

  /** The error of each partition for which the operation failed. */
  public Map<TopicPartition, ApiException> failures() {
    return Collections.unmodifiableMap(failures);
  }
}
