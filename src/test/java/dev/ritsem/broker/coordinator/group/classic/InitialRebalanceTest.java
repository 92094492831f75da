package dev.ritsem.broker.coordinator.group.classic;

import static dev.ritsem.broker.coordinator.group.classic.GroupUnderTest.join;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.group.record.ClassicGroupEvent.ClassicGroupMetadata;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class InitialRebalanceTest {
  private final GroupUnderTest group = new GroupUnderTest();

  @Test
  void aGroupIsFormedAfterAThirdOfTheDelayWithoutAJoin() {
    var first = group.tell(join());
    group.advanceMs(999);
    assertThat(first.isOpen()).isTrue();
    var second = group.tell(join());
    group.advanceMs(999);
    assertThat(first.isOpen()).isTrue();
    group.advanceMs(1);

    assertThat(first.response().members()).hasSize(2);
    assertThat(second.response().generation()).isEqualTo(1);
  }

  @Test
  void tenMembersThatStartOneAfterTheOtherFormOneGeneration() {
    List<Answer<JoinGroupResult>> joins = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      String id = group.tell(join().needingId()).response().memberId();
      group.advanceMs(20);
      joins.add(group.tell(join().as(id)));
      group.advanceMs(200);
    }
    group.advanceMs(800);

    assertThat(joins).allMatch(join -> join.response().generation() == 1);
    assertThat(joins.get(0).response().members()).hasSize(10);
  }

  @Test
  void aMemberWithANewIdCountsAsAJoin() {
    var first = group.tell(join());
    group.advanceMs(900);
    String id = group.tell(join().needingId()).response().memberId();
    group.advanceMs(900);
    assertThat(first.isOpen()).isTrue();
    var second = group.tell(join().as(id));
    group.advanceMs(1_000);

    assertThat(first.response().members()).hasSize(2);
    assertThat(second.isOpen()).isFalse();
  }

  @Test
  void theDelayIsAtMostTheRebalanceTimeout() {
    var first = group.tell(join().rebalanceMs(5_000));
    for (int i = 0; i < 9; i++) {
      group.advanceMs(500);
      group.tell(join().rebalanceMs(5_000));
      assertThat(first.isOpen()).isTrue();
    }
    group.advanceMs(500);

    assertThat(first.response().members()).hasSize(10);
  }

  @Test
  void withoutADelayTheFirstMemberFormsAGroupImmediately() {
    GroupUnderTest hasty =
        new GroupUnderTest(new ClassicGroupSettings(0, 6_000, 60_000, Integer.MAX_VALUE));

    assertThat(hasty.tell(join()).response().members()).hasSize(1);
  }

  @Test
  void aGroupWhoseOnlyMemberLeftMeanwhileIsEmpty() {
    String id = group.tell(join().needingId()).response().memberId();
    var waiting = group.tell(join().as(id));
    group.leave(id);
    assertThat(waiting.response().error()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    group.advanceMs(1_000);

    assertThat(group.state()).isEqualTo("Empty");
    assertThat(group.driver.events())
        .hasSize(2)
        .last()
        .isInstanceOfSatisfying(
            ClassicGroupMetadata.class, logged -> assertThat(logged.members()).isEmpty());
  }
}
