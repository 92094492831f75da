package dev.ritsem.broker.coordinator;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.metadata.image.ClusterImage;

/**
 * The state machine of one entity: a group or a transactional id. Has no threads, actors or clock;
 * not thread-safe.
 *
 * <p>It has two kinds of state. <em>Logged</em> state is the content of the topic's records; only
 * {@link #replay} changes it, and {@link #rollBack} restores it. <em>Transient</em> state (waiting
 * requests, running timers) is lost when the partition's leader changes.
 *
 * <p>A method may throw a {@link dev.ritsem.base.WireException} before it appends anything: the
 * request fails with its error. Any other exception is a bug: what the call appended is dropped,
 * waiting requests fail with {@link ErrorCode#NOT_COORDINATOR}, and a new state machine continues
 * from the logged state before the call.
 *
 * @param <E> events: the records of the topic
 * @param <Q> requests
 */
public interface CoordinatorStateMachine<E, Q> {
  /** The producer id of an event outside of transactions. */
  long NO_PRODUCER = -1L;

  /**
   * Handles a request. Does not change logged state directly: events that are appended to the
   * output are passed to {@link #replay} before {@code append} returns.
   *
   * @param nowMs the broker's time, in ms since the epoch
   */
  void handle(Q request, long nowMs, StateMachineOutput<E> output);

  /** A timer expired that was set with {@link StateMachineOutput#schedule}. */
  void timer(String name, long nowMs, StateMachineOutput<E> output);

  /**
   * Applies an event to the logged state, both live and while the partition is loaded.
   *
   * @param producerId {@link #NO_PRODUCER}, or the producer of the event's transaction. The event
   *     takes effect when {@link #transactionEnded} reports a commit
   */
  void replay(E event, long producerId);

  /** A producer's transaction ended in this partition: its events take effect or are dropped. */
  void transactionEnded(long producerId, boolean committed);

  /**
   * Called once after all records are replayed, or before the first request of a new entity. Starts
   * the timers of sessions and expiry. {@link #topicsChanged} follows.
   */
  void loaded(long nowMs, StateMachineOutput<E> output);

  /**
   * Topics were created or deleted, or have more partitions. Also called once after {@link
   * #loaded}.
   *
   * @param image has only its version, and the names, ids and partition counts of the topics
   */
  void topicsChanged(ClusterImage image, long nowMs, StateMachineOutput<E> output);

  /**
   * Returns the current logged state. Called before each decision that appends, so it must be
   * cheap: logged state is immutable (records, {@link
   * dev.ritsem.broker.metadata.image.PersistentMap}) and this returns references.
   */
  Object savepoint();

  /**
   * Restores the logged state, because the events since the savepoint will never be committed.
   * Corrects transient state that depends on them and fails the requests that wait for them. The
   * runtime fails the responses that were passed to the output.
   *
   * @param savepoint of this entity, perhaps of an earlier state machine that failed
   * @param error that clients receive
   */
  void rollBack(Object savepoint, ErrorCode error, long nowMs, StateMachineOutput<E> output);

  /**
   * This broker is no longer the entity's coordinator: fails all waiting requests with {@link
   * ErrorCode#NOT_COORDINATOR}. No other call follows.
   */
  void unloaded();

  /**
   * About what the logged and the transient state take in the heap, in bytes. Called after each
   * decision, so it must be cheap while nothing changes.
   */
  long heapBytes();

  /**
   * Whether the state machine can be removed with its timers: it has no logged state and no waiting
   * requests. The next request creates it again.
   */
  boolean isEmpty();

  /**
   * Whether it is also like a new one in the middle of a load. A compacted log may have the parts
   * of an entity before the record that makes it exist.
   */
  default boolean isBlank() {
    return isEmpty();
  }
}
