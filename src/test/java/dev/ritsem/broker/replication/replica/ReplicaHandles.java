package dev.ritsem.broker.replication.replica;

import dev.ritsem.broker.log.Log;

/** Stands in for the actor that owns a replica's log. */
public final class ReplicaHandles {
  private ReplicaHandles() {}

  public static void opened(ReplicaHandle replica, Log log) {
    replica.opened(log);
  }

  /** The comparer of the broker that has a replica. */
  public static ReplicaComparer comparerOf(ReplicaHandle replica) {
    return replica.comparer();
  }
}
