package dev.ritsem.broker.replication.journal;

import dev.ritsem.broker.log.disk.BadSectors;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.disk.JournalFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * One file of the journal: a sequence of record batches. Its name is the offset of its first
 * record, as for other log segments. Only the newest segment is written to.
 */
final class JournalSegment extends JournalFile {
  private static final String SUFFIX = ".log";

  private static final Pattern NAME = Pattern.compile("0\\d{19}" + Pattern.quote(SUFFIX));

  private final Disk disk;
  private final long baseOffset;

  /** Estimated size of the live records. Maintained by {@link JournalIndex}. */
  private long liveBytes;

  /** The ids with an entry here, live or obsolete. Maintained by {@link JournalIndex}. */
  private final Set<String> persistenceIds = new HashSet<>();

  /** How many of these ids were dropped, as of the last {@link #countDropped}. */
  private long droppedCount;

  JournalSegment(Disk disk, Path directory, long baseOffset) throws IOException {
    super(disk, directory.resolve(String.format(Locale.ROOT, "%020d", baseOffset) + SUFFIX));
    this.disk = disk;
    this.baseOffset = baseOffset;
  }

  static boolean isSegment(String fileName) {
    return NAME.matcher(fileName).matches();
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

  Set<String> persistenceIds() {
    return persistenceIds;
  }

  long droppedCount() {
    return droppedCount;
  }

  void countDropped(Predicate<String> isDropped) {
    droppedCount = persistenceIds.stream().filter(isDropped).count();
  }

  String name() {
    return path().getFileName().toString();
  }

  /** Reads the file that has this segment's name now. */
  JournalScan scan() throws IOException {
    try (DiskFile file = disk.openForReading(path())) {
      return JournalScan.of(this, BadSectors.readAll(file));
    }
  }

  /**
   * Reads one batch and verifies it again, because the disk may have corrupted it.
   *
   * @return empty if it is damaged
   */
  List<JournalEntry> readBatch(int position, int size) throws IOException {
    return JournalScan.entriesAt(readBytes(position, size), 0);
  }
}
