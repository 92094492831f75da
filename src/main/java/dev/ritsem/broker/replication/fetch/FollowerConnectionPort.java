package dev.ritsem.broker.replication.fetch;

import dev.ritsem.base.concurrent.Waiter;

/**
 * The connection, thread and timer of a {@link FollowerFetchSession}. All methods but {@link
 * #execute} are called on the session's thread.
 */
public interface FollowerConnectionPort {
  /**
   * Whether more may be sent now. When it becomes so again, {@link FollowerFetchSession#onWritable}
   * is called.
   */
  boolean isWritable();

  /**
   * Sends an answer, with everything else of this turn of the loop. Its records are released once
   * they are sent or cannot be sent any more.
   */
  void send(long fetchId, FollowerFetchResponse answer);

  void sendPing();

  /** Counts more bytes, or fewer if it is negative, against the memory budget of the connection. */
  default void charge(long moreBytes) {}

  /** Whether requests for replication are charged too. Never changes. */
  default boolean chargesReplication() {
    return false;
  }

  /**
   * Runs a task on the session's thread, later than this call. Called from any thread. Dropped once
   * the connection has ended.
   */
  void execute(Runnable task);

  /** Runs a task on the session's thread after a delay, unless it is cancelled before. */
  Waiter after(long delayMs, Runnable task);

  /** Closes the connection, which leads to {@link FollowerFetchSession#onClosed}. */
  void close(String reason);
}
