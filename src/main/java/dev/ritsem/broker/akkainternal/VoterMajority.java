package dev.ritsem.broker.akkainternal;

import akka.actor.Address;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.Reachability;
import akka.cluster.UniqueAddress;
import akka.cluster.sbr.DowningStrategy;
import akka.cluster.sbr.KeepMajority;
import dev.ritsem.base.BrokerId;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import scala.Option;
import scala.collection.immutable.Set;
import scala.collection.immutable.Set$;
import scala.collection.immutable.SortedSet;
import scala.jdk.javaapi.CollectionConverters;

/**
 * The downing strategy of the cluster: Akka's {@link KeepMajority} by voters, but without downing
 * members that only lost the connection to each other while other members reach both. Akka would
 * down all of them, which with two of three voters is an outage. That is not needed here: followers
 * that do not reach their leader leave the ISR, and a broker that does not reach the controller is
 * fenced.
 *
 * <p>If another member is unreachable for all, all reported members are downed with it, because
 * membership must change and the controller may have to move.
 *
 * <p>A member that is starved of processor time, for example while it joins, reports all others as
 * unreachable, and Akka would down the whole cluster. So Akka's decision ignores the reports of a
 * member that does not reach a majority of the voters, or is down already, or has no vote. It also
 * ignores the reports of a member that has fallen silent since. A member without a majority downs
 * only itself and those that report the same.
 *
 * <p>If the processes of all missing members have ended, there is no other side. The survivors
 * remain even without a majority, so that the others need only join them.
 *
 * <p>This class decides which members are downed, and {@link Delay} decides when.
 */
public final class VoterMajority extends DowningStrategy {
  /** Decides when unreachable members are downed. */
  public interface Delay {
    /** A member has become unreachable. */
    void unreachable(UniqueAddress member);

    /** A member is reachable again, or was removed. */
    void forget(UniqueAddress member);

    /** A member's report about another one has changed. */
    void reportsChanged();

    /** Whether these members are to be downed now. */
    boolean isOver(java.util.Set<UniqueAddress> toDown, Collection<Member> members);

    /** Whether a member has been unreachable for as long as any may be. */
    boolean hasAnyTimedOut();

    /** Whether the processes of all unreachable members have ended, and may return soon. */
    boolean haveAllJustEnded();
  }

  /**
   * The meaning of the members' roles.
   *
   * @param voter the role of members that can vote
   * @param nodeId finds the id among the roles of a member
   */
  public record Roles(String voter, Function<java.util.Set<String>, Optional<BrokerId>> nodeId) {
    /**
     * Recognizes the members that vote. Roles never change, so a spare controller has the same.
     *
     * @param ids of the voters; while it is empty, all members with the role count
     */
    public Predicate<Member> votersAmong(java.util.Set<BrokerId> ids) {
      return member ->
          member.hasRole(voter)
              && (ids.isEmpty()
                  || nodeId.apply(member.getRoles()).filter(ids::contains).isPresent());
    }
  }

  private final UniqueAddress self;
  private final Roles roles;
  private final Supplier<java.util.Set<BrokerId>> currentVoters;
  private final Delay delay;

  /** Its members have the role of a voter only if they are among {@link #voters}. */
  private final KeepMajority majority;

  private java.util.Set<BrokerId> voters = java.util.Set.of();

  /**
   * @param currentVoters empty while they are unknown
   */
  public VoterMajority(
      String selfDataCenter,
      UniqueAddress self,
      Roles roles,
      Supplier<java.util.Set<BrokerId>> currentVoters,
      Delay delay) {
    super(selfDataCenter, self);
    this.self = self;
    this.roles = roles;
    this.currentVoters = currentVoters;
    this.delay = delay;
    this.majority = new KeepMajority(selfDataCenter, Option.apply(roles.voter()), self);
  }

  @Override
  public Option<String> role() {
    return majority.role();
  }

  /**
   * The unreachable members, unless no member is to be downed now. The resolver carries out and
   * logs its decision as long as there are any.
   */
  @Override
  public Set<UniqueAddress> unreachable() {
    followVoters();
    Set<UniqueAddress> unreachable = majority.unreachable();
    return !unreachable.isEmpty() && isDowningDue() ? unreachable : Set$.MODULE$.empty();
  }

  private boolean isDowningDue() {
    if (isSurvivor()) {
      // A firewall can make running nodes look ended, so they stay until they block a change.
      return allMembersInDC().exists(member -> !member.status().equals(MemberStatus.up()));
    }
    try {
      Decision decision = decide();
      Set<UniqueAddress> toDown = nodesToDown(decision);
      if (decision.isIndirectlyConnected() && reachesMajority(self)) {
        // Members that only lost each other are no reason to hurry.
        toDown = toDown.intersect(majority.unreachableButNotIndirectlyConnected()).toSet();
      }
      return !toDown.isEmpty()
          && delay.isOver(
              CollectionConverters.asJava(toDown), CollectionConverters.asJava(allMembersInDC()));
    } catch (IllegalStateException contradiction) {
      return delay.hasAnyTimedOut(); // the resolver downs all members then
    }
  }

  @Override
  public Decision decide() {
    followVoters();
    return isSurvivor() ? DownUnreachable$.MODULE$ : majority.decide();
  }

