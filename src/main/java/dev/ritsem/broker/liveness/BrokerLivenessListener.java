package dev.ritsem.broker.liveness;

import dev.ritsem.base.BrokerId;

/**
 * Receives what the heartbeat connections show about other brokers, and knows the members of the
 * cluster. Nodes that are no members get no responses, and their messages do not count: a removed
 * node restarts only when it receives nothing from any member. Called on any thread; must not
 * block.
 */
public interface BrokerLivenessListener {
  /** Whether a broker's node is a member of the cluster, as far as this node knows. */
  boolean isMember(BrokerId broker);

  /**
   * Whether this incarnation of a broker's node is a member.
   *
   * @param memberUid identifies the incarnation
   */
  boolean isMember(BrokerId broker, long memberUid);

  /** A member sent a heartbeat. */
  void received(BrokerId broker);

  /** A voter has responded on this node's connection. It may be unable to open one itself. */
  default void responded(BrokerId voter) {
    received(voter);
  }

  /** The last heartbeat connection of a broker was closed, and not by this node. */
  void disconnected(BrokerId broker);

  /**
   * A broker's process has ended: its connections are closed, and its port refuses new ones.
   *
   * @param brokerEpoch of its registration
   */
  void crashed(BrokerId broker, long brokerEpoch);
}
