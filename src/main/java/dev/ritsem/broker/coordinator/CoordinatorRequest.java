package dev.ritsem.broker.coordinator;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.limit.MemoryBudget;
import org.jspecify.annotations.Nullable;

/** A request to a coordinator's state machine. */
public interface CoordinatorRequest {
  /** The group id or the transactional id. */
  String entityId();

  /** The callback for the response; null if there is none. */
  @Nullable ResponseCallback<?> reply();

  /** The account in whose turn, and on whose places in the queue, the request is handled. */
  default String account() {
    ResponseCallback<?> reply = reply();
    return reply == null ? MemoryBudget.NODE : reply.account();
  }

  /** Completes the request with an error. Thread-safe; does not block. */
  default void refuse(ErrorCode error, @Nullable String message) {
    ResponseCallback<?> reply = reply();
    if (reply != null) {
      reply.refuse(error, message);
    }
  }
}
