package dev.ritsem.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.broker.log.compaction.LogCompaction;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.testing.Patience;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Background work that was prepared for a log which has been closed or replaced since. */
class OutdatedWorkTest extends CompactedLogFixture {
  @Test
  void theTargetOfAnEarlierLogDoesNotCountAsCompacted() {
    segment("a", "a");
    CleanableLog target = log.cleaning().candidate(0);
    closeAndReopen();

    LogCompaction compaction =
        LogCompaction.begin(log, target, LIMITS, /* deletionsExpire= */ true);

    assertThat(compaction.step()).isEqualTo(LogWork.End.OVERTAKEN);
    assertThat(compaction.isCurrent()).isFalse();
  }

  @Test
  void neitherDoesOneThatWasChosenDuringATruncation() {
    segment("a", "a");
    segment("b", "b");
    List<CleanableLog> targets = new ArrayList<>();
    disk.beforeChange(() -> targets.add(log.cleaning().candidate(0)));
    log.truncateTo(3);
    disk.beforeChange(() -> {});
    segment("c", "c");

    CleanableLog target = targets.getLast();

    assertThat(LogCompaction.begin(log, target, LIMITS, /* deletionsExpire= */ true).isCurrent())
        .isFalse();
  }

  @Test
  void aClosedLogWritesNoSnapshotIntoTheDirectoryOfItsSuccessor() {
    segment("a");
    segment("b");
    Log old = log;
    closeAndReopen();
    Path snapshot = LogFileNames.file(DIRECTORY, 1, LogFileNames.PRODUCER_SNAPSHOT);
    disk.lose(snapshot);

    assertThatThrownBy(() -> old.tiering().closedSegments(0).get(0))
        .isInstanceOf(LogIoException.class);
    assertThat(disk.exists(snapshot)).isFalse();
  }

  /** The actor of a replica does not wait for its task if the journal stops it. */
  @Test
  void aLogIsAbandonedOnlyAfterItsRunningTask() throws InterruptedException {
    Thread reopening = new Thread(log::abandon);

    boolean wasOpenToTheEnd =
        log.changeFiles(() -> {
          reopening.start();
          Patience.await(
              "the other thread has ended or waits",
              () -> !reopening.isAlive() || reopening.getState() == Thread.State.BLOCKED);
          return log.isOpen();
        });
    reopening.join();

    assertThat(wasOpenToTheEnd).isTrue();
    assertThatThrownBy(() -> log.changeFiles(() -> true)).hasMessageContaining("is closed");
  }
}
