package dev.ritsem.broker.server.handler;

import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.replication.Partition;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The records of one fetch request that may have left the page cache. They are read ahead on the
 * blocking-I/O dispatcher, one partition after another, so that the event loop, which serves other
 * connections too, finds them in memory. Usually there are none, and no task is started. Those of
 * the remote storage are downloaded at the same time.
 */
public final class ColdReads {
  private static final Logger log = LoggerFactory.getLogger(ColdReads.class);

  /** A client may request everything at once; the part that is read ahead stays small. */
  private static final int BYTES_MAX = 16 << 20;

  private final Executor blockingIo;
  private final Executor eventLoop;
  private final List<ColdRead> wanted = new ArrayList<>(0);
  private final List<CompletableFuture<Void>> downloads = new ArrayList<>(0);
  private final List<CompletableFuture<Void>> openings = new ArrayList<>(0);

  private record ColdRead(LogView log, long offset, int maxBytes) {}

  public ColdReads(Executor blockingIo, Executor eventLoop) {
    this.blockingIo = blockingIo;
    this.eventLoop = eventLoop;
  }

  /** Adds a partition of the request if reading it may block. */
  public void addIfCold(@Nullable Partition partition, long offset, int maxBytes) {
    LogView view = partition == null ? null : partition.view().log();
    if (view == null) {
      return;
    }
    CompletableFuture<Void> opening = view.opening(offset);
    if (opening != null) {
      openings.add(opening);
      return;
    }
    int bytes = Math.max(0, Math.min(maxBytes, BYTES_MAX));
    if (offset >= view.logStartOffset() && offset < view.localLogStartOffset()) {
      downloads.add(view.remote().fetch(offset, bytes).toCompletableFuture());
    } else if (view.mayBlock(offset)) {
      wanted.add(new ColdRead(view, offset, bytes));
    }
  }

  /**
   * Whether records of the remote storage were requested. Their response is sent as soon as they
   * are there or are late, because no partition reports their arrival later.
   */
  public boolean areRemote() {
    return !downloads.isEmpty();
  }

  /** Runs the continuation on the event loop: at once if there is nothing to wait for. */
  public void then(Runnable next) {
    if (wanted.isEmpty()
        && openings.isEmpty()
        && downloads.stream().allMatch(CompletableFuture::isDone)) {
      next.run();
      return;
    }
    List<CompletableFuture<Void>> reads = new ArrayList<>(downloads);
    reads.addAll(openings);
    if (!wanted.isEmpty()) {
      reads.add(CompletableFuture.runAsync(() -> wanted.forEach(ColdReads::readAhead), blockingIo));
    }
    // Also after a failure: the request needs a response, and reading fails the same way.
    Callbacks.onComplete(
        CompletableFuture.allOf(reads.toArray(CompletableFuture<?>[]::new)),
        (nothing, failure) -> eventLoop.execute(next));
  }

  private static void readAhead(ColdRead read) {
    try {
      read.log().readAhead(read.offset(), read.maxBytes());
    } catch (LogIoException e) {
      // The read that follows fails the same way and responds with the error.
      log.debug("Read-ahead failed", e);
    }
  }
}
