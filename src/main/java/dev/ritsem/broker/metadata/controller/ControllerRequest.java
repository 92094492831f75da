package dev.ritsem.broker.metadata.controller;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ControlMessage;
import java.time.Duration;
import java.util.Optional;

/**
 * A request to the controller. It is sent as a {@link ControlMessage}, so its components and the
 * response are plain values.
 *
 * @param <R> the response
 */
public interface ControllerRequest<R> extends ControlMessage {
  /** The timeout of requests that are sent periodically. */
  Duration SHORT_TIMEOUT = Duration.ofSeconds(3);

  /** The timeout if the caller gives none. */
  default Duration timeout() {
    return Controller.DEFAULT_TIMEOUT;
  }

  /**
   * The number of retries after a timeout, because messages can be lost when the controller moves.
   * 0 for requests that are not idempotent.
   */
  default int retries() {
    return 0;
  }

  /**
   * The broker that sends this request until it gets a response, and has given up its earlier ones.
   * The controller decides only on the newest.
   */
  default Optional<BrokerId> repeatingSender() {
    return Optional.empty();
  }

  /**
   * Checks the {@link RequestLimits} that need no metadata, so that a client's request that is sure
   * to be refused is not sent.
   *
   * @throws dev.ritsem.base.WireException if the request is too large
   */
  default void checkSize() {}
}
