package dev.ritsem.broker.server.handler;

import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.server.Connection;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The records of one fetch request that may have left the page cache. They are read ahead on
 * another thread, one partition after another, so that the event loop, which serves other
 * connections too, finds them in memory. Usually there are none, and no task is started. Those of
 * the remote storage are downloaded at the same time.
 *
 * <p>Accounts take turns, in each log directory apart. When the request's time is up or its
 * connection closes, the remaining partitions are {@linkplain #isLeftOut left out}.
 */
public final class ColdReads {
  private static final Logger log = LoggerFactory.getLogger(ColdReads.class);

  /** A client may request everything at once; the part that is read ahead stays small. */
  private static final int BYTES_MAX = 16 << 20;

  /** A turn begins no further partition after this time. */
  private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** Nor does a request, counted from its first turn. */
  private static final long REQUEST_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final Function<Partition, FairExecutor> readers;
  private final Connection connection;
  private final String account;
  private final Clock clock;

  /** Those that are not read yet. Belongs to the readers until the continuation runs. */
  private final Queue<ColdRead> wanted = new ArrayDeque<>(0);

  private final List<CompletableFuture<Void>> downloads = new ArrayList<>(0);
  private final List<CompletableFuture<Void>> openings = new ArrayList<>(0);
  private Set<Partition> leftOut = Set.of();
  private volatile boolean isAbandoned;

  /** Holds no view of the log: an old one would keep its segments on the heap. */
  private record ColdRead(Partition partition, long offset, int maxBytes) {}

  public ColdReads(Function<Partition, FairExecutor> readers, Connection connection, Clock clock) {
    this(readers, connection, connection.account(), clock);
  }

  /** The same for a request that a node sends for a user. */
  public ColdReads(
      Function<Partition, FairExecutor> readers,
      Connection connection,
      String account,
      Clock clock) {
    this.account = account;
    this.readers = readers;
    this.connection = connection;
    this.clock = clock;
  }

  /** Adds a partition of the request if reading it may block. */
  public void addIfCold(
      @Nullable Partition partition, long offset, int maxBytes, boolean readCommitted) {
    LogView view = partition == null ? null : partition.view().log();
    if (partition == null || view == null) {
      return;
    }
    CompletableFuture<Void> opening = view.opening(offset);
    if (opening != null) {
      openings.add(opening);
      return;
    }
    int bytes = Math.max(0, Math.min(maxBytes, BYTES_MAX));
    if (offset >= view.logStartOffset() && offset < view.localLogStartOffset()) {
      downloads.add(view.remote().fetch(offset, bytes, readCommitted).toCompletableFuture());
    } else if (view.mayBlock(offset)) {
      wanted.add(new ColdRead(partition, offset, bytes));
    }
  }

  /**
   * Whether records of the remote storage were requested. Their response is sent as soon as they
   * are there or are late, because no partition reports their arrival later.
   */
  public boolean areRemote() {
    return !downloads.isEmpty();
  }

  /**
   * Whether a cold partition was not read ahead. The request must not read it, and should respond
   * at once: the client's next request gets further.
   */
  public boolean isLeftOut(Partition partition) {
    return !leftOut.isEmpty() && leftOut.contains(partition);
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
    Runnable onClose = () -> isAbandoned = true;
    connection.onClose(onClose);
    if (!wanted.isEmpty()) {
      reads.add(readAll());
    }
    // Also after a failure: the request needs a response, and reading fails the same way.
    Callbacks.onComplete(
        CompletableFuture.allOf(reads.toArray(CompletableFuture<?>[]::new)),
        (nothing, failure) ->
            connection
                .eventLoop()
                .execute(() -> {
                  connection.forgetOnClose(onClose);
                  noteLeftOut();
                  next.run();
                }));
  }

  private void noteLeftOut() {
    leftOut = Collections.newSetFromMap(new IdentityHashMap<>(wanted.size()));
    wanted.forEach(read -> leftOut.add(read.partition()));
    wanted.clear();
  }

  private CompletableFuture<Void> readAll() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    nextReaders().of(account).execute(() -> takeTurn(clock.nanoTime(), done));
    return done;
  }

  private FairExecutor nextReaders() {
    return readers.apply(wanted.element().partition());
  }

  private void takeTurn(long firstTurnNanos, CompletableFuture<Void> done) {
    boolean continues = false;
    try {
      FairExecutor current = nextReaders();
      long begunNanos = clock.nanoTime();
      while (!continues && !wanted.isEmpty() && !isAbandoned) {
        readAhead(wanted.remove());
        long nowNanos = clock.nanoTime();
        if (wanted.isEmpty() || nowNanos - firstTurnNanos >= REQUEST_NANOS) {
          break;
        }
        FairExecutor next = nextReaders();
        if (nowNanos - begunNanos >= TURN_NANOS || !next.equals(current)) {
          next.continuing(account).execute(() -> takeTurn(firstTurnNanos, done));
          continues = true;
        }
      }
    } finally {
      if (!continues) {
        done.complete(null);
      }
    }
  }

  private static void readAhead(ColdRead read) {
    try {
      LogView view = read.partition().view().log();
      // Another request may have read the same records meanwhile.
      if (view != null && view.mayBlock(read.offset())) {
        view.readAhead(read.offset(), read.maxBytes());
      }
    } catch (RuntimeException e) {
      // The read that follows fails the same way and responds with the error.
      log.debug("Read-ahead failed", e);
    }
  }
}
