package dev.ritsem.simulation.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.coordinator.group.classic.SyncGroupResult;
import dev.ritsem.broker.coordinator.group.consumer.ConsumerHeartbeatResult;
import dev.ritsem.simulation.group.GroupInvariant.Violation;
import dev.ritsem.testing.QuietLogs;
import dev.ritsem.testing.Seeds;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Each invariant notices when its rule is broken. */
@ExtendWith(QuietLogs.class)
class GroupMutationTest {
  private static final int SEEDS_MAX = 100;

  @Test
  void aPartitionIsAssignedToAllMembers() {
    assertCaught(PartitionForEverybody::new, OneOwnerPerGeneration.class);
  }

  @Test
  void aCommitThatAFailoverLoses() {
    assertCaught(ForgetfulFailover::new, CommittedOffsetsNeverGoBack.class);
  }

  @Test
  void aReplacedLeaderCanStillAppend() {
    assertThat(
            firstFailure(() ->
                new GroupMutation() {
                  @Override
                  boolean takesOldLeaders() {
                    return true;
                  }
                }))
        .isInstanceOf(Violation.class);
  }

  @Test
  void aRequestThatIsAnsweredTwice() {
    assertCaught(() -> new AnswersOften(2), EachRequestIsAnsweredOnce.class);
  }

  @Test
  void aRequestThatIsNeverAnswered() {
    assertCaught(() -> new AnswersOften(0), EachRequestIsAnsweredOnce.class);
  }

  @Test
  void deadMembersAreNeverRemoved() {
    assertThat(
            firstFailure(() ->
                new GroupMutation() {
                  @Override
                  boolean hasTimers() {
                    return false;
                  }
                }))
        .hasMessageContaining("does not settle");
  }

  private static void assertCaught(
      Supplier<GroupMutation> mutation, Class<? extends GroupInvariant> by) {
    firstFailure(
        mutation, failure -> failure instanceof Violation caught && caught.invariant().equals(by));
  }

  private static Throwable firstFailure(Supplier<GroupMutation> mutation) {
    return firstFailure(mutation, failure -> true);
  }

  private static Throwable firstFailure(
      Supplier<GroupMutation> mutation, Predicate<Throwable> expected) {
    return Seeds.firstFailure(
        SEEDS_MAX, expected, seed -> new GroupSimulation(seed, mutation.get()).run());
  }

  /** Everybody gets partition 0. */
  private static final class PartitionForEverybody extends GroupMutation {
    @Override
    @SuppressWarnings("unchecked") // an answer of the same type
    <R> R response(R response) {
      if (response instanceof SyncGroupResult told && told.assignment().length() > 0) {
        return (R)
            new SyncGroupResult(
                told.error(),
                told.protocolType(),
                told.protocolName(),
                ClassicSubscription.assignment(List.of(0)));
      }
      if (response instanceof ConsumerHeartbeatResult told && told.assignment() != null) {
        return (R)
            new ConsumerHeartbeatResult(
                told.memberId(),
                told.memberEpoch(),
                told.heartbeatIntervalMs(),
                Map.of(GroupEnvironment.TOPIC_ID, new TreeSet<>(List.of(0))));
      }
      return response;
    }
  }

  private static final class ForgetfulFailover extends GroupMutation {
    @Override
    int keptOf(int committed) {
      return committed / 2;
    }
  }

  /** Commits have another number of answers than one. */
  private static final class AnswersOften extends GroupMutation {
    private final int answers;

    AnswersOften(int answers) {
      this.answers = answers;
    }

    @Override
    int answersOf(String what) {
      return what.contains("commits") ? answers : 1;
    }
  }
}
