package dev.ritsem.broker.log.damage;

import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.file.FileFaults;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.disk.AtomicFile;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.Removal;
import dev.ritsem.broker.log.epoch.KnownEpochs;
import dev.ritsem.broker.log.manifest.PartitionMetadataFile;
import dev.ritsem.broker.log.segment.BatchScanner;
import dev.ritsem.broker.log.segment.Segment;
import dev.ritsem.broker.log.segment.SegmentBounds;
import dev.ritsem.broker.log.segment.SegmentLookup;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The records that were taken out of a log and may be the last copy. They are kept beside the log,
 * in directories of stray partitions, for {@code ritsem.stray.retention.ms}.
 *
 * <p>What a recovery has cut remains a source for repairs. So does what a truncation removes
 * together with damage, because the damage may be the only reason why the log seemed to diverge.
 * The records of other truncations do not: the leader has contradicted them. Thread-safe; blocks.
 */
public final class SetAsideRecords {
  private static final Logger LOG = LoggerFactory.getLogger(SetAsideRecords.class);

  /** Marks a directory that repairs read, and tells an operator what it is. */
  private static final String RECOVERY_NOTE = "cut-by-recovery.txt";

  /** Marks a directory whose records the leader has, unless compaction has removed them. */
  private static final String SPARE_NOTE = "replaced-by-leader.txt";

  private final Disk disk;
  private final Path logDirectory;
  private final TopicIdPartition id;
  private final Clock clock;

  // Guarded by this.
  private final List<Path> created = new ArrayList<>();
  private @Nullable Path ofRecovery;

  /** The intact batches of the files that could be read, newest recovery first. */
  private final Map<Path, List<BatchRun>> cutFiles = new TreeMap<>(Comparator.reverseOrder());

  private boolean hasFoundAll;

  /**
   * @param directory the partition's
   */
  public SetAsideRecords(Disk disk, Path directory, TopicIdPartition id, Clock clock) {
    this.disk = disk;
    this.logDirectory = Objects.requireNonNull(directory.getParent());
    this.id = id;
    this.clock = clock;
  }

  /** Creates an empty directory for records. */
  public synchronized Path newDirectory() throws IOException {
    Path aside;
    long time = clock.nowMs();
    do {
      aside = logDirectory.resolve(LogFileNames.strayDirectory(id, Long.toHexString(time++)));
    } while (disk.exists(aside));
    disk.createDirectories(aside);
    disk.forceDirectory(logDirectory);
    PartitionMetadataFile.ensure(disk, aside, id);
    created.add(aside);
    return aside;
  }

  /** Creates a directory that repairs read. Call {@link #filled} once it has its records. */
  public synchronized Path newSourceDirectory() throws IOException {
    Path directory = newDirectory();
    AtomicFile.replaceDurably(
        disk,
        directory.resolve(RECOVERY_NOTE),
        "Ritsem cut these bytes from %s after a crash or corruption. Repairs can still use them.\n"
            .formatted(id.topicPartition()));
    return directory;
  }

  /** Creates a directory for records that the leader's replace, and that are only a precaution. */
  public synchronized Path newSpareDirectory() throws IOException {
    Path directory = newDirectory();
    AtomicFile.replaceDurably(
        disk,
        directory.resolve(SPARE_NOTE),
        "Ritsem replaced these records of %s with the leader's, which were compacted.\n"
            .formatted(id.topicPartition()));
    return directory;
  }

  /** Whether a directory comes from {@link #newSpareDirectory}. */
  public static boolean isSpare(Disk disk, Path directory) throws IOException {
    return disk.exists(directory.resolve(SPARE_NOTE));
  }

  /** Forgets what a repair has seen of a directory while it was being written. */
  public synchronized void filled(Path directory) {
    cutFiles.keySet().removeIf(file -> file.startsWith(directory));
    hasFoundAll = false;
  }

  /** The directories that were created since the last call. */
  public synchronized List<Path> takeNewDirectories() {
    List<Path> taken = List.copyOf(created);
    created.clear();
    return taken;
  }

  // The recovery.

  /** Takes a segment's file out of the log. One without bytes is deleted. */
  public void addSegment(Path file, long baseOffset) throws IOException {
    try (DiskFile records = disk.openForReading(file)) {
      if (records.size() > 0) {
        Removal.setAside(disk, file, newCutFile(baseOffset));
        return;
      }
    }
    Removal.delete(disk, file);
  }

  /** Takes the bytes behind a segment's size out of its file. */
  public void addTail(Segment segment, long firstOffset) throws IOException {
    if (segment.fileBytes() > segment.sizeInBytes()) {
      Path aside = newCutFile(firstOffset);
      try {
        Removal.setAsideFrom(disk, segment.file().path(), segment.sizeInBytes(), aside);
      } catch (IOException e) {
        // The recovery is retried, each time with a new directory.
        removeUnlessUsed(Objects.requireNonNull(aside.getParent()));
        throw e;
      }
    }
  }

  private void removeUnlessUsed(Path directory) throws IOException {
    List<Disk.Entry> files = disk.list(directory);
    if (files.stream().noneMatch(file -> file.name().endsWith(LogFileNames.LOG))) {
      for (Disk.Entry file : files) {
        Removal.delete(disk, file.path());
      }
      Removal.delete(disk, directory);
    }
  }

