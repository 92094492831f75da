package dev.ritsem.broker.liveness.membership;

import akka.actor.Address;
import akka.cluster.Cluster;
import dev.ritsem.broker.akkainternal.ClusterInternals;
import org.jspecify.annotations.Nullable;

/** The members that this node monitors for Akka Cluster ({@link WatchRule}). Thread-safe. */
record WatchedMembers(ClusterInternals cluster) {
  static WatchedMembers of(Cluster cluster) {
    return new WatchedMembers(new ClusterInternals(cluster.system()));
  }

  /** The failure detector of a member; null if it is not monitored. */
  @Nullable MemberDetector detectorOf(Address member) {
    return cluster.failureDetector(member).orElse(null) instanceof MemberDetector detector
        ? detector
        : null;
  }

  /** Whether this node has no evidence against a member. */
  boolean isAvailable(Address member) {
    MemberDetector detector = detectorOf(member);
    return detector == null || detector.isAvailable();
  }

  /** Whether a member is known to have ended. */
  boolean hasEnded(Address member) {
    MemberDetector detector = detectorOf(member);
    return detector != null && detector.hasEnded();
  }
}
