package dev.ritsem.replication.journal;

import dev.ritsem.log.disk.Disk;
import dev.ritsem.log.disk.JournalFile;
import dev.ritsem.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Locale;

/**
 * One file of the journal: a sequence of record batches. Its name is the offset of its first
 * record, as for other log segments. Only the newest segment is written to.
 */
final class JournalSegment extends JournalFile {
  private static final String SUFFIX = ".log";

  private final long baseOffset;

  /** Estimated size of the live records. Maintained by {@link JournalIndex}. */
  private long liveBytes;

  JournalSegment(Disk disk, Path directory, long baseOffset) throws IOException {
    super(disk, directory.resolve(String.format(Locale.ROOT, "%020d", baseOffset) + SUFFIX));
    this.baseOffset = baseOffset;
  }

  static boolean isSegment(String fileName) {
    return fileName.matches("\\d{20}" + SUFFIX.replace(".", "\\."));
  }

  static long baseOffsetOf(String fileName) {
    return Long.parseLong(fileName.substring(0, fileName.length() - SUFFIX.length()));
  }

  long baseOffset() {
    return baseOffset;
  }

  long liveBytes() {
    return liveBytes;
  }

  void addLiveBytes(long bytes) {
    liveBytes += bytes;
  }

  /** Reads one batch and verifies it again, because the disk may have corrupted it. */
  RecordBatch readBatch(int position, int size) throws IOException {
    ByteBuffer bytes = readBytes(position, size);
    if (!RecordBatch.fits(bytes, 0) || !RecordBatch.at(bytes, 0).hasValidCrc()) {
      throw corrupt(position);
    }
    return RecordBatch.at(bytes, 0);
  }
}
