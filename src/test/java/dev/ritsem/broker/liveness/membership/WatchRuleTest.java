package dev.ritsem.broker.liveness.membership;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.Address;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.UniqueAddress;
import akka.util.Version;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import scala.jdk.javaapi.CollectionConverters;

class WatchRuleTest {
  private final Member voter = member(1, MemberStatus.up());
  private final Member secondVoter = member(2, MemberStatus.leaving());
  private final Member joiningVoter = member(3, MemberStatus.joining());
  private final Member broker = member(4, MemberStatus.up());
  private final Member downedBroker = member(5, MemberStatus.down());
  private final Member joiningBroker = member(6, MemberStatus.weaklyUp());
  private final List<Member> all =
      List.of(voter, secondVoter, joiningVoter, broker, downedBroker, joiningBroker);
  private final Set<Member> voters = Set.of(voter, secondVoter, joiningVoter);

  @Test
  void aVoterMonitorsAllThatHaveJoined() {
    assertThat(watchedBy(voter)).containsExactly(secondVoter, broker, downedBroker);
  }

  @Test
  void aBrokerMonitorsOnlyTheVotersWhileItReachesOne() {
    assertThat(watchedBy(broker)).containsExactly(voter, secondVoter);
    assertThat(watchedBy(broker, voter)).containsExactly(voter, secondVoter);
  }

  @Test
  void aBrokerThatReachesNoVoterMonitorsAll() {
    assertThat(watchedBy(broker, voter, secondVoter))
        .containsExactly(voter, secondVoter, downedBroker);
  }

  @Test
  void atTheStartOnlyVotersAndDownedMembersAreMonitored() {
    assertThat(WatchRule.watchedAtStartBy(voter, all, voters::contains))
        .containsExactly(secondVoter, downedBroker);
    assertThat(WatchRule.watchedAtStartBy(broker, all, voters::contains))
        .containsExactly(downedBroker);
  }

  private List<Member> watchedBy(Member self, Member... missed) {
    return WatchRule.watchedBy(
        self, all, voters::contains, member -> !List.of(missed).contains(member));
  }

  private static Member member(int number, MemberStatus status) {
    return new Member(
        new UniqueAddress(new Address("akka", "ritsem", "127.0.0.1", number), (long) number),
        number,
        status,
        CollectionConverters.asScala(Set.of("dc-default")).toSet(),
        Version.Zero());
  }
}
