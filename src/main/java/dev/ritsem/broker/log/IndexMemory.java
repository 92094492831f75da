package dev.ritsem.broker.log;

/** The heap for the index blocks that readers bring into memory for closed local segments. */
final class IndexMemory {
  static final long SEGMENT_MAX = 12_500;

  /** If each of the smallest batches is indexed. */
  private static final long RECORD_BYTES_PER_INDEX_BYTE = 3;

  private IndexMemory() {}

  static long ofSegment(long recordBytes) {
    return atMost(1, recordBytes);
  }

  /** For segments of which only the total size is known. */
  static long atMost(int segments, long recordBytes) {
    return Math.min(segments * SEGMENT_MAX, recordBytes / RECORD_BYTES_PER_INDEX_BYTE);
  }
}
