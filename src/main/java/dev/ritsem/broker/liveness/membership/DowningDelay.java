package dev.ritsem.broker.liveness.membership;

import akka.actor.Address;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.UniqueAddress;
import dev.ritsem.broker.akkainternal.VoterMajority;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The rule for when a decision of {@link VoterMajority} is carried out. An unreachable member may
 * only be slow, and its broker is fenced anyway, so it remains a member until the removal timeout.
 * It is downed earlier if
 *
 * <ul>
 *   <li>any member leaves or is down, because Akka completes no such change while a member is
 *       unreachable;
 *   <li>its process has ended, and so have those of the other unreachable members;
 *   <li>this node is downed with it. A node in the minority receives no metadata, and its restart
 *       makes its clients turn to other nodes.
 * </ul>
 *
 * <p>While a member joins, nodes are starting, and may fall silent for lack of processor time. The
 * join then waits for {@link #BUSY_NANOS}, and so does the restart of a minority. A node that is
 * starting itself has no clients to hurry for, and may be the slow one. For {@link
 * #STARTING_NANOS}, it downs only members that have ended.
 *
 * <p>Until it is downed, a member is <em>lost</em>, and a controller on it is replaced ({@link
 * ControllerHost}).
 */
final class DowningDelay implements VoterMajority.Delay {
  /** The longest silence that a busy machine explains. */
  private static final long BUSY_NANOS = Duration.ofSeconds(10).toNanos();

  /** The same while this node starts. */
  private static final long STARTING_NANOS = WatchRule.STARTING.toNanos();

  private final UniqueAddress self;
  private final long stableNanos;
  private final long timeoutNanos;
  private final Predicate<Address> hasEnded;
  private final BooleanSupplier isStarting;
  private final Consumer<Set<UniqueAddress>> onLost;
  private final LongSupplier nanoTime;

  /** Contains only members. */
  private final Map<UniqueAddress, Long> unreachableSince = new HashMap<>();

  /** The last change of the reachability. */
  private long changedAt;

  /**
   * @param stable how long the reachability must be unchanged before a member is lost
   * @param timeout how long a member may be unreachable
   * @param hasEnded whether the process of a member is known to have ended
   * @param isStarting whether this node does not serve clients yet
   * @param onLost gets the lost members whenever their downing is put off
   */
  DowningDelay(
      UniqueAddress self,
      Duration stable,
      Duration timeout,
      Predicate<Address> hasEnded,
      BooleanSupplier isStarting,
      Consumer<Set<UniqueAddress>> onLost,
      LongSupplier nanoTime) {
    this.self = self;
    this.stableNanos = stable.toNanos();
    this.onLost = onLost;
    this.timeoutNanos = timeout.toNanos();
    this.hasEnded = hasEnded;
    this.isStarting = isStarting;
    this.nanoTime = nanoTime;
  }

  @Override
  public void unreachable(UniqueAddress member) {
    if (unreachableSince.putIfAbsent(member, nanoTime.getAsLong()) == null) {
      reportsChanged();
    }
  }

  @Override
  public void reportsChanged() {
    changedAt = nanoTime.getAsLong();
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
    boolean isOver =
        isUrgent(toDown, members)
            || toDown.stream().allMatch(member -> hasEnded.test(member.address()))
            || toDown.stream().anyMatch(this::hasTimedOut);
    if (!isOver && !toDown.contains(self) && nanoTime.getAsLong() - changedAt >= stableNanos) {
      onLost.accept(toDown);
    }
    return isOver;
  }

  private boolean isUrgent(Set<UniqueAddress> toDown, Collection<Member> members) {
    boolean isAnyJoining = members.stream().anyMatch(WatchRule::isJoining);
    boolean isAnyDeparting = members.stream().anyMatch(DowningDelay::isDeparting);
    if (isStarting.getAsBoolean()) {
      return (isAnyJoining || isAnyDeparting || toDown.contains(self)) && isMoreThanBusy();
    }
    return isAnyDeparting || (isAnyJoining ? isMoreThanBusy() : toDown.contains(self));
  }

  @Override
  public boolean hasAnyTimedOut() {
    return unreachableSince.keySet().stream().anyMatch(this::hasTimedOut);
  }

  private boolean isMoreThanBusy() {
    long now = nanoTime.getAsLong();
    long busyNanos = isStarting.getAsBoolean() ? STARTING_NANOS : BUSY_NANOS;
    return unreachableSince.values().stream()
        .anyMatch(since -> now - since >= Math.min(busyNanos, timeoutNanos));
  }

  @Override
  public boolean haveAllJustEnded() {
    return unreachableSince.keySet().stream()
        .allMatch(member -> hasEnded.test(member.address()) && !hasTimedOut(member));
  }

  private static boolean isDeparting(Member member) {
    return !member.status().equals(MemberStatus.up()) && !WatchRule.isJoining(member);
  }

  private boolean hasTimedOut(UniqueAddress member) {
    Long since = unreachableSince.get(member);
    return since != null && nanoTime.getAsLong() - since >= timeoutNanos;
  }
}
