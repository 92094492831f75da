package dev.ritsem.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.coordinator.Counters.Action;
import dev.ritsem.broker.coordinator.Counters.Added;
import dev.ritsem.broker.supervision.Restarts;
import dev.ritsem.broker.supervision.SupervisionTree;
import dev.ritsem.testing.Patience;
import dev.ritsem.testing.TestActors;
import dev.ritsem.wire.calls.Restart;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.CompressionLevels;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Coordinators whose topic clients write to, too. */
class ClientRecordsTest {
  private static final String ENTITY = CoordinatorFixture.entityOf(0);

  @RegisterExtension final TestActors actors = TestActors.plain();

  private final CoordinatorFixture broker = new CoordinatorFixture(actors.system(), "counters");
  private final FakePartition partition = broker.partitions.get(0);

  @BeforeEach
  void serve() {
    broker.createTopic();
    broker.lead(0, 1);
    assertThat(broker.askUntilServed(ENTITY, Action.ADD, 1)).isEqualTo("1");
  }

  @Test
  void recordsOfClientsAreLoaded() {
    partition.store(batch(10));

    Patience.await(() -> broker.tell(ENTITY, Action.READ, 0).await().equals("11"));
    assertThat(broker.askUntilServed(ENTITY, Action.ADD, 100)).isEqualTo("111");
  }

  @Test
  void aDecisionWithoutTheRecordsBeforeItIsNotConfirmed() {
    partition.storeInSilence(batch(10));

    assertThat(broker.tell(ENTITY, Action.ADD, 100).await()).isEqualTo("COORDINATOR_NOT_AVAILABLE");
    assertThat(broker.askUntilServed(ENTITY, Action.READ, 0)).isEqualTo("111");
  }

  /** Only counted failures reach the health of the cluster. */
  @Test
  void aRecordThatPreventsEveryLoadCountsAsAFailureOfTheCoordinator() {
    partition.store(batch(new Added("unreadable", 1)));

    Restarts restarts = SupervisionTree.of(actors.system()).restarts();
    Patience.await(() -> restarts.actorCount() > 0);
    assertThat(restarts.recent()).extracting(Restart::actor).containsOnly("counters-coordinator");
  }

  private static ByteBuffer batch(long amount) {
    return batch(new Added(ENTITY, amount));
  }

  private static ByteBuffer batch(Added event) {
    try (BatchBuilder builder =
        new BatchBuilder(Compression.NONE, CompressionLevels.DEFAULTS, 1024)) {
      builder.append(
          0,
          ByteBuffer.wrap(Counters.FORMAT.key(event)),
          ByteBuffer.wrap(Objects.requireNonNull(Counters.FORMAT.value(event))),
          List.of());
      return builder.build();
    }
  }
}
