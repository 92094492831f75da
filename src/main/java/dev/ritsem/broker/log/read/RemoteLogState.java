package dev.ritsem.broker.log.read;

import dev.ritsem.base.OffsetRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How far the leader of a tiered partition has copied its log to the remote storage.
 *
 * @param segments number of segments that the metadata knows, in any state
 * @param bytes size of the segments that can be read
 * @param toCopy closed segments that are not copied yet
 * @param toDelete remote segments that have expired
 * @param delay null if copies go on
 * @param damaged offsets that the remote storage should have, but that are damaged or missing
 *     there, as far as this leader has found
 */
public record RemoteLogState(
    int segments,
    long bytes,
    Part toCopy,
    Part toDelete,
    @Nullable Delay delay,
    List<OffsetRange> damaged) {
  /** The state of a replica that does not lead, or is not tiered. */
  public static final RemoteLogState NONE =
      new RemoteLogState(0, 0, Part.NONE, Part.NONE, null, List.of());

  /** Some segments of a log. */
  public record Part(int segments, long bytes) {
    public static final Part NONE = new Part(0, 0);

    /** Both together. */
    public Part plus(Part other) {
      return new Part(segments + other.segments, bytes + other.bytes);
    }
  }

  /**
   * Why nothing is copied.
   *
   * @param ms since the last copy, or since nothing was due
   * @param next what to do about it
   */
  public record Delay(long ms, String reason, String next) {}

  /** The sums of two partitions. */
  public RemoteLogState plus(RemoteLogState other) {
    return new RemoteLogState(
        segments + other.segments,
        bytes + other.bytes,
        toCopy.plus(other.toCopy),
        toDelete.plus(other.toDelete),
        null,
        List.of());
  }
}
