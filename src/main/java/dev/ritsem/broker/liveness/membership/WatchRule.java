package dev.ritsem.broker.liveness.membership;

import akka.cluster.Member;
import akka.cluster.MemberStatus;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Which members a node monitors. The voters monitor all others, and the others only the voters, so
 * the broker heartbeats that flow anyway cover every pair. In Akka's ring each node would exchange
 * heartbeats with nine more, and report on them, although only the reports of voters count.
 *
 * <p>Any report stops all membership changes, and a starting node is often slow. So a joining
 * member is not monitored, which Akka does not need to promote it.
 */
final class WatchRule {
  /** For so long, a node's silence may be due to its start, perhaps together with all others. */
  static final Duration STARTING = Duration.ofSeconds(30);

  private static final Set<MemberStatus> JOINING =
      Set.of(MemberStatus.joining(), MemberStatus.weaklyUp());

  private WatchRule() {}

  static boolean isJoining(Member member) {
    return JOINING.contains(member.status());
  }

  static boolean isDown(Member member) {
    return member.status().equals(MemberStatus.down());
  }

  /**
   * The members that a node monitors. One that reaches no voter monitors all, because it must be
   * the leader of the members that it reaches to down them.
   *
   * @param isReached whether the node takes a member for reachable
   */
  static List<Member> watchedBy(
      Member self, List<Member> members, Predicate<Member> isVoter, Predicate<Member> isReached) {
    List<Member> others = others(self, members);
    List<Member> voters = others.stream().filter(isVoter).toList();
    return isVoter.test(self) || voters.stream().noneMatch(isReached) ? others : voters;
  }

  /**
   * The same for a starting node. No broker heartbeats flow yet, and all nodes may be starting at
   * once, so only the voters monitor each other. A downed member is removed only when it is found
   * unreachable.
   */
  static List<Member> watchedAtStartBy(
      Member self, List<Member> members, Predicate<Member> isVoter) {
    return others(self, members).stream()
        .filter(member -> isDown(member) || (isVoter.test(self) && isVoter.test(member)))
        .toList();
  }

  private static List<Member> others(Member self, List<Member> members) {
    return members.stream().filter(member -> !member.equals(self) && !isJoining(member)).toList();
  }
}
