package dev.ritsem.client.state;

import akka.annotation.DoNotInherit;
import java.util.Optional;

/**
 * The value and the timer of one key, for {@link Topology#process}. Valid until the function that
 * received it returns.
 */
@DoNotInherit
public interface KeyContext<K, S> {
  /** The key of the record or timer. */
  K key();

  /** The record's timestamp, or the time that the timer was set for, in milliseconds since 1970. */
  long timestampMs();

  /** The key's current value. If you modify the object, you must also call {@link #update}. */
  Optional<S> value();

  /** Replaces the value and restarts its time to live. */
  void update(S value);

  /** Deletes the value. The timer is not affected. */
  void delete();

  /**
   * Replaces the key's timer, which fires once when stream time reaches this time.
   *
   * @param atMs milliseconds since 1970
   * @throws IllegalArgumentException if the time is negative, or not later than the timer that is
   *     firing
   */
  void setTimer(long atMs);

  /** Cancels the key's timer, if it has one. */
  void cancelTimer();
}
