package dev.ritsem.broker.liveness;

import dev.ritsem.base.BrokerId;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Decides until when this broker may act as leader.
 *
 * <p>The lease starts with the send time of the newest heartbeat to which a majority of the voters
 * has responded. The controller is not needed, so a failover of the controller stops no broker. But
 * after the lease has expired, other brokers may have become leaders. So it is restored only when
 * the controller has responded and knows that its responses arrive (otherwise it would fence this
 * broker), both after the expiry, and when this broker's replicas have applied the image of that
 * response. The lease also ends when a voter responds that this broker is fenced in an image that
 * its replicas have not applied: then only the connection to the controller is lost.
 *
 * <p>Invariants: while {@link #expired}, the lease is not held; the epochs and versions that voters
 * have named never decrease.
 */
final class LeaseCore {
  private Set<BrokerId> voters;
  private final long leaseNanos;

  /** The send time of the newest heartbeat to which each voter has responded. */
  private final Map<BrokerId, Long> responded = new HashMap<>();

  /** The newest controller epoch that a voter has named. */
  private int controllerEpoch;

  /** The version of the image that this broker's replicas must apply to restore the lease. */
  private long versionNeeded;

  private long followedVersion;
  private int followedControllerEpoch;
  private boolean expired = true;
  private long expiredAt;

  /** Whether the controller has responded since the expiry, and knows that this arrived. */
  private boolean confirmed;

  /**
   * Creates an expired lease.
   *
   * @param voters all of them, including this broker if it is one
   * @param now in nanoseconds, as everywhere here
   */
  LeaseCore(Collection<BrokerId> voters, ClusterTimings timings, long now) {
    this.voters = Set.copyOf(voters);
    this.leaseNanos = timings.lease().toNanos();
    this.expiredAt = now;
    if (this.voters.isEmpty()) {
      throw new IllegalArgumentException("a lease requires at least one voter");
    }
  }

  /**
   * Other voters decide from now on. The two sets differ by one voter at most, so that their
   * majorities overlap.
   */
  void votersAre(Collection<BrokerId> next, long now) {
    checkExpiry(now);
    voters = Set.copyOf(next);
    responded.keySet().retainAll(voters);
    checkExpiry(now);
  }

  /**
   * A voter has responded to a heartbeat.
   *
   * @param sentAt when the heartbeat was sent
   */
  void voterResponded(long sentAt, VoterStatus status, long now) {
    checkExpiry(now);
    if (!voters.contains(status.voter())) {
      return;
    }
    controllerEpoch = Math.max(controllerEpoch, status.controllerEpoch());
    if (status.fenced() && status.imageVersion() > followedVersion) {
      versionNeeded = Math.max(versionNeeded, status.imageVersion());
      expire(now);
    }
    responded.merge(status.voter(), sentAt, Math::max);
    restore(now);
  }

  /** A voter's process has ended, so its responses no longer count. */
  void voterCrashed(BrokerId voter, long now) {
    responded.remove(voter);
    checkExpiry(now);
  }

  /**
   * The controller has responded to a heartbeat.
   *
   * @param confirmedSentAt the heartbeat confirmed the response to an earlier one; when that
   *     earlier one was sent
   * @param version of the controller's image
   */
  void controllerResponded(long confirmedSentAt, long version, long now) {
    checkExpiry(now);
    if (expired && confirmedSentAt - expiredAt >= 0) {
      confirmed = true;
      versionNeeded = Math.max(versionNeeded, version);
      restore(now);
    }
  }

  /** This broker's replicas have applied an image. */
  void followed(long version, int epoch, long now) {
    checkExpiry(now);
    if (version > followedVersion) {
      followedVersion = version;
      followedControllerEpoch = epoch;
      restore(now);
    }
  }

  /** When the lease ends without further responses; now or earlier if it is not held. */
  long heldUntil(long now) {
    checkExpiry(now);
    return expired ? now : expiry(now);
  }

  /** Whether a majority of the voters has responded to a heartbeat of this time or later. */
  boolean hasMajoritySince(long sentAt) {
    return responded.values().stream().filter(at -> at - sentAt >= 0).count() > voters.size() / 2;
  }

  boolean isExpired() {
    return expired;
  }

  /** Whether the lease has expired and the controller must respond to restore it. */
  boolean needsController() {
    return expired && !confirmed;
  }

  private void restore(long now) {
    if (expired
        && confirmed
        && expiry(now) - now > 0
        && followedVersion >= versionNeeded
        && followedControllerEpoch >= controllerEpoch) {
      expired = false;
    }
  }

  private void checkExpiry(long now) {
    if (!expired && expiry(now) - now <= 0) {
      expire(now);
    }
  }

  private void expire(long now) {
    if (!expired) {
      expired = true;
      expiredAt = now;
      confirmed = false;
    }
  }

  private long expiry(long now) {
    int majority = voters.size() / 2 + 1;
    return responded.values().stream()
        .sorted(Comparator.comparingLong((Long sentAt) -> now - sentAt))
        .skip(majority - 1L)
        .findFirst()
        .map(sentAt -> sentAt + leaseNanos)
        .orElse(now);
  }
}
