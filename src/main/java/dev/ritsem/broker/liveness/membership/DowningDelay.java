package dev.ritsem.broker.liveness.membership;

import akka.actor.Address;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.UniqueAddress;
import dev.ritsem.broker.akkainternal.VoterMajority;
import dev.ritsem.broker.liveness.ClusterRoles;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The rule for when a decision of {@link VoterMajority} is carried out. An unreachable member may
 * only be slow, and its broker is fenced anyway, so it remains a member until the removal timeout.
 * It is downed earlier if
 *
 * <ul>
 *   <li>it is the oldest voter, which runs the controller: a singleton moves only when its member
 *       is removed;
 *   <li>any member joins, leaves or is down, because Akka completes no such change while a member
 *       is unreachable;
 *   <li>its process has ended, and so have those of the other unreachable members;
 *   <li>this node is downed with it. A node in the minority receives no metadata, and its restart
 *       makes its clients turn to other nodes.
 * </ul>
 */
final class DowningDelay implements VoterMajority.Delay {
  private final UniqueAddress self;
  private final long timeoutNanos;
  private final Predicate<Address> hasEnded;
  private final LongSupplier nanoTime;

  /** Contains only members. */
  private final Map<UniqueAddress, Long> unreachableSince = new HashMap<>();

  /**
   * @param timeout how long a member may be unreachable
   * @param hasEnded whether the process of a member is known to have ended
   */
  DowningDelay(
      UniqueAddress self, Duration timeout, Predicate<Address> hasEnded, LongSupplier nanoTime) {
    this.self = self;
    this.timeoutNanos = timeout.toNanos();
    this.hasEnded = hasEnded;
    this.nanoTime = nanoTime;
  }

  @Override
  public void unreachable(UniqueAddress member) {
    unreachableSince.putIfAbsent(member, nanoTime.getAsLong());
  }

  /** A member is reachable again, or was removed. */
  @Override
  public void forget(UniqueAddress member) {
    unreachableSince.remove(member);
  }

  /**
   * Whether members must be downed now. They are downed together, because none of them could be
   * removed while another one is unreachable.
   *
   * @param toDown not empty
   * @param members all members of the cluster
   */
  @Override
  public boolean isOver(Set<UniqueAddress> toDown, Collection<Member> members) {
    return toDown.contains(self)
        || members.stream().anyMatch(member -> !member.status().equals(MemberStatus.up()))
        || containsOldestVoter(toDown, members)
        || toDown.stream().allMatch(member -> hasEnded.test(member.address()))
        || toDown.stream().anyMatch(this::hasTimedOut);
  }

  private static boolean containsOldestVoter(
      Set<UniqueAddress> toDown, Collection<Member> members) {
    return members.stream()
        .filter(member -> member.hasRole(ClusterRoles.VOTER))
        .min(Member.ageOrdering())
        .filter(oldest -> toDown.contains(oldest.uniqueAddress()))
        .isPresent();
  }

  private boolean hasTimedOut(UniqueAddress member) {
    Long since = unreachableSince.get(member);
    return since != null && nanoTime.getAsLong() - since >= timeoutNanos;
  }
}
