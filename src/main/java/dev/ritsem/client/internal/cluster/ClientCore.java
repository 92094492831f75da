package dev.ritsem.client.internal.cluster;

import dev.ritsem.client.internal.metrics.MetricSample;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * A deterministic state machine of a client. It takes the time and responses, and returns the
 * requests to send. It runs on one thread at a time, and equal inputs give equal outputs. Its
 * caller sends the requests, and passes each response or failure back exactly once.
 */
public interface ClientCore {
  /** Passes on every request that is due. Call it after each input and at {@link #wakeAtMs}. */
  void poll(long nowMs, Consumer<OutgoingRequest> out);

  /** The time of the next {@link #poll} without further input; {@link Long#MAX_VALUE} for never. */
  long wakeAtMs();

  /** Adds the core's metrics to a sample. */
  default void report(MetricSample sample) {}

  void onResponse(OutgoingRequest request, ApiMessage response, long nowMs);

  /**
   * A request failed.
   *
   * @param failure a {@link org.apache.kafka.common.errors.RetriableException} if the outcome is
   *     unknown or nothing was sent
   */
  void onFailure(OutgoingRequest request, Throwable failure, long nowMs);
}
