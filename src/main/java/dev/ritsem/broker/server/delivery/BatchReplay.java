package dev.ritsem.broker.server.delivery;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.log.read.LogRead;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.wire.record.RecordBatch;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Passes every committed batch of a log to a reader, also those in the remote storage. */
final class BatchReplay {
  private static final int READ_BYTES = 1 << 20;

  private final LogView log;
  private final Executor blocking;
  private final Consumer<RecordBatch> reader;

  /**
   * @param reader is called on the executor, for one batch at a time
   */
  BatchReplay(LogView log, Executor blocking, Consumer<RecordBatch> reader) {
    this.log = log;
    this.blocking = blocking;
    this.reader = reader;
  }

  /** Fails rather than leave a batch out. */
  CompletionStage<Void> from(long offset) {
    long start = Math.max(offset, log.logStartOffset());
    CompletionStage<Void> available =
        start < log.localLogStartOffset()
            ? log.remote().fetch(start, READ_BYTES)
            : CompletableFuture.completedStage(null);
    return available.thenComposeAsync(downloaded -> readAvailable(start), blocking);
  }

  private CompletionStage<Void> readAvailable(long start) {
    long end = log.highWatermark();
    for (long offset = start; offset < end; ) {
      LogRead read = log.read(offset, READ_BYTES, true, end);
      if (!read.isEmpty()) {
        offset = read.replay(reader);
      } else if (start < offset && offset < log.localLogStartOffset()) {
        return from(offset);
      } else {
        log.requireGap(new OffsetRange(offset, end));
        break;
      }
    }
    return CompletableFuture.completedStage(null);
  }
}
