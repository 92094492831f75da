package dev.ritsem.broker.replication.role;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.metadata.topic.IsrProposal;
import dev.ritsem.broker.replication.fetch.FollowerFetchResponse;

/**
 * The role of a replica: {@link LeaderRole} or {@link FollowerRole}. Single-threaded, without
 * actors; lives on its owner's thread from taking the role until {@link #end}.
 */
public sealed interface ReplicaRole permits LeaderRole, FollowerRole {
  void reconfigure(LogConfig config);

  /**
   * More is durable: the log was flushed up to {@link Log#recoveryPoint}, or its manifest
   * journaled.
   */
  void flushed();

  /** The time that the role requested with {@link Owner#wakeAfter}. */
  void timeReached();

  /** Ends the role; waiting requests get the error. No other method is called afterwards. */
  void end(ErrorCode reason, String message);

  /** The owner of the log, which does for a role what needs threads, timers or messages. */
  interface Owner {
    /** Flushes the current content of the log without blocking; {@link #flushed} follows. */
    void flushSoon();

    /** The view of the log may have changed: waiting readers look at it soon. */
    void viewChanged();

    /** Whether the disk has room for so many bytes of a follower, which then count as written. */
    boolean takesCopies(int bytes);

    /** Whether the node has memory for the producers that these records add to a follower. */
    boolean hasMemoryFor(FollowerFetchResponse.Records response);

    /** Call {@link #timeReached} after a while; replaces an earlier request. */
    void wakeAfter(long delayMs);

    /**
     * Whether a follower that has caught up is known to have the same records, as far as that can
     * be found out. If not yet, {@link LeaderRole#checkFollowers} follows.
     */
    boolean mayRejoin(BrokerId follower, long brokerEpoch);

    /** Ask the controller for another ISR; {@link LeaderRole#isrAnswered} follows. */
    void propose(IsrProposal proposal);

    /** The controller has elected another leader: end the role. Its decision follows later. */
    void replaced();

    /** Whether to call {@link LeaderRole#checkFollowers} from time to time. */
    void watchFollowers(boolean watch);

    /**
     * Run a truncation of the log where the disk may block, and make it durable; {@link
     * FollowerRole#truncated} follows. Until then nothing else changes the log, and the next role
     * waits.
     */
    void truncate(Runnable truncation);

    /** The log failed or an invariant is broken: end the role and all service. */
    void fail(String what, Throwable fault);
  }
}
