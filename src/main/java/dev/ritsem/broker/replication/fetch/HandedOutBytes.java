package dev.ritsem.broker.replication.fetch;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the bytes of records that a link has handed out and that were not released. Full above the
 * limit, until half of it or less is out. Thread-safe; handing out happens on one thread.
 */
final class HandedOutBytes {
  /** Even a tiny response keeps a whole read buffer, so it counts for this part of the limit. */
  private static final int RESPONSES_MAX = 1_024;

  private final long bytesMax;
  private final Runnable onRoom;
  private final AtomicLong out = new AtomicLong();
  private final AtomicBoolean full = new AtomicBoolean();

  /**
   * @param onRoom run, on any thread, when it was full and is no more
   */
  HandedOutBytes(long bytesMax, Runnable onRoom) {
    this.bytesMax = bytesMax;
    this.onRoom = onRoom;
  }

  /** Counts bytes as handed out. The result releases them, once however often it is run. */
  Runnable handOut(int recordBytes, Runnable release) {
    long bytes = Math.max(recordBytes, bytesMax / RESPONSES_MAX);
    if (out.addAndGet(bytes) > bytesMax) {
      full.set(true);
      noticeRoom(out.get());
    }
    AtomicBoolean given = new AtomicBoolean();
    return () -> {
      if (given.compareAndSet(false, true)) {
        release.run();
        noticeRoom(out.addAndGet(-bytes));
      }
    };
  }

  boolean isFull() {
    return full.get();
  }

  private void noticeRoom(long nowOut) {
    if (nowOut <= bytesMax / 2 && full.compareAndSet(true, false)) {
      onRoom.run();
    }
  }
}
