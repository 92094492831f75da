package dev.ritsem.liveness.membership;

import akka.actor.Address;
import akka.cluster.Cluster;
import akka.remote.DefaultFailureDetectorRegistry;
import org.jspecify.annotations.Nullable;

/**
 * The members that this node monitors for Akka Cluster, at most nine. Thread-safe.
 *
 * @param detectors Akka's registry of failure detectors
 */
record WatchedMembers(DefaultFailureDetectorRegistry<Address> detectors) {
  static WatchedMembers of(Cluster cluster) {
    return new WatchedMembers((DefaultFailureDetectorRegistry<Address>) cluster.failureDetector());
  }

  /** The failure detector of a member; null if it is not monitored. */
  @Nullable MemberDetector detectorOf(Address member) {
    return detectors.isMonitoring(member)
            && detectors.failureDetector(member).get() instanceof MemberDetector detector
        ? detector
        : null;
  }

  /** Whether a member is known to have ended. */
  boolean hasEnded(Address member) {
    MemberDetector detector = detectorOf(member);
    return detector != null && detector.hasEnded();
  }
}
