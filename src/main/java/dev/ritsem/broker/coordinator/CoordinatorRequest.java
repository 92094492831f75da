package dev.ritsem.broker.coordinator;

import dev.ritsem.base.ErrorCode;
import org.jspecify.annotations.Nullable;

/** A request to a coordinator's state machine. */
public interface CoordinatorRequest {
  /** The group id or the transactional id. */
  String entityId();

  /** The callback for the response; null if there is none. */
  @Nullable ResponseCallback<?> reply();

  /** Completes the request with an error. Thread-safe; does not block. */
  default void refuse(ErrorCode error, @Nullable String message) {
    ResponseCallback<?> reply = reply();
    if (reply != null) {
      reply.refuse(error, message);
    }
  }
}
