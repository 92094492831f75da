package dev.ritsem.broker.coordinator;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.limit.MemoryBudget;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The callback of a request. Either method may be called on any thread and does not block. Only the
 * first call counts, because a state machine can fail after it has answered.
 *
 * @param <R> the response
 */
public interface ResponseCallback<R> {
  void send(R response);

  /** The account in the memory budget that pays for what the request stores. */
  default String account() {
    return MemoryBudget.NODE;
  }

  /** Charges the client, until it has its response, for memory that was added to the request. */
  default void hold(long bytes) {}

  /** The request is decided, and its response waits for a commit. */
  default void awaitsCommit() {}

  /** Only this callback is kept of the request, and its response waits for other clients. */
  default void awaitsOthers() {}

  /** Runs the action, on any thread, once the client has been refused without the coordinator. */
  default void whenGivenUp(Runnable action) {}

  /** Whether the client has gone, and so cannot receive a response. Called on any thread. */
  default boolean isAbandoned() {
    return false;
  }

  /**
   * Whether the response is sent right after its commit, and not in a turn of its account. The
   * callbacks of state machines rely on that.
   */
  default boolean isUrgent() {
    return account().equals(MemoryBudget.NODE);
  }

  /** Whether the requests of other accounts are answered only together with this one. */
  default boolean isBatched() {
    return false;
  }

  /** The same callback with another account. */
  default ResponseCallback<R> paidBy(String payer) {
    ResponseCallback<R> original = this;
    return new ResponseCallback<>() {
      @Override
      public void send(R response) {
        original.send(response);
      }

      @Override
      public String account() {
        return payer;
      }

      @Override
      public boolean isAbandoned() {
        return original.isAbandoned();
      }

      @Override
      public void refuse(ErrorCode error, @Nullable String message) {
        original.refuse(error, message);
      }
    };
  }

  /** The same callback for a large response that is built only when it is sent. */
  default ResponseCallback<Supplier<R>> lazily() {
    ResponseCallback<R> original = this;
    return new ResponseCallback<>() {
      @Override
      public void send(Supplier<R> response) {
        original.send(response.get());
      }

      @Override
      public String account() {
        return original.account();
      }

      @Override
      public boolean isAbandoned() {
        return original.isAbandoned();
      }

      @Override
      public void refuse(ErrorCode error, @Nullable String message) {
        original.refuse(error, message);
      }
    };
  }

  /**
   * Fails the request.
   *
   * @param message for the client's user; null if the code is sufficient
   */
  void refuse(ErrorCode error, @Nullable String message);
}
