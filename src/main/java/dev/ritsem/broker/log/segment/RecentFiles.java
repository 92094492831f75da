package dev.ritsem.broker.log.segment;

import dev.ritsem.broker.log.disk.KeptFiles;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the most recently read closed segments open, so that a reader of old records does not open
 * a file per fetch, as far as {@link KeptFiles} allows.
 */
public final class RecentFiles {
  /** Two readers at different places of a log keep their files. */
  private static final int KEPT_MAX = 2;

  private final @Nullable SegmentFile[] kept = new SegmentFile[KEPT_MAX];
  private final KeptFiles limit;
  private int eldest;
  private boolean closed;

  /** Whether the log was read since the last {@link #releaseIdle}. */
  private volatile boolean used;

  public RecentFiles(KeptFiles limit) {
    this.limit = limit;
  }

  /** The log is being read. */
  public void touch() {
    if (!used) {
      used = true;
    }
  }

  /** Adds a file that the caller has acquired, and releases the oldest one. */
  public synchronized void keep(SegmentFile file) throws IOException {
    if (closed) {
      return;
    }
    for (SegmentFile known : kept) {
      if (known == file) {
        return;
      }
    }
    file.acquire();
    SegmentFile evicted = kept[eldest];
    if (evicted == null && !limit.tryAdd()) {
      file.release();
      return;
    }
    kept[eldest] = file;
    eldest = (eldest + 1) % KEPT_MAX;
    if (evicted != null) {
      evicted.release();
    }
  }

  /** Releases a file that will be deleted. */
  public synchronized void drop(SegmentFile file) {
    for (int i = 0; i < KEPT_MAX; i++) {
      if (kept[i] == file) {
        kept[i] = null;
        limit.remove();
        file.release();
      }
    }
  }

  /** Releases all files if none was read since the last call. Returns whether that is so. */
  public synchronized boolean releaseIdle() {
    boolean idle = !used;
    if (idle) {
      releaseAll();
    }
    used = false;
    return idle;
  }

  /** Releases all files and accepts no more. */
  public synchronized void close() {
    closed = true;
    releaseAll();
  }

  private void releaseAll() {
    for (int i = 0; i < KEPT_MAX; i++) {
      SegmentFile file = kept[i];
      kept[i] = null;
      if (file != null) {
        limit.remove();
        file.release();
      }
    }
  }
}
