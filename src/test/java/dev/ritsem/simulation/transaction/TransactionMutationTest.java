package dev.ritsem.simulation.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.TransactionEnd;
import dev.ritsem.broker.log.index.AbortedTransaction;
import dev.ritsem.simulation.transaction.TransactionInvariant.Violation;
import dev.ritsem.testing.QuietLogs;
import dev.ritsem.testing.Seeds;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Each invariant notices when its rule is broken. */
@ExtendWith(QuietLogs.class)
class TransactionMutationTest {
  private static final int SEEDS_MAX = 1_000;

  @Test
  void aPartitionGetsTheOppositeMarker() {
    assertThat(
            firstFailure(
                new TransactionMutation() {
                  @Override
                  TransactionEnd told(int partition, TransactionEnd end) {
                    return partition > 0 ? end : opposite(end);
                  }
                }))
        .isInstanceOf(Violation.class);
  }

  @Test
  void aGroupGetsTheOppositeMarker() {
    assertCaught(
        new TransactionMutation() {
          @Override
          TransactionEnd told(int partition, TransactionEnd end) {
            return partition == GroupPartition.NUMBER ? opposite(end) : end;
          }
        },
        OffsetsGoWithRecords.class);
  }

  private static TransactionEnd opposite(TransactionEnd end) {
    return new TransactionEnd(
        end.producerId(),
        end.producerEpoch(),
        end.coordinatorEpoch(),
        !end.committed(),
        end.transactionVersion());
  }

  @Test
  void aMarkerIsLost() {
    assertThat(
            firstFailure(
                new TransactionMutation() {
                  @Override
                  boolean writesMarkers(int partition) {
                    return partition > 0;
                  }
                }))
        .hasMessageContaining("does not become quiet");
  }

  @Test
  void aCoordinatorForgetsACommit() {
    assertThat(
            firstFailure(
                new TransactionMutation() {
                  @Override
                  int keptOf(int committed) {
                    return committed / 2;
                  }
                }))
        .isNotNull();
  }

  @Test
  @Tag("pre-merge")
  void aPartitionAcceptsRecordsOutsideOfATransaction() {
    TransactionMutation mutation =
        new TransactionMutation() {
          @Override
          boolean verifies() {
            return false;
          }
        };
    int knownSeed = 201;

    assertThat(
            Seeds.firstFailure(
                knownSeed,
                SEEDS_MAX,
                failure -> true,
                seed -> new TransactionSimulation(seed, mutation).run()))
        .isInstanceOf(AssertionError.class);
  }

  @Test
  void transactionsNeverTimeOut() {
    assertThat(
            firstFailure(
                new TransactionMutation() {
                  @Override
                  boolean hasTimers() {
                    return false;
                  }
                }))
        .hasMessageContaining("does not become quiet");
  }

  @Test
  void aReaderDoesNotGetAbortedTransactions() {
    assertCaught(
        new TransactionMutation() {
          @Override
          List<AbortedTransaction> aborted(List<AbortedTransaction> aborted) {
            return List.of();
          }
        },
        NothingUndecidedIsDelivered.class);
  }

  @Test
  void aReaderReadsOpenTransactions() {
    assertCaught(
        new TransactionMutation() {
          @Override
          long readableUpTo(long lastStableOffset, long highWatermark) {
            return highWatermark;
          }
        },
        NothingUndecidedIsDelivered.class);
  }

  @Test
  void aNewLeaderLacksCommittedRecords() {
    assertThat(
            firstFailure(
                new TransactionMutation() {
                  @Override
                  long keptUpTo(long offset, long highWatermark) {
                    return highWatermark / 2;
                  }
                }))
        .isNotNull();
  }

  private static void assertCaught(
      TransactionMutation mutation, Class<? extends TransactionInvariant> by) {
    firstFailure(
        mutation, failure -> failure instanceof Violation caught && caught.invariant().equals(by));
  }

  private static Throwable firstFailure(TransactionMutation mutation) {
    return firstFailure(mutation, failure -> true);
  }

  private static Throwable firstFailure(
      TransactionMutation mutation, Predicate<Throwable> expected) {
    return Seeds.firstFailure(
        SEEDS_MAX, expected, seed -> new TransactionSimulation(seed, mutation).run());
  }
}
