package dev.ritsem.tier;

import dev.ritsem.log.ClosedSegment;
import dev.ritsem.log.config.LogConfig;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/**
 * The total retention of a tiered log: which offsets have expired, whether their segments are
 * remote, local or both. Overlapping segments count once. Like Kafka's RLMExpirationTask, except
 * that local segments expire although they were not uploaded: a storage that fails does not fill
 * the disk for ever.
 */
final class RemoteRetention {
  private final LogConfig config;
  private final long nowMs;

  RemoteRetention(LogConfig config, long nowMs) {
    this.config = config;
    this.nowMs = nowMs;
  }

  private record Part(long endOffset, long bytes, long newestMs) {}

  /**
   * The first offset that has not expired.
   *
   * @param local the closed segments on the disk
   * @param activeBytes the size of the active segment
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

  /** Of segments that overlap, the later one counts with the bytes that it adds. */
  private static List<Part> parts(
      long logStartOffset, RemoteSegments remote, List<ClosedSegment> local) {
    List<Part> parts = new ArrayList<>();
    long end = logStartOffset;
    for (RemoteLogSegmentMetadata segment : remote.all()) {
      end =
          add(
              parts,
              end,
              segment.startOffset(),
              segment.endOffset() + 1,
              segment.segmentSizeInBytes(),
              segment.maxTimestampMs());
    }
    for (ClosedSegment segment : local) {
      end =
          add(
              parts,
              end,
              segment.baseOffset(),
              segment.endOffset(),
              segment.sizeInBytes(),
              segment.maxTimestamp());
    }
    return parts;
  }

  private static long add(
      List<Part> parts, long from, long start, long end, long bytes, long newestMs) {
    if (end <= from) {
      return from;
    }
    double share = (double) (end - Math.max(from, start)) / (end - start);
    parts.add(new Part(end, (long) (bytes * share), newestMs));
    return end;
  }
}
