package dev.ritsem.broker.tier;

import dev.ritsem.broker.log.ClosedSegment;
import dev.ritsem.broker.log.config.LogConfig;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/**
 * The total retention of a tiered log: which offsets have expired, whether their segments are
 * remote, local or both. Overlapping segments count once. Like Kafka's RLMExpirationTask, except
 * that local segments expire although they were not uploaded: a storage that fails does not fill
 * the disk forever.
 */
final class RemoteRetention {
  private final LogConfig config;
  private final long nowMs;

  RemoteRetention(LogConfig config, long nowMs) {
    this.config = config;
    this.nowMs = nowMs;
  }

  private record Part(long startOffset, long endOffset, long bytes, long newestMs) {}

  /**
   * The first offset that has not expired.
   *
   * @param local the closed segments on the disk
   * @param activeBytes the part of the active segment that no remote segment has
   */
  long firstToKeep(
      long logStartOffset, RemoteSegments remote, List<ClosedSegment> local, long activeBytes) {
    if (!config.deletes()) {
      return logStartOffset;
    }
    List<Part> parts = parts(logStartOffset, remote, local);
    long excess = activeBytes - config.retentionBytes();
    for (Part part : parts) {
      excess += part.bytes();
    }
    long first = logStartOffset;
    for (Part part : parts) {
      boolean old = config.retentionMs() >= 0 && nowMs - part.newestMs() > config.retentionMs();
      boolean tooMuch = config.retentionBytes() >= 0 && excess - part.bytes() >= 0;
      if (!old && !tooMuch) {
        break;
      }
      excess -= part.bytes();
      first = part.endOffset();
    }
    return first;
  }

  /** Where segments overlap, the later one counts with the bytes that it adds. */
  private static List<Part> parts(
      long logStartOffset, RemoteSegments remote, List<ClosedSegment> local) {
    List<Part> all = new ArrayList<>();
    for (RemoteLogSegmentMetadata segment : remote.all()) {
      long end = Math.min(segment.endOffset() + 1, remote.abandonedFrom(segment));
      long bytes =
          share(
              segment.segmentSizeInBytes(),
              end - segment.startOffset(),
              segment.endOffset() + 1 - segment.startOffset());
      all.add(new Part(segment.startOffset(), end, bytes, segment.maxTimestampMs()));
    }
    for (ClosedSegment segment : local) {
      all.add(
          new Part(
              segment.baseOffset(),
              segment.endOffset(),
              segment.sizeInBytes(),
              segment.maxTimestamp()));
    }
    // A local segment can fill a gap between remote ones.
    all.sort(Comparator.comparingLong(Part::startOffset));
    List<Part> parts = new ArrayList<>();
    long end = logStartOffset;
    for (Part part : all) {
      if (part.endOffset() > end) {
        long start = Math.max(end, part.startOffset());
        end = part.endOffset();
        parts.add(
            new Part(
                start,
                end,
                share(part.bytes(), end - start, end - part.startOffset()),
                part.newestMs()));
      }
    }
    return parts;
  }

  private static long share(long bytes, long offsets, long allOffsets) {
    return (long) (bytes * ((double) offsets / allOffsets));
  }
}
