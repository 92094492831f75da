package dev.ritsem.broker.server.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.read.LogRead;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.log.read.RemoteLog;
import dev.ritsem.wire.record.MemoryRecordsSlice;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** The log has four batches. The first two are in the remote storage. */
class BatchReplayTest {
  private final Set<Long> readable = new HashSet<>(Set.of(2L, 3L));
  private final List<Long> replayed = new ArrayList<>();
  private final BatchReplay replay =
      new BatchReplay(log(), Runnable::run, batch -> replayed.add(batch.baseOffset()));
  private boolean keepsDownloads = true;

  @Test
  void downloadsRemoteBatches() {
    assertThat(replay()).isCompleted();
    assertThat(replayed).containsExactly(0L, 1L, 2L, 3L);
  }

  @Test
  void failsIfADownloadBringsNothing() {
    keepsDownloads = false;

    assertThat(replay()).isCompletedExceptionally();
  }

  @Test
  void doesNotTakeAnEmptyReadForTheEnd() {
    readable.remove(3L);

    assertThat(replay()).isCompletedExceptionally();
  }

  @Test
  void pausesWhenItsTimeIsUp() {
    assertThat(replay.from(2, 4, () -> false)).isCompletedWithValue(3L);
    assertThat(replayed).containsExactly(2L);
  }

  private CompletionStage<Long> replay() {
    return replayFrom(0);
  }

  private CompletionStage<Long> replayFrom(long offset) {
    return replay
        .from(offset, 4, () -> true)
        .thenCompose(next -> next < 4 ? replayFrom(next) : CompletableFuture.completedFuture(next));
  }

  private LogView log() {
    return fake(
        LogView.class,
        (log, method, arguments) ->
            switch (method.getName()) {
              case "logStartOffset" -> 0L;
              case "localLogStartOffset" -> 2L;
              case "highWatermark" -> 4L;
              case "remote" -> fake(RemoteLog.class, (remote, fetch, at) -> download((long) at[0]));
              case "read" -> read((long) arguments[0]);
              default -> InvocationHandler.invokeDefault(log, method, arguments);
            });
  }

  private CompletableFuture<Void> download(long offset) {
    if (keepsDownloads) {
      readable.add(offset);
    }
    return CompletableFuture.completedFuture(null);
  }

  private LogRead read(long offset) {
    return readable.contains(offset)
        ? new LogRead(
            new MemoryRecordsSlice(TestBatches.placed(offset, 0, 0, "a")), offset, offset + 1)
        : LogRead.empty(offset);
  }

  private static <T> T fake(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
