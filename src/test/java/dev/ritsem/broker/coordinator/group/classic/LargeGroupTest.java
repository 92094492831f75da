package dev.ritsem.broker.coordinator.group.classic;

import static dev.ritsem.broker.coordinator.group.classic.GroupUnderTest.join;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.testing.CapturedLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class LargeGroupTest {
  /** More than groups usually have: what one message holds is the limit in practice. */
  private static final int MEMBERS = 2_000;

  private final GroupUnderTest group = new GroupUnderTest();

  @Test
  @Timeout(value = 120, unit = TimeUnit.SECONDS)
  void thousandsOfMembersFormAGroupAndRebalance() {
    List<Answer<JoinGroupResult>> joins = new ArrayList<>();
    for (int i = 0; i < MEMBERS; i++) {
      joins.add(group.tell(join().with("range", "sticky").sessionMs(60_000)));
    }
    group.advanceMs(GroupUnderTest.QUIET_MS);
    Map<String, Answer<SyncGroupResult>> syncs = group.syncAll(joins);
    List<String> members = joins.stream().map(joined -> joined.response().memberId()).toList();
    assertThat(syncs.values()).allMatch(sync -> sync.response().error() == ErrorCode.NONE);

    group.advanceMs(RebalanceNotice.HANDLING_MS);
    List<Answer<ErrorCode>> beats =
        members.stream().map(id -> group.patientHeartbeat(id, null, 1)).toList();
    group.leave(members.get(MEMBERS - 1));
    assertThat(beats.subList(0, MEMBERS - 1))
        .allMatch(beat -> beat.response() == ErrorCode.REBALANCE_IN_PROGRESS);

    List<Answer<JoinGroupResult>> again =
        members.subList(0, MEMBERS - 1).stream()
            .map(id -> group.tell(join().as(id).with("range", "sticky").sessionMs(60_000)))
            .toList();
    group.syncAll(again);
    assertThat(again).allMatch(joined -> joined.response().generation() == 2);
    assertThat(group.describe().members()).hasSize(MEMBERS - 1);
  }

  @Test
  void membersThatLeaveTogetherShareALineOfTheLog() {
    List<String> members = group.stableOf(50);

    try (CapturedLog log = new CapturedLog(Rebalances.class.getPackageName())) {
      group.leave(
          members.stream()
              .map(id -> new LeaveGroup.Leaver(id, null, "r".repeat(30_000)))
              .toArray(LeaveGroup.Leaver[]::new));

      assertThat(log.lines()).hasSizeLessThan(5).anyMatch(line -> line.contains("and 40 more"));
      assertThat(String.join("", log.lines())).hasSizeLessThan(10_000);
    }
  }

  @Test
  void membersThatAreLateTogetherShareALineOfTheLog() {
    for (int i = 0; i < 50; i++) {
      group.tell(join().sessionMs(1_000_000));
    }
    group.advanceMs(GroupUnderTest.QUIET_MS);

    try (CapturedLog log = new CapturedLog(Rebalances.class.getPackageName())) {
      group.advanceMs(900_000);

      assertThat(log.lines()).hasSizeLessThan(5).anyMatch(line -> line.contains("and 40 more"));
    }
  }
}
