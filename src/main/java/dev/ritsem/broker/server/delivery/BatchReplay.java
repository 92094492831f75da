package dev.ritsem.broker.server.delivery;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.log.read.LogRead;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.wire.record.RecordBatch;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Passes every committed batch of a log to a reader, also those in the remote storage. */
final class BatchReplay {
  private static final int DOWNLOAD_BYTES = 1 << 20;

  /** The reader may inflate them a thousandfold before the replay can pause. */
  private static final int READ_BYTES = 1 << 17;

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

  /**
   * Replays a part of the batches below an offset. Fails rather than leave a batch out.
   *
   * @param mayGoOn asked after each read
   * @return the offset with which to go on; at least the end if all is done
   */
  CompletionStage<Long> from(long offset, long end, BooleanSupplier mayGoOn) {
    long start = Math.max(offset, log.logStartOffset());
    CompletionStage<Void> available =
        start < log.localLogStartOffset()
            ? log.remote().fetch(start, DOWNLOAD_BYTES, /* readCommitted= */ false)
            : CompletableFuture.completedStage(null);
    return available.thenApplyAsync(downloaded -> readAvailable(start, end, mayGoOn), blocking);
  }

  private long readAvailable(long start, long end, BooleanSupplier mayGoOn) {
    for (long offset = start; offset < end; ) {
      LogRead read = log.read(offset, READ_BYTES, true, end);
      if (!read.isEmpty()) {
        offset = read.replay(reader);
        if (!mayGoOn.getAsBoolean()) {
          return offset;
        }
      } else if (start < offset && offset < log.localLogStartOffset()) {
        return offset;
      } else {
        log.requireGap(new OffsetRange(offset, end));
        break;
      }
    }
    return end;
  }
}