  private boolean isSurvivor() {
    // A report about this member shows that another side is alive.
    return delay.haveAllJustEnded() && !reachesMajority(self) && reachability().isReachable(self);
  }

  @Override
  public Set<UniqueAddress> nodesToDown(Decision decision) {
    if (decision.equals(DownIndirectlyConnected$.MODULE$)) {
      if (!reachesMajority(self)) {
        return CollectionConverters.asScala(java.util.Set.of(self)).toSet();
      }
      // Without those that are down already.
      Set<UniqueAddress> gone =
          only(
              majority.nodesToDown(DownUnreachable$.MODULE$),
              majority.unreachableButNotIndirectlyConnected()::contains);
      // Akka would also down the members that made the reports.
      return gone.isEmpty()
          ? gone
          : only(majority.nodesToDown(decision), one -> !majority.reachability().isReachable(one))
              .union(gone)
              .toSet();
    }
    Set<UniqueAddress> toDown = majority.nodesToDown(decision);
    // A member that this one does not monitor seems reachable, but may be on the other side.
    return decision.equals(DownReachable$.MODULE$)
        ? only(toDown, one -> one.equals(self) || !reachesMajority(one))
        : toDown;
  }

  private static Set<UniqueAddress> only(
      Set<UniqueAddress> members, Predicate<UniqueAddress> test) {
    return CollectionConverters.asScala(
            CollectionConverters.asJava(members).stream().filter(test).toList())
        .toSet();
  }

  /**
   * Whether a member reaches a majority of the voters. If not, it is isolated or was paused, and
   * must restart.
   */
  private boolean reachesMajority(UniqueAddress member) {
    Set<UniqueAddress> missed = reachability().allUnreachableFrom(member);
    SortedSet<Member> voting = majority.membersWithRole();
    int reached = voting.count(voter -> !missed.contains(voter.uniqueAddress()));
    return 2 * reached > voting.size();
  }

  private void followVoters() {
    java.util.Set<BrokerId> current = currentVoters.get();
    if (!current.equals(voters)) {
      voters = current;
      CollectionConverters.asJava(allMembersInDC())
          .forEach(member -> majority.add(counted(member)));
      updateMajority();
    }
  }

  /**
   * A member for Akka's strategy, with the role only if it votes. A leaving member counts as up:
   * Akka would down all members if the majority depended on it.
   */
  private Member counted(Member member) {
    boolean votes = roles.votersAmong(voters).test(member);
    return new Member(
        member.uniqueAddress(),
        member.upNumber(),
        member.status().equals(MemberStatus.leaving()) ? MemberStatus.up() : member.status(),
        votes ? member.roles() : member.roles().excl(roles.voter()),
        member.appVersion());
  }

  /**
   * Tells Akka's strategy which members are unreachable: those for which a report counts. It takes
   * the others for reachable.
   */
  private void updateMajority() {
    Reachability all = reachability();
    Reachability believed = all.filterRecords(this::counts);
    majority.setReachability(believed);
    for (Member member : CollectionConverters.asJava(allMembersInDC())) {
      UniqueAddress address = member.uniqueAddress();
      // The resolver never reports that its own member is reachable again.
      if (!address.equals(self) && !all.isReachable(address)) {
        if (believed.isReachable(address)) {
          majority.addReachable(counted(member));
        } else {
          majority.addUnreachable(counted(member));
        }
      }
    }
  }

  private boolean counts(Reachability.Record report) {
    UniqueAddress observer = report.observer();
    if (observer.equals(self)) {
      return true;
    }
    return !isSilent(observer) && isActiveVoter(observer) && reachesMajority(observer);
  }

  /**
   * Whether a member is unreachable for the cluster, and not only for one of its peers. It cannot
   * withdraw its reports then, and would pass for indirectly connected as long as it has any.
   */
  private boolean isSilent(UniqueAddress member) {
    SortedSet<Member> voting = majority.membersWithRole();
    int missing = voting.count(voter -> !reachability().isReachable(voter.uniqueAddress(), member));
    return 2 * missing > voting.size();
  }

  private boolean isActiveVoter(UniqueAddress address) {
    return majority
        .allMembersInDC()
        .exists(member ->
            member.uniqueAddress().equals(address)
                && member.hasRole(roles.voter())
                && !member.status().equals(MemberStatus.down()));
  }

  // Both strategies need the same members.

  @Override
  public void add(Member member) {
    super.add(member);
    majority.add(counted(member));
  }

  @Override
  public void remove(Member member) {
    super.remove(member);
    majority.remove(member);
    delay.forget(member.uniqueAddress());
  }

  @Override
  public void addUnreachable(Member member) {
    super.addUnreachable(member);
    delay.unreachable(member.uniqueAddress());
    majority.addUnreachable(counted(member));
    updateMajority();
  }

  @Override
  public void addReachable(Member member) {
    super.addReachable(member);
    delay.forget(member.uniqueAddress());
    majority.addReachable(counted(member));
  }

  @Override
  public void setReachability(Reachability reachability) {
    if (!reachability.records().equals(reachability().records())) {
      delay.reportsChanged();
    }
    super.setReachability(reachability);
    updateMajority();
  }

  @Override
  public void setSeenBy(Set<Address> seenBy) {
    super.setSeenBy(seenBy);
    majority.setSeenBy(seenBy);
  }
}
