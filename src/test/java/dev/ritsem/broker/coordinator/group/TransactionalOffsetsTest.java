package dev.ritsem.broker.coordinator.group;

import static dev.ritsem.broker.coordinator.group.GroupDriver.at;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.group.offset.FetchOffsets.PartitionOffset;
import dev.ritsem.broker.coordinator.group.type.CommitterIdentity;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Offsets that are committed in a transaction (KIP-98, KIP-447). */
class TransactionalOffsetsTest {
  private final GroupDriver group = new GroupDriver();

  @Test
  void offsetsTakeEffectWithTheCommitOfTheirTransaction() {
    group.commit("t", 0, 1);
    assertThat(group.commitInTransaction(7, at("t", 0, 5), at("t", 1, 6)).response())
        .containsExactly(ErrorCode.NONE, ErrorCode.NONE);

    assertThat(group.offsets().toString()).isEqualTo("{t-0=1}");
    group.driver.reload();
    assertThat(group.offsets().toString()).isEqualTo("{t-0=1}");

    group.driver.endTransaction(7, true);
    assertThat(group.offsets().toString()).isEqualTo("{t-0=5, t-1=6}");
    group.driver.reload();
    assertThat(group.offsets().toString()).isEqualTo("{t-0=5, t-1=6}");
  }

  @Test
  void offsetsOfAnAbortedTransactionNeverWere() {
    group.commitInTransaction(7, at("t", 0, 5));
    group.commitInTransaction(8, at("t", 0, 9));

    group.driver.endTransaction(7, false);
    assertThat(group.offsets()).isEmpty();
    assertThat(group.driver.machine().isEmpty()).isFalse();

    group.driver.endTransaction(8, false);
    assertThat(group.driver.machine().isEmpty()).isTrue();
  }

  @Test
  void aRequestForStableOffsetsIsRetriedDuringATransaction() {
    group.commit(at("t", 0, 1), at("t", 1, 2));
    group.commitInTransaction(7, at("t", 0, 5));

    assertThat(group.fetch("t", 0, true))
        .isEqualTo(new PartitionOffset(0, -1, -1, "", ErrorCode.UNSTABLE_OFFSET_COMMIT));
    assertThat(group.fetch("t", 1, true).offset()).isEqualTo(2);
    assertThat(group.fetch("t", 0, false).offset()).isEqualTo(1);
    assertThat(group.fetch(null, true).response().get(0).partitions())
        .extracting(PartitionOffset::error)
        .containsExactly(ErrorCode.UNSTABLE_OFFSET_COMMIT, ErrorCode.NONE);

    group.driver.endTransaction(7, true);
    assertThat(group.fetch("t", 0, true).offset()).isEqualTo(5);
  }

  @Test
  void ofACommitAndATransactionTheOneThatWasWrittenLaterCounts() {
    group.commitInTransaction(7, at("t", 0, 5));
    group.commit("t", 0, 8);
    group.commitInTransaction(7, at("t", 1, 5));

    group.driver.endTransaction(7, true);
    assertThat(group.offsets().toString()).isEqualTo("{t-0=8, t-1=5}");
  }

  @Test
  void deletingAnOffsetRemovesItFromATransaction() {
    group.commitInTransaction(7, at("t", 0, 5), at("t", 1, 6));
    group.deleteOffsets(new TopicPartition("t", 0));

    group.driver.endTransaction(7, true);
    assertThat(group.offsets().toString()).isEqualTo("{t-1=6}");
  }

  @Test
  void anOutdatedMemberOfAnOldClientGetsIllegalGeneration() {
    group.consumer.members = true;
    group.consumer.refusal = new WireException(ErrorCode.STALE_MEMBER_EPOCH, "behind");

    assertThat(group.commitInTransaction(7, at("t", 0, 5)).refusal())
        .isEqualTo(ErrorCode.ILLEGAL_GENERATION);
    assertThat(group.commit("t", 0, 5).refusal()).isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
    CommitterIdentity knowing = new CommitterIdentity("m", null, 3, true, 6);
    assertThat(group.commit(knowing, -1, at("t", 0, 5)).refusal())
        .isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
  }

  @Test
  @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  @Tag("pre-merge")
  void aPartitionIsNotLookedUpInEveryOpenTransaction() {
    int count = 50_000;
    for (int i = 0; i < count; i++) {
      group.commitInTransaction(i, at("t", i, 1));
    }

    group.deleteOffsets(
        IntStream.range(0, count)
            .mapToObj(i -> new TopicPartition("t", i))
            .toArray(TopicPartition[]::new));

    assertThat(group.driver.machine().isEmpty()).isTrue();
  }
}
