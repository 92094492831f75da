package dev.ritsem.broker.tier;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.jspecify.annotations.Nullable;

/**
 * Reads the offset or time index of a remote segment, and keeps only entries that are far enough
 * apart. A topic can have each batch indexed, but a reader downloads megabytes anyway.
 */
final class ThinnedIndex {
  static final int OFFSET_ENTRY_BYTES = 8;
  static final int TIME_ENTRY_BYTES = 12;

  private static final int ENTRIES_MAX = 1 << 14;

  private final InputStream index;
  private final ByteBuffer entry;
  private final ByteArrayOutputStream kept = new ByteArrayOutputStream();
  private final long distance;
  private long nextKept;

  /**
   * @param span the bytes or offsets over which the entries are spread
   */
  private ThinnedIndex(InputStream index, int entryBytes, long span) {
    this.index = new BufferedInputStream(index);
    this.entry = ByteBuffer.allocate(entryBytes);
    this.distance = span / ENTRIES_MAX + 1;
  }

  /** Returns null unless a search in the index ends within the segment. */
  static @Nullable ByteBuffer ofOffsets(RemoteLogSegmentMetadata segment, InputStream index)
      throws IOException {
    ThinnedIndex thinned =
        new ThinnedIndex(index, OFFSET_ENTRY_BYTES, segment.segmentSizeInBytes());
    ByteBuffer entry = thinned.entry;
    int offset = 0;
    int position = 0;
    while (thinned.next()) {
      if (entry.getInt(0) < offset || entry.getInt(Integer.BYTES) < position) {
        return null;
      }
      offset = entry.getInt(0);
      position = entry.getInt(Integer.BYTES);
      if (offset > offsetMax(segment) || position >= segment.segmentSizeInBytes()) {
        return null;
      }
      thinned.keepIfFar(position);
    }
    return thinned.result();
  }

  /** Returns null unless all entries are of offsets of the segment. */
  static @Nullable ByteBuffer ofTimes(RemoteLogSegmentMetadata segment, InputStream index)
      throws IOException {
    ThinnedIndex thinned = new ThinnedIndex(index, TIME_ENTRY_BYTES, offsetMax(segment));
    while (thinned.next()) {
      int offset = thinned.entry.getInt(Long.BYTES);
      if (offset < 0 || offset > offsetMax(segment)) {
        return null;
      }
      thinned.keepIfFar(offset);
    }
    return thinned.result();
  }

  private static long offsetMax(RemoteLogSegmentMetadata segment) {
    return segment.endOffset() - segment.startOffset();
  }

  private boolean next() throws IOException {
    return index.readNBytes(entry.array(), 0, entry.capacity()) == entry.capacity();
  }

  private void keepIfFar(int place) {
    if (place >= nextKept) {
      kept.writeBytes(entry.array());
      nextKept = place + distance;
    }
  }

  private ByteBuffer result() {
    return ByteBuffer.wrap(kept.toByteArray());
  }
}
