package dev.ritsem.wire.transport;

import dev.ritsem.base.time.Clock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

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
    write(Level.INFO, message, null);
  }

  public void warn(String message) {
    write(Level.WARN, () -> message, null);
  }

  public void warn(String message, Throwable cause) {
    write(Level.WARN, () -> message, cause);
  }

  public void error(String message, Throwable cause) {
    write(Level.ERROR, () -> message, cause);
  }

  private void write(Level level, Supplier<String> message, @Nullable Throwable cause) {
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
    String line =
        before > 0
            ? message.get() + " (" + before + " similar messages suppressed)"
            : message.get();
    switch (level) {
      case ERROR -> log.error("{}", line, cause);
      case WARN -> log.warn("{}", line, cause);
      default -> log.info("{}", line);
    }
  }
}
