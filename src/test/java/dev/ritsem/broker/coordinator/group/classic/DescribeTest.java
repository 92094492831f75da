package dev.ritsem.broker.coordinator.group.classic;

import static dev.ritsem.broker.coordinator.group.classic.GroupUnderTest.join;
import static dev.ritsem.broker.coordinator.group.classic.GroupUnderTest.protocol;
import static dev.ritsem.broker.coordinator.group.classic.GroupUnderTest.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.group.classic.ClassicGroupDescription.Member;
import dev.ritsem.broker.coordinator.group.type.GroupListing;
import java.util.List;
import org.junit.jupiter.api.Test;

class DescribeTest {
  private final GroupUnderTest group = new GroupUnderTest();

  @Test
  void aMissingGroupIsNotFound() {
    Answer<ClassicGroupDescription> answer = new Answer<>();
    group.driver.tell(new DescribeClassicGroup("g", answer));

    assertThat(answer.refusal()).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
    assertThat(answer.message()).isEqualTo("Group g not found.");
  }

  @Test
  void aStableGroupHasTheSubscriptionsOfItsMembers() {
    List<String> members = group.stable(join().with(protocol("range", "s")).instance("i"));

    ClassicGroupDescription description = group.describe();

    assertThat(description.state()).isEqualTo("Stable");
    assertThat(description.protocolType()).isEqualTo("consumer");
    assertThat(description.protocolName()).isEqualTo("range");
    Member member = description.members().get(0);
    assertThat(member.memberId()).isEqualTo(members.get(0));
    assertThat(member.instanceId()).isEqualTo("i");
    assertThat(member.clientId()).isEqualTo("client");
    assertThat(member.clientHost()).isEqualTo("/127.0.0.1");
    assertThat(text(member.metadata())).isEqualTo("s");
    assertThat(text(member.assignment())).isEqualTo(members.get(0));
  }

  @Test
  void aRebalancingGroupHasItsMembers() {
    group.stable(join().with(protocol("range", "s")), join());
    group.tell(join());

    ClassicGroupDescription description = group.describe();

    assertThat(description.state()).isEqualTo("PreparingRebalance");
    assertThat(description.protocolName()).isEmpty();
    assertThat(description.members()).hasSize(3);
    assertThat(description.members().get(0).metadata().length()).isZero();
    assertThat(description.members().get(0).assignment().length()).isZero();
  }

  @Test
  void groupsAreListedWithTypeAndState() {
    group.stable(join().type("connect"));

    assertThat(group.group().listing())
        .isEqualTo(new GroupListing("g", "connect", "Stable", ClassicGroup.TYPE));
  }

  @Test
  void anUncommittedAssignmentIsNotReturned() {
    var joined = group.tell(join());
    group.advanceMs(1_000);
    group.driver.holdAppends();
    group.sync(joined.response().memberId(), 1, java.util.Map.of());
    Answer<ClassicGroupDescription> answer = new Answer<>();
    group.driver.tell(new DescribeClassicGroup("g", answer));

    assertThat(answer.isOpen()).isTrue();
    group.driver.commitNext();
    assertThat(answer.response().state()).isEqualTo("Stable");
  }
}
