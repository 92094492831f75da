package dev.ritsem.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.concurrent.BlockingWaits;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.tier.metadata.MetadataLog;
import dev.ritsem.testing.CapturedLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A topic is tiered again while the copies from before are being deleted. */
class TieredAgainTest extends TieredPartitionInMemory {
  private static final long WAIT_MS = 60_000;

  private final LogConfig off =
      config
          .with(TopicSettings.REMOTE_STORAGE_ENABLE, false)
          .with(TopicSettings.REMOTE_LOG_DELETE_ON_DISABLE, true)
          .withTieredEpoch(1);
  private final LogConfig again = config.withTieredEpoch(1);

  @TempDir Path directory;
  private Log log;
  private TieredPartition before;

  /** All records are local, and all but the last ones are copied. */
  @BeforeEach
  void copy() throws Exception {
    log = fill(directory.resolve("log"));
    before = lead(log, 1);
    work(before);
    assertThat(remote.stored()).isNotEmpty();
  }

  private void deleteLeft(Controller controller) {
    DeletedTieredTopics topics =
        new DeletedTieredTopics(
            new ImagePublisher(),
            controller,
            transfer(3),
            Runnable::run,
            clock,
            () -> WAIT_MS,
            BlockingWaits.BLOCKING);
    Log metadata = MetadataLog.with(directory.resolve("metadata"), clock, remote.records());
    topics.check(List.of(new LeaderOfLog(metadata)));
    clock.advanceMs(WAIT_MS);
    topics.check(List.of(new LeaderOfLog(metadata)));
    metadata.abandon();
  }

  /** Does something after the controller has made its answer. */
  private record Answers(List<?> topics, Runnable next) implements Controller {
    @Override
    @SuppressWarnings("unchecked")
    public <R> CompletionStage<R> ask(ControllerRequest<R> request, Duration timeout) {
      next.run();
      return CompletableFuture.completedFuture((R) topics);
    }
  }

  @Test
  void localRecordsStayWhileOldCopiesAreFoundButNotMarkedYet() throws Exception {
    log.reconfigure(off);
    deleteLeft(
        new Answers(
            List.of(),
            () -> {
              log.reconfigure(again);
              try {
                assertThat(lead(log, 2).refresh()).isTrue();
              } catch (Exception e) {
                throw new AssertionError(e);
              }
              assertThat(log.applyRetention()).isZero();
            }));

    assertThat(remote.stored()).isEmpty();
    assertThat(offsets(log)).hasSize(RECORDS);
  }

  /** It has not looked at the metadata since, and perhaps never saw that tiering was off. */
  @Test
  void localRecordsStayOfAReplicaThatKnowsOnlyOldCopies() throws Exception {
    log.reconfigure(again);
    assertThat(log.applyRetention()).isZero();

    before.deleteAll();
    assertThat(remote.stored()).isEmpty();
    assertThat(offsets(log)).hasSize(RECORDS);
  }

  /** The node of the leader before was cut off, and goes on deleting. */
  @Test
  void newCopiesAreNotDeletedWithTheOldOnes() throws Exception {
    log.reconfigure(off);
    log.reconfigure(again);
    TieredPartition now = lead(log, 2);
    Set<RemoteLogSegmentId> old = new HashSet<>(remote.stored());
    work(now);
    assertThat(remote.stored())
        .as("the leader deletes old copies")
        .doesNotContainAnyElementsOf(old);
    int copies = remote.stored().size();

    before.deleteAll();
    before.expire(clock.nowMs());

    assertThat(remote.stored()).hasSize(copies);
    assertThat(log.applyRetention()).isPositive();
    assertThat(offsets(log)).hasSize(RECORDS);
  }

  /** Copies of the earlier epoch were the only ones of their records. */
  @Test
  void theLogBeginsWithTheLocalRecordsThoughNobodySawThatTieringWasOff() throws Exception {
    assertThat(log.applyRetention()).isPositive();
    long local = log.view().localLogStartOffset();

    log.reconfigure(again);

    assertThat(log.view().logStartOffset()).isEqualTo(local);
    work(lead(log, 2));
    assertThat(offsets(log)).hasSize((int) (RECORDS - local));
  }

  @Test
  void nothingIsLoggedIfNothingIsLeft() {
    try (CapturedLog lines = new CapturedLog(DeletedTieredTopics.class.getName())) {
      deleteLeft(new Answers(List.of(ID.topicId()), () -> {}));
      assertThat(lines.lines()).isEmpty();
      assertThat(remote.stored()).isNotEmpty();
    }
  }
}
