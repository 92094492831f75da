package dev.ritsem.client.internal.time;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * What one task has written to a repartition topic ahead of the slowest other task. The receivers
 * hold those records in memory, so the task stops reading its sources when they exceed a limit. The
 * slowest task is never ahead, and so never stops.
 */
final class Alignment {
  private final RepartitionInput step;
  private final long bytesMax;
  private final Deque<Written> ahead = new ArrayDeque<>();
  private long bytes;

  private record Written(long progressMs, long bytes) {}

  /**
   * @param step the task's own partition of the topic, in which it sees all watermarks
   */
  Alignment(RepartitionInput step, long bytesMax) {
    this.step = step;
    this.bytesMax = bytesMax;
  }

  void onWritten(long progressMs, long moreBytes) {
    if (moreBytes > 0) {
      ahead.add(new Written(progressMs, moreBytes));
      bytes += moreBytes;
    }
  }

  /** An earlier owner may have written any amount up to here. */
  void onRestored(long progressMs) {
    onWritten(progressMs, bytesMax);
  }

  /** Also until all tasks have started, because one that refuses to may have a good reason. */
  boolean mustWait() {
    while (!ahead.isEmpty() && step.haveOthersPassed(ahead.element().progressMs())) {
      bytes -= ahead.remove().bytes();
    }
    return bytes >= bytesMax || !step.hasHeardOfAll();
  }
}
