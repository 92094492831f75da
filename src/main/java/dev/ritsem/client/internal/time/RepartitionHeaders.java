package dev.ritsem.client.internal.time;

import dev.ritsem.wire.record.RecordHeader;
import java.nio.ByteBuffer;

/**
 * The last header of each record in a repartition topic. It begins with the task that wrote it,
 * followed by the record's progress and the task's {@link Activity}, or by a {@link Watermark}.
 */
public final class RepartitionHeaders {
  static final String PROGRESS = "~p";
  static final String WATERMARK = "~w";

  private RepartitionHeaders() {}

  @SuppressWarnings("EnumOrdinal") // See Activity.
  public static RecordHeader ofRecord(int task, long progressMs, Activity activity) {
    return new RecordHeader(
        PROGRESS,
        ByteBuffer.allocate(Integer.BYTES + Long.BYTES + 1)
            .putInt(task)
            .putLong(progressMs)
            .put(activity.code())
            .flip());
  }

  public static RecordHeader ofWatermark(int task, Watermark watermark) {
    return new RecordHeader(
        WATERMARK,
        watermark.write(ByteBuffer.allocate(Integer.BYTES + Watermark.BYTES).putInt(task)).flip());
  }
}