  /** The directory with what the recovery has cut; null if it has cut nothing. */
  public synchronized @Nullable Path ofRecovery() {
    return ofRecovery;
  }

  /** The name has an offset that is at most that of the first batch, and that no other file has. */
  private synchronized Path newCutFile(long firstOffset) throws IOException {
    Path directory = ofRecovery;
    if (directory == null) {
      directory = newSourceDirectory();
      ofRecovery = directory;
    }
    Path file = LogFileNames.file(directory, firstOffset, LogFileNames.LOG);
    for (int copy = 1; disk.exists(file); copy++) {
      file = LogFileNames.file(directory, firstOffset, "." + copy + LogFileNames.LOG);
    }
    return file;
  }

  // Repairs.

  /**
   * Reads intact batches that were cut, from the one with an offset on. They may belong to an
   * abandoned history, so the caller checks their leader epochs.
   *
   * @param leaderEpoch the one that the log has at the offset. A file that agrees is preferred
   * @param maxBytes the first batch may exceed it
   * @param mayCopy gets the size of the batches before they take memory, and may refuse them
   * @return no bytes if no file has the offset
   */
  public synchronized ByteBuffer read(
      long offset, int leaderEpoch, int maxBytes, IntPredicate mayCopy) throws IOException {
    if (!hasFoundAll) {
      hasFoundAll = findCutFiles();
    }
    ByteBuffer agreeing =
        readFirst(
            run -> run.firstEpoch() <= leaderEpoch && leaderEpoch <= run.lastEpoch(),
            offset,
            maxBytes,
            mayCopy);
    return agreeing.hasRemaining() ? agreeing : readFirst(run -> true, offset, maxBytes, mayCopy);
  }

  private ByteBuffer readFirst(
      Predicate<BatchRun> wanted, long offset, int maxBytes, IntPredicate mayCopy)
      throws IOException {
    for (Map.Entry<Path, List<BatchRun>> file : cutFiles.entrySet()) {
      for (BatchRun run : file.getValue()) {
        if (run.baseOffset() <= offset
            && offset < run.nextOffset()
            && wanted.test(run)
            && disk.exists(file.getKey())) {
          try {
            return read(file.getKey(), run, offset, maxBytes, mayCopy);
          } catch (IOException e) {
            skipUnreadable(file.getKey(), e);
          }
        }
      }
    }
    return ByteBuffer.allocate(0);
  }

  private ByteBuffer read(Path path, BatchRun run, long offset, int maxBytes, IntPredicate mayCopy)
      throws IOException {
    try (DiskFile file = disk.openForReading(path)) {
      BatchScanner batches = SegmentLookup.scanner(file, run.position(), run.endPosition());
      int start = run.position();
      int end = start;
      while (batches.next() && (end == start || batches.endPosition() - start <= maxBytes)) {
        end = batches.endPosition();
        start = batches.batch().nextOffset() <= offset ? end : start;
      }
      if (!mayCopy.test(end - start)) {
        return ByteBuffer.allocate(0);
      }
      ByteBuffer bytes = ByteBuffer.allocate(end - start);
      file.read(bytes, start);
      return bytes.flip();
    }
  }

  /** Reads the files that are not known yet. Returns whether all of them could be read. */
  private boolean findCutFiles() throws IOException {
    String name = LogFileNames.strayDirectory(id, "");
    String topicId = name.substring(name.lastIndexOf('.'), name.lastIndexOf('-'));
    boolean isComplete = true;
    for (Disk.Entry entry : disk.list(logDirectory)) {
      try {
        if (entry.name().contains("-" + id.partition() + topicId)
            && disk.exists(entry.path().resolve(RECOVERY_NOTE))) {
          isComplete &= addCutFiles(disk.list(entry.path()));
        }
      } catch (IOException e) {
        skipUnreadable(entry.path(), e);
        isComplete = false;
      }
    }
    return isComplete;
  }

  private boolean addCutFiles(List<Disk.Entry> files) throws IOException {
    boolean isComplete = true;
    for (Disk.Entry file : files) {
      try {
        if (file.name().endsWith(LogFileNames.LOG) && !cutFiles.containsKey(file.path())) {
          cutFiles.put(file.path(), intactRuns(file));
        }
      } catch (IOException e) {
        skipUnreadable(file.path(), e);
        isComplete = false;
      }
    }
    return isComplete;
  }

  /** One unreadable file must not keep a repair from its other sources. */
  private static void skipUnreadable(Path path, IOException failure) throws IOException {
    if (FileFaults.isPassing(failure)) {
      throw failure;
    }
    LOG.warn("{}: cannot be used for a repair: {}", path, FileFaults.explain(failure));
  }

  private List<BatchRun> intactRuns(Disk.Entry entry) throws IOException {
    long firstOffset = Long.parseLong(entry.name().substring(0, entry.name().indexOf('.')));
    SegmentBounds bounds =
        new SegmentBounds(
            Math.toIntExact(entry.sizeInBytes()),
            SegmentBounds.OPEN_END,
            firstOffset,
            KnownEpochs.NONE,
            /* compacted= */ false,
            Integer.MAX_VALUE);
    try (DiskFile file = disk.openForReading(entry.path())) {
      return DamageMap.of(file, firstOffset, bounds).intact();
    }
  }
}
