package dev.ritsem.broker.coordinator;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.replication.role.VerificationGuard;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The output of a state machine's call: events, responses and timers. Valid only during the call.
 *
 * @param <E> events: the records of the topic
 */
public interface StateMachineOutput<E> {
  /**
   * Checks that the client may add about so many bytes to the entity. Must be called before the
   * first change. The first event of an empty entity is checked without this call. Without a
   * client, the entity's last one pays, and the state machine must catch the refusal.
   *
   * @throws dev.ritsem.base.WireException COORDINATOR_NOT_AVAILABLE, after which clients back off,
   *     if the memory budget has no room
   */
  void requireMemory(long bytes);

  /**
   * Whether there is memory for growth that can wait. Without a client, the entity's last one pays.
   */
  boolean hasMemory(long bytes);

  /**
   * Whether the batch of this call can take more records, even if they cannot be compressed.
   *
   * @param bytes of their keys and values
   */
  boolean fitsBatch(int records, long bytes);

  /**
   * Appends an event to the partition. It is replayed before this returns, although it is not in
   * the log yet. All events of one call are appended as one batch, whole or not at all.
   */
  void append(E event);

  /**
   * Appends an event of a producer's transaction, which takes effect when the transaction commits.
   * All events of the call then belong to that transaction.
   *
   * @param guard proves that the transaction was verified for this partition; null if it needs none
   */
  void appendTransactional(
      long producerId, short producerEpoch, @Nullable VerificationGuard guard, E event);

  /**
   * Sends a response when all events of this state machine so far are committed. If they cannot be
   * committed, the callback is {@link ResponseCallback#refuse refused}.
   *
   * <p>Other actions that must follow a commit use a callback inside the broker.
   */
  <R> void answer(ResponseCallback<R> reply, R response);

  /**
   * The same, with a response of its own if the events cannot be committed.
   *
   * @param ifFailed creates it from the error for the client
   */
  <R> void answer(ResponseCallback<R> reply, R response, Function<ErrorCode, R> ifFailed);

  /** Sends a response at once, for those that depend on no event, such as errors. */
  <R> void answerNow(ResponseCallback<R> reply, R response);

  /**
   * Sets the timer that calls {@link CoordinatorStateMachine#timer}; replaces one of the same name.
   * Cheap enough for each heartbeat.
   */
  void schedule(String timer, long delayMs);

  /** Whether the timer of this name is set. */
  boolean isScheduled(String timer);

  /** Cancels the timer of this name. */
  void cancel(String timer);

  /** What a timer of this name is charged while it is set. */
  static long timerBytes(String timer) {
    return StateMachineTimers.bytesOf(timer);
  }
}
