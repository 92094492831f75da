package dev.ritsem.broker.coordinator.group.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.type.CommitterIdentity;
import dev.ritsem.broker.coordinator.group.type.PartitionCommitValidator;
import dev.ritsem.broker.replication.role.VerificationGuard;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Which commits a group of the consumer protocol accepts (KIP-848). */
class ConsumerGroupCommitTest {
  private final ConsumerGroupDriver group = new ConsumerGroupDriver();

  /** Validating a commit changes nothing in this protocol. */
  private static final StateMachineOutput<GroupEvent> NO_OUTCOME =
      new StateMachineOutput<>() {
        @Override
        public void requireMemory(long bytes) {
          throw new AssertionError();
        }

        @Override
        public boolean hasMemory(long bytes) {
          throw new AssertionError();
        }

        @Override
        public boolean fitsBatch(int records, long bytes) {
          throw new AssertionError();
        }

        @Override
        public void append(GroupEvent event) {
          throw new AssertionError();
        }

        @Override
        public void appendTransactional(
            long producerId,
            short producerEpoch,
            @Nullable VerificationGuard guard,
            GroupEvent event) {
          throw new AssertionError();
        }

        @Override
        public <R> void answer(ResponseCallback<R> reply, R response) {
          throw new AssertionError();
        }

        @Override
        public <R> void answer(
            ResponseCallback<R> reply, R response, Function<ErrorCode, R> ifFailed) {
          throw new AssertionError();
        }

        @Override
        public <R> void answerNow(ResponseCallback<R> reply, R response) {
          throw new AssertionError();
        }

        @Override
        public void schedule(String timer, long delayMs) {
          throw new AssertionError();
        }

        @Override
        public boolean isScheduled(String timer) {
          return false;
        }

        @Override
        public void cancel(String timer) {
          throw new AssertionError();
        }
      };

  @Test
  void commitsAreFencedByEpochExceptForPartitionsOwnedSince() {
    TopicId topic = group.topic("one", 2);
    commitRefused("", -1, 9, null);
    group.join("a", "one");
    group.join("b", "one");
    group.beat("a", 2, null);
    group.beat("a", 2, Map.of(topic, List.of(0)));
    group.beat("b", 3, null);

    commitRefused("a", 3, 9, null);
    commitRefused("a", 4, 9, ErrorCode.STALE_MEMBER_EPOCH);
    commitRefused("x", 2, 9, ErrorCode.UNKNOWN_MEMBER_ID);
    commitRefused("", -1, 9, ErrorCode.UNKNOWN_MEMBER_ID);
    commitRefused("a", 3, 8, ErrorCode.UNSUPPORTED_VERSION);
    PartitionCommitValidator older = commit("a", 2, 9);
    assertThatCode(() -> older.check("one", TopicId.ZERO, 0)).doesNotThrowAnyException();
    wire(() -> older.check("one", TopicId.ZERO, 1), ErrorCode.STALE_MEMBER_EPOCH);
    PartitionCommitValidator newer = commit("b", 2, 9);
    wire(() -> newer.check("one", topic, 1), ErrorCode.STALE_MEMBER_EPOCH);

    assertThatCode(() -> group.group().checkFetch(null, -1)).doesNotThrowAnyException();
    assertThatCode(() -> group.group().checkFetch("a", 3)).doesNotThrowAnyException();
    wire(() -> group.group().checkFetch("", -1), ErrorCode.UNKNOWN_MEMBER_ID);
    wire(() -> group.group().checkFetch("a", 2), ErrorCode.STALE_MEMBER_EPOCH);
    wire(() -> group.group().checkFetch("x", 2), ErrorCode.UNKNOWN_MEMBER_ID);
    wire(() -> group.group().checkDeleteGroup(), ErrorCode.NON_EMPTY_GROUP);
  }

  @Test
  @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void theCheckOfAnOlderEpochDoesNotCopyTheAssignmentForEachPartition() {
    TopicId topic = group.topic("wide", 40_000);
    group.join("a", "wide");
    group.topic("other", 1);
    group.log.advanceMs(1_000); // the pause of a large group
    group.tell(
        ConsumerGroupDriver.Heartbeat.of("a", 2).subscribing(List.of("wide", "other"), null));
    group.join("b", "wide");
    group.beat("a", 3, null);

    PartitionCommitValidator older = commit("a", 2, 9);

    assertThatCode(() -> IntStream.range(0, 40_000).forEach(i -> older.check("wide", topic, i)))
        .doesNotThrowAnyException();
  }

  private PartitionCommitValidator commit(String member, int epoch, int version) {
    return group
        .group()
        .checkCommit(
            new CommitterIdentity(member, null, epoch, false, version),
            group.log.nowMs(),
            NO_OUTCOME);
  }

  private void commitRefused(String member, int epoch, int version, @Nullable ErrorCode error) {
    if (error == null) {
      assertThat(commit(member, epoch, version)).isSameAs(PartitionCommitValidator.OPEN);
    } else {
      wire(() -> commit(member, epoch, version), error);
    }
  }

  private static void wire(ThrowingCallable call, ErrorCode error) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            WireException.class, refused -> assertThat(refused.error()).isEqualTo(error));
  }
}
