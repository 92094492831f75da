package dev.ritsem.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.simulation.Mutations.AcknowledgedBeforeHighWatermark;
import dev.ritsem.simulation.Mutations.BatchesTakenForRepeated;
import dev.ritsem.simulation.Mutations.CoordinatorsUnreplicated;
import dev.ritsem.simulation.Mutations.DeletionIncomplete;
import dev.ritsem.simulation.Mutations.FlushSkipped;
import dev.ritsem.simulation.Mutations.LeaderEpochIgnored;
import dev.ritsem.simulation.Mutations.LeaseIgnored;
import dev.ritsem.simulation.Mutations.NonMemberCounted;
import dev.ritsem.simulation.Mutations.OlderWriterAppends;
import dev.ritsem.simulation.Mutations.ReadBeyondHighWatermark;
import dev.ritsem.simulation.Mutations.RetentionShortened;
import dev.ritsem.simulation.Mutations.TruncationSkipped;
import dev.ritsem.simulation.Mutations.UncleanElection;
import dev.ritsem.simulation.Mutations.VoterForgets;
import dev.ritsem.simulation.invariant.AcknowledgedRecordsStay;
import dev.ritsem.simulation.invariant.CommittedMetadataStays;
import dev.ritsem.simulation.invariant.CommittedOffsetsStay;
import dev.ritsem.simulation.invariant.ConsumersMissNothing;
import dev.ritsem.simulation.invariant.DeletedRecordsStayDeleted;
import dev.ritsem.simulation.invariant.InSyncReplicasAgree;
import dev.ritsem.simulation.invariant.Invariant;
import dev.ritsem.simulation.invariant.LogStartMovesForAReason;
import dev.ritsem.simulation.invariant.NobodyServesThePast;
import dev.ritsem.simulation.invariant.OneIntactCopyRemains;
import dev.ritsem.simulation.invariant.RefusedBatchesMayComeAgain;
import dev.ritsem.simulation.invariant.TransactionsEndAsAcknowledged;
import dev.ritsem.simulation.invariant.Violation;
import dev.ritsem.testing.QuietLogs;
import dev.ritsem.testing.Seeds;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The simulation can fail: each rule that is broken on purpose is noticed, and by the invariant
 * that is named here, watching alone.
 */
@ExtendWith(QuietLogs.class)
class ClusterMutationTest {
  private static final int SEEDS_MAX = 200;

  @Test
  @Tag("pre-merge")
  void aTruncationThatIsSkipped() {
    assertCaught(4, TruncationSkipped::new, InSyncReplicasAgree::new);
  }

  @Test
  @Tag("pre-merge")
  void aReplicaThatIsCountedWithoutBeingInSync() {
    assertCaught(1, NonMemberCounted::new, InSyncReplicasAgree::new);
    assertCaught(1, NonMemberCounted::new, AcknowledgedRecordsStay::new);
  }

  @Test
  void anAcknowledgementBeforeTheHighWatermark() {
    assertCaught(1, AcknowledgedBeforeHighWatermark::new, AcknowledgedRecordsStay::new);
  }

  @Test
  @Tag("pre-merge")
  void aCoordinatorWhoseRecordsAreNotReplicated() {
    assertCaught(2, CoordinatorsUnreplicated::new, CommittedOffsetsStay::new);
    assertCaught(5, CoordinatorsUnreplicated::new, TransactionsEndAsAcknowledged::new);
  }

  @Test
  void aReadBeyondTheHighWatermark() {
    assertCaught(1, ReadBeyondHighWatermark::new, ConsumersMissNothing::new);
  }

  @Test
  void anElectionOfAReplicaThatIsNotInSync() {
    assertCaught(1, UncleanElection::new, InSyncReplicasAgree::new);
  }

  @Test
  void aReplicaTakesNewBatchesForRepeatedOnes() {
    assertCaught(7, BatchesTakenForRepeated::new, RefusedBatchesMayComeAgain::new);
  }

  @Test
  void aDeletionThatIsConfirmedAndIncomplete() {
    assertCaught(1, DeletionIncomplete::new, DeletedRecordsStayDeleted::new);
  }

  @Test
  void aRetentionThatDeletesTooMuch() {
    assertCaught(2, RetentionShortened::new, LogStartMovesForAReason::new);
  }

  @Test
  void anAcknowledgementBeforeTheFlush() {
    assertCaught(1, FlushSkipped::new, OneIntactCopyRemains::new);
  }

  @Test
  void aLeaderIgnoresItsLease() {
    assertCaught(1, LeaseIgnored::new, () -> new NobodyServesThePast(Simulation.SILENT_AFTER_MS));
  }

  @Test
  @Tag("pre-merge")
  void aLeaderThatIgnoresANewerLeaderEpoch() {
    assertCaught(
        8, LeaderEpochIgnored::new, () -> new NobodyServesThePast(Simulation.SILENT_AFTER_MS));
  }

  @Test
  void aVoterForgetsConfirmedEntries() {
    assertCaught(1, VoterForgets::new, CommittedMetadataStays::new);
  }

  @Test
  void aVoterAcceptsEntriesOfAnOlderWriter() {
    // The voter itself rejects the replacement of a committed entry, before an invariant detects
    // it.
    assertThat(
            firstFailure(
                2,
                OlderWriterAppends::new,
                CommittedMetadataStays::new,
                failure -> failure.getCause() instanceof IllegalStateException))
        .hasMessageContaining("would replace a committed one");
  }

  /** The known seed is tried first. */
  private static void assertCaught(
      int known, Supplier<ClusterMutation> mutation, Supplier<Invariant> alone) {
    assertThat(firstFailure(known, mutation, alone, Violation.class::isInstance))
        .extracting(caught -> ((Violation) caught).invariant())
        .isEqualTo(alone.get().getClass());
  }

  private static Throwable firstFailure(
      int known,
      Supplier<ClusterMutation> mutation,
      Supplier<Invariant> alone,
      Predicate<Throwable> expected) {
    return Seeds.firstFailure(
        known,
        SEEDS_MAX,
        expected,
        seed -> new Simulation(seed, mutation.get(), List.of(alone.get())).run());
  }
}
