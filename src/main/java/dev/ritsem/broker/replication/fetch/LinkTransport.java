package dev.ritsem.broker.replication.fetch;

import dev.ritsem.base.concurrent.Waiter;

/**
 * The connection, thread and timer of a {@link LeaderLinkCore}. All methods but {@link #inLoop} and
 * {@link #execute} are called on the link's thread.
 */
public interface LinkTransport {
  /**
   * Connects and shakes hands. Leads to {@link LeaderLinkCore#onConnected} or, not before this
   * method returns, to {@link LeaderLinkCore#onDisconnected}.
   */
  void connect();

  /** Ends the connection or the attempt. Leads to {@link LeaderLinkCore#onDisconnected}, later. */
  void disconnect(String reason);

  /** Sends a fetch, with everything else of this turn of the loop. */
  void sendFetch(long fetchId, FollowerFetchRequest fetch);

  /** Withdraws a fetch request. */
  void sendForget(long fetchId, FollowerFetchRequest fetch);

  void sendPing();

  /** Whether this broker is short of memory. Asked for each fetch. */
  boolean isShortOfMemory();

  void sendMemory(boolean isShort);

  /** Whether to read on from the leader. */
  void setReading(boolean reading);

  /** Whether the caller is on the link's thread. */
  boolean inLoop();

  /** Runs a task on the link's thread, later than this call; dropped once the thread has ended. */
  void execute(Runnable task);

  /** Runs a task on the link's thread after a delay, unless it is cancelled before. */
  Waiter after(long delayMs, Runnable task);
}
