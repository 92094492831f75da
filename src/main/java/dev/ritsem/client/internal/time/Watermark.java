package dev.ritsem.client.internal.time;

import java.nio.ByteBuffer;

/**
 * How far a segment of one task has come, and what the other tasks need to know about its graph.
 *
 * @param progressMs no later record of the segment has less progress
 * @param yields whether records with just this progress need not wait for the segment
 * @param newestMs the highest progress of any record that the task has seen in the graph
 * @param nextTimerMs the progress that an idle task's next timer waits for; otherwise {@link
 *     #NEVER}
 */
public record Watermark(
    long progressMs, boolean yields, Activity activity, long newestMs, long nextTimerMs) {
  public static final long NEVER = Long.MAX_VALUE;

  /** The progress before the first record. */
  public static final long START = -1;

  static final int BYTES = 3 * Long.BYTES + 2;

  static Watermark read(ByteBuffer bytes) {
    return new Watermark(
        bytes.getLong(),
        bytes.get() != 0,
        Activity.of(bytes.get()),
        bytes.getLong(),
        bytes.getLong());
  }

  @SuppressWarnings("EnumOrdinal") // See Activity.
  ByteBuffer write(ByteBuffer bytes) {
    return bytes
        .putLong(progressMs)
        .put((byte) (yields ? 1 : 0))
        .put(activity.code())
        .putLong(newestMs)
        .putLong(nextTimerMs);
  }

  Watermark at(long otherMs, boolean yieldsThere) {
    return new Watermark(otherMs, yieldsThere, activity, newestMs, nextTimerMs);
  }
}
