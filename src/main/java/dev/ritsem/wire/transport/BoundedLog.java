package dev.ritsem.wire.transport;

import dev.ritsem.base.time.Clock;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Writes at most a few log lines per second, for events that clients can cause. The next line has
 * the number of suppressed ones. Thread-safe.
 */
public final class BoundedLog {
  private static final int LINES_PER_WINDOW = 10;
  private static final long WINDOW_NANOS = 1_000_000_000L;

  private final Logger log;
  private final Clock clock;
  private long windowStartNanos;
  private int lines;
  private long leftOut;

  public BoundedLog(Logger log, Clock clock) {
    this.log = log;
    this.clock = clock;
    this.windowStartNanos = clock.nanoTime();
  }

  public void info(String message) {
    info(() -> message);
  }

  /** The same for a line that takes long to make. */
  public void info(Supplier<String> message) {
    long before;
    synchronized (this) {
      long now = clock.nanoTime();
      if (now - windowStartNanos >= WINDOW_NANOS) {
        windowStartNanos = now;
        lines = 0;
      }
      if (lines >= LINES_PER_WINDOW) {
        leftOut++;
        return;
      }
      lines++;
      before = leftOut;
      leftOut = 0;
    }
    if (before > 0) {
      log.info("{} ({} similar messages suppressed)", message.get(), before);
    } else {
      log.info("{}", message.get());
    }
  }
}
