package dev.ritsem.broker.tier;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;

/**
 * Calls of the remote storage with a time limit, at whose end the thread is interrupted. Only these
 * calls can be interrupted, not the other work of the same threads: an interrupt would close the
 * files of a log.
 */
final class StorageCalls {
  private static final long PAUSE_MS = 200;

  private static final long BYTES_PER_S_MIN = 512 << 10;
  private static final long S_MIN = 60;

  private final ScheduledExecutorService timer;

  /** The threads within a call. */
  private final Set<Thread> running = new HashSet<>();

  private boolean closed;

  StorageCalls(ScheduledExecutorService timer) {
    this.timer = timer;
  }

  /** A call of the storage. */
  interface Call<T> {
    T run() throws RemoteStorageException, IOException;
  }

  /** How long a call may take that transfers so much. */
  static Duration limit(long bytes) {
    return Duration.ofSeconds(S_MIN + bytes / BYTES_PER_S_MIN);
  }

  /**
   * Runs a call.
   *
   * @param bytes how much it transfers; the more, the longer it may take
   * @throws InterruptedIOException if the time is up, or the node stops
   */
  <T> T run(long bytes, Call<T> call) throws RemoteStorageException, IOException {
    Thread thread = Thread.currentThread();
    begin(thread);
    long limitS = limit(bytes).toSeconds();
    ScheduledFuture<?> limit = timer.schedule(() -> interrupt(thread), limitS, TimeUnit.SECONDS);
    boolean interrupted;
    T result;
    try {
      result = call.run();
    } finally {
      limit.cancel(false);
      interrupted = end(thread);
    }
    if (interrupted) {
      throw new InterruptedIOException(
          "the remote storage did not respond in %s s, or the node is stopping".formatted(limitS));
    }
    return result;
  }

  private synchronized void begin(Thread thread) throws InterruptedIOException {
    if (closed) {
      throw new InterruptedIOException("the node is stopping");
    }
    running.add(thread);
  }

  private synchronized void interrupt(Thread thread) {
    if (running.contains(thread)) {
      thread.interrupt();
    }
  }

  private synchronized boolean end(Thread thread) {
    running.remove(thread);
    return Thread.interrupted();
  }

  /** Interrupts all calls; further ones fail. */
  synchronized void close() {
    closed = true;
    running.forEach(Thread::interrupt);
  }

  /** Completes after a short time, for a reader that would otherwise ask again at once. */
  CompletableFuture<Void> pause() {
    CompletableFuture<Void> over = new CompletableFuture<>();
    var _ = timer.schedule(() -> over.complete(null), PAUSE_MS, TimeUnit.MILLISECONDS);
    return over;
  }
}
