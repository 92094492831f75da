package dev.ritsem.broker.log.repair;

import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.LogIntegrity;
import dev.ritsem.broker.log.LogWork;
import dev.ritsem.broker.log.damage.SegmentVerifier;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.read.PublishedView;
import dev.ritsem.broker.log.segment.Segment;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Reads the segments of a log step by step, and notes their damage in the log. */
public final class LogVerification implements LogWork {
  private static final int STEP_BYTES = 4 << 20;

  private final Log log;
  private final PublishedView view;
  private final boolean suspectOnly;

  private boolean hasListedFiles;
  private int index = -1;
  private @Nullable SegmentVerifier verifier;
  private final LongConsumer onRead;
  private volatile long nextOffset;

  /** What this verification has read behind that offset. */
  private long readBytes;

  /** What was reported behind that offset, perhaps by an earlier verification. */
  private volatile long reportedBytes;

  private final AtomicInteger damagedDerivedFiles = new AtomicInteger();

  /**
   * Begins to verify the segments that a log has now.
   *
   * @param suspectOnly whether to read only the segments of {@link LogIntegrity#needsVerification}
   */
  public static LogVerification of(Log log, boolean suspectOnly) {
    return new LogVerification(log, suspectOnly, 0, bytes -> {});
  }

  /**
   * Begins to verify all segments from the one that contains an offset.
   *
   * @param onRead receives the bytes of each step, on any thread
   */
  public static LogVerification from(Log log, long fromOffset, LongConsumer onRead) {
    return new LogVerification(log, /* suspectOnly= */ false, fromOffset, onRead);
  }

  /** Continues this one, which was overtaken, in the next log. Reports no bytes a second time. */
  public LogVerification continuedIn(Log next) {
    LogVerification continued = from(next, nextOffset, onRead);
    continued.reportedBytes = reportedBytes;
    return continued;
  }

  private LogVerification(Log log, boolean suspectOnly, long fromOffset, LongConsumer onRead) {
    this.nextOffset = fromOffset;
    this.onRead = onRead;
    this.log = log;
    this.view = log.published();
    this.suspectOnly = suspectOnly;
  }

  /** Where another verification continues if this one was overtaken. Any thread. */
  public long nextOffset() {
    return nextOffset;
  }

  /** The number of damaged indexes and snapshots so far, which are rebuilt. Any thread. */
  public int damagedDerivedFiles() {
    return damagedDerivedFiles.get();
  }

  @Override
  public Step step() {
    if (!hasListedFiles) {
      hasListedFiles = true;
      if (!suspectOnly && log.isOpen() && !log.integrity().unknownSegments().isEmpty()) {
        return new Commit(this::setAsideUnknownSegments, 0);
      }
    }
    SegmentVerifier current = verifier == null ? nextVerifier() : verifier;
    if (current == null) {
      return log.isOpen() ? End.DONE : End.OVERTAKEN;
    }
    Segment segment = view.segments().get(index);
    if (!log.isOpen()) {
      return End.OVERTAKEN;
    }
    // A log that is being read does not become idle.
    view.source().recentFiles().touch();
    try {
      int bytes = segment.health().isRemoved() ? 0 : current.verify(STEP_BYTES);
      report(bytes);
      verifier = current.isDone() || segment.health().isRemoved() ? null : current;
      if (current.isDone()) {
        view.verified(index, current);
        damagedDerivedFiles.addAndGet(suspectOnly ? 0 : log.derivedFiles().verify(view, index));
        // If the log was closed during this step, what it has found is not recorded.
        if (log.isOpen() && !segment.health().isRemoved()) {
          nextOffset = view.endOffsetOf(index);
          readBytes = 0;
          // The last segment can grow, so a verification that continues this one reads it again.
          if (index < view.segmentCount() - 1) {
            reportedBytes = 0;
          }
        }
      }
      return new More(bytes);
    } catch (IOException e) {
      throw new LogIoException("verify", segment.file().path(), e);
    }
  }

  private void report(int bytes) {
    readBytes += bytes;
    long reported = reportedBytes;
    if (readBytes > reported) {
      onRead.accept(readBytes - reported);
      reportedBytes = readBytes;
    }
  }

  private boolean setAsideUnknownSegments(Log current) {
    if (current != log || !log.isOpen()) {
      return false;
    }
    log.integrity().setAsideUnknownSegments();
    return true;
  }

  private @Nullable SegmentVerifier nextVerifier() {
    while (++index < view.segmentCount()) {
      if (index >= view.floor(nextOffset)
          && (!suspectOnly || view.segments().get(index).health().isSuspect())) {
        return view.verifier(index);
      }
    }
    return null;
  }

  @Override
  public void abandon() {
    // Nothing was written, and no file is open between the steps.
  }
}
