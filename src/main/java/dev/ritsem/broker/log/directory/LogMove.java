package dev.ritsem.broker.log.directory;

import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.file.FileFaults;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.LogWork;
import dev.ritsem.broker.log.disk.AtomicFile;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.disk.Removal;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.log.read.PublishedView;
import dev.ritsem.broker.log.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Moves a log to another log directory (KIP-113). Its steps copy the records while the log is in
 * use. The rest follows in {@link #complete}, once the log is closed.
 *
 * <p>A crash leaves one of these states, from which {@link #keepOne} continues:
 *
 * <ul>
 *   <li>an incomplete copy under another name, which the next start deletes if the original exists;
 *   <li>two complete copies of the closed log, both marked. Nothing is appended to either before
 *       the other is gone;
 *   <li>one of them.
 * </ul>
 *
 * <p>Not thread-safe. All methods may block.
 */
public final class LogMove implements LogWork {
  /** The file that marks a partition's directory of which there may be another copy. */
  private static final String MARK = "ritsem-moving";

  private static final int BUFFER_BYTES = 1 << 20;

  /** Small enough for a throttle to take effect soon. */
  private static final long STEP_BYTES = 8 << 20;

  /** What may be left when the log is closed: it takes some milliseconds to copy. */
  private static final long REST_BYTES = 1 << 20;

  private static final List<String> INDEXES =
      List.of(LogFileNames.OFFSET_INDEX, LogFileNames.TIME_INDEX, LogFileNames.TRANSACTION_INDEX);

  /** A log directory, as a move uses it. */
  public interface Place {
    Path path();

    /** The directory of a partition, which may not exist. */
    Path pathOf(TopicPartition partition);

    /** A name for the copy of a partition that moves here. */
    Path futureOf(TopicIdPartition id);

    /** Called before files of a partition lie here: it does not inherit older checkpoints. */
    void prepare(TopicPartition partition);

    /** Deletes the files of a partition whose log is not open. */
    void delete(TopicIdPartition id);

    /** Removes a directory with the next deleted ones. */
    void removeLater(Path directory);

    /** Makes a directory a stray partition, and returns its new path. */
    Path setAside(TopicIdPartition id, Path files);

    /** Like {@link #setAside}, but does not block. */
    void setAsideLater(TopicIdPartition id, Path copy);
  }

  private final Disk disk;
  private final Log log;
  private final Place from;
  private final Place to;
  private final Path copy;
  private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);

  /**
   * The copied bytes of each segment. They do not change: a truncation or compaction makes another
   * segment.
   */
  private final Map<Segment, Long> copied = new HashMap<>();

  /** Closed segments whose files are complete and forced. */
  private final Set<Segment> completed = new HashSet<>();

  /** The copied bytes of the key index, by file name. A name never gets other content. */
  private final Map<String, Long> copiedRuns = new HashMap<>();

  private boolean isInPlace;

  /** Whether a file of the log could not be read. */
  private boolean hasFailedOriginal;

  /** Begins to move an open log. */
  public LogMove(Disk disk, Log log, Place from, Place to) {
    this.disk = disk;
    this.log = log;
    this.from = from;
    this.to = to;
    this.copy = to.futureOf(log.id());
    try {
      disk.createDirectories(copy);
    } catch (IOException e) {
      throw new LogIoException("create", copy, e);
    }
  }

  public Log log() {
    return log;
  }

  /** Is done when the copy has almost everything. */
  @Override
  public Step step() {
    // The throttle applies to the first step too, however small the log is.
    boolean isFirst = copied.isEmpty();
    long bytes = copy(STEP_BYTES);
    return bytes > (isFirst ? 0 : REST_BYTES) ? new More(bytes) : End.DONE;
  }

  /**
   * Copies about this many bytes.
   *
   * @return the number of copied bytes; 0 if the copy has all records
   * @throws LogIoException if a disk fails; the log is unchanged
   */
  public long copy(long bytesMax) {
    PublishedView view = log.published();
    List<Segment> segments = view.segments();
    long bytes = 0;
    for (int i = 0; i < segments.size() && bytes < bytesMax; i++) {
      Segment segment = segments.get(i);
      boolean closed = i < segments.size() - 1;
      if (completed.contains(segment)) {
        continue;
      }
      try {
        bytes +=
            copyRecords(segment, closed ? segment.sizeInBytes() : view.activeBytes(), bytesMax);
        if (closed && copied.getOrDefault(segment, 0L) >= segment.sizeInBytes()) {
          copyIndexes(segment);
          completed.add(segment);
        }
      } catch (NoSuchFileException deleted) {
        // Usually by retention or compaction, and the next view is without it.
        hasFailedOriginal |= !segment.health().isRemoved();
        completed.add(segment);
      } catch (IOException e) {
        throw new LogIoException("copy " + log.directory() + " to", copy, e);
      }
    }
    return log.attachment() == null ? bytes : bytes + copyKeyRuns(bytesMax - bytes);
  }

  /** The key index is too large to be copied while the log is closed. */
  private long copyKeyRuns(long bytesMax) {
    long bytes = 0;
    try {
      for (Disk.Entry file : disk.list(log.directory())) {
        if (bytes < bytesMax && file.name().endsWith(LogFileNames.KEY_RUN)) {
          bytes += copyKeyRun(file, bytesMax - bytes);
        }
      }
    } catch (IOException e) {
      throw new LogIoException("copy " + log.directory() + " to", copy, e);
    }
    return bytes;
  }

  private long copyKeyRun(Disk.Entry run, long bytesMax) throws IOException {
    try {
      return copyMore(
          copiedRuns,
          run.name(),
          run.path(),
          copy.resolve(run.name()),
          run.sizeInBytes(),
          bytesMax);
    } catch (NoSuchFileException merged) {
      // The next step finds the run that has replaced it.
      return 0;
    }
  }

  /** Ends the move: the log stays where it is. Does not block. */
  @Override
  public void abandon() {
    if (hasFailedOriginal || log.isBroken()) {
      abandonFailedLog();
    } else {
      to.removeLater(copy);
    }
  }

  /** Like {@link #abandon}, but the copy may have the last intact records, and is kept. */
  public void abandonFailedLog() {
    to.setAsideLater(log.id(), copy);
  }

  /** Ends a move whose original has vanished. Returns the stray directory with the copy. */
  public Path setCopyAside() {
    return to.setAside(log.id(), copy);
  }

  /** Whether the copy is complete and has the partition's name. */
  public boolean isInPlace() {
    return isInPlace;
  }

  /**
   * Makes the copy the log. The log must be closed in order.
   *
   * @throws LogIoException if a disk fails. {@link #keepOne} finds out which copy is left
   */
  public void complete() {
    TopicIdPartition id = log.id();
    Path source = log.directory();
    try {
      copy(Long.MAX_VALUE);
      copyOtherFiles(source);
      AtomicFile.replaceDurably(disk, source.resolve(MARK), "");
      AtomicFile.replaceDurably(disk, copy.resolve(MARK), "");
      Path target = to.pathOf(id.topicPartition());
      to.prepare(id.topicPartition());
      Removal.rename(disk, copy, target);
      isInPlace = true;
      disk.forceDirectory(to.path());
      from.delete(id);
      disk.forceDirectory(from.path());
      Removal.delete(disk, target.resolve(MARK));
    } catch (IOException e) {
      throw new LogIoException("move " + source + " to", to.path(), e);
    }
  }

  /** The state with which the moved log is opened. */
  public OpenState state() {
    LogView view = log.view();
    return new OpenState(true, view.logEndOffset(), view.logStartOffset(), view.highWatermark());
  }

  /**
   * Before a log is opened: ends a move that was interrupted between two complete copies.
   *
   * @param here the directory in which the log is opened
   * @param others the node's other directories
   * @param allOnline whether these are all that the node has
   * @throws LogIoException if another copy cannot be removed or looked for. The log must not be
   *     opened, because a later start might continue with the other copy
   */
  public static void keepOne(
      Disk disk, TopicIdPartition id, Place here, List<? extends Place> others, boolean allOnline) {
    Path partition = here.pathOf(id.topicPartition());
    Path mark = partition.resolve(MARK);
    try {
      if (!disk.exists(mark)) {
        return;
      }
      if (!allOnline) {
        throw new IOException("another copy may exist in an offline log directory");
      }
      for (Place other : others) {
        if (disk.exists(other.pathOf(id.topicPartition()).resolve(MARK))) {
          other.delete(id);
        }
        // Also if the copy is gone: it must not return after a power loss.
        disk.forceDirectory(other.path());
      }
      Removal.delete(disk, mark);
    } catch (IOException e) {
      throw new LogIoException("complete the move of", partition, e);
    }
  }

  private long copyRecords(Segment segment, long size, long bytesMax) throws IOException {
    Path target = LogFileNames.file(copy, segment.baseOffset(), LogFileNames.LOG);
    return copyMore(copied, segment, segment.file().path(), target, size, bytesMax);
  }

  /** Continues a copy where it ended, and returns the number of copied bytes. */
  private <K> long copyMore(
      Map<K, Long> progress, K file, Path source, Path target, long size, long bytesMax)
      throws IOException {
    Long before = progress.get(file);
    long position = before == null ? 0 : before;
    if (before != null && position >= size) {
      return 0;
    }
    long end = Math.min(size, position + Math.min(size, bytesMax));
    try (DiskFile input = openOriginal(source);
        DiskFile output = disk.open(target)) {
      if (before == null) {
        Removal.destroyFrom(output, 0);
      }
      long start = position;
      while (position < end) {
        buffer.clear().limit((int) Math.min(BUFFER_BYTES, end - position));
        int read = readOriginal(input, position);
        if (read == 0) {
          // Truncated meanwhile.
          break;
        }
        output.write(buffer.flip(), position);
        position += read;
      }
      progress.put(file, position);
      // A damaged file can be shorter than its segment.
      if (position == size || position < end) {
        output.force();
      }
      return position - start;
    }
  }

  private DiskFile openOriginal(Path file) throws IOException {
    try {
      return disk.openForReading(file);
    } catch (IOException e) {
      hasFailedOriginal |= !(e instanceof NoSuchFileException) && !FileFaults.isPassing(e);
      throw e;
    }
  }

  private int readOriginal(DiskFile input, long position) throws IOException {
    try {
      return input.read(buffer, position);
    } catch (IOException e) {
      hasFailedOriginal = true;
      throw e;
    }
  }

  private void copyIndexes(Segment segment) throws IOException {
    for (String suffix : INDEXES) {
      Path index = LogFileNames.file(log.directory(), segment.baseOffset(), suffix);
      if (disk.exists(index)) {
        copyFile(index);
      }
    }
  }

  /** Copies the remaining records, and removes those that were deleted from the log. */
  private void copyOtherFiles(Path source) throws IOException {
    Map<String, Long> copies = new HashMap<>();
    disk.list(copy).forEach(file -> copies.put(file.name(), file.sizeInBytes()));
    Set<String> copiedNames = new HashSet<>(copiedRuns.keySet());
    for (Segment segment : log.published().segments()) {
      copiedNames.add(LogFileNames.of(segment.baseOffset(), LogFileNames.LOG));
      if (completed.contains(segment)) {
        INDEXES.forEach(suffix -> copiedNames.add(LogFileNames.of(segment.baseOffset(), suffix)));
      }
    }
    Set<String> kept = keepLongerCopies(copies);
    for (Disk.Entry file : disk.list(source)) {
      if (!isLeftOver(file.name()) && !kept.contains(file.name())) {
        Long size = copies.remove(file.name());
        if (!copiedNames.contains(file.name()) || size == null || size != file.sizeInBytes()) {
          copyFile(file.path());
        }
      }
    }
    copies.keySet().removeAll(kept);
    for (String gone : copies.keySet()) {
      Removal.destroy(disk, copy.resolve(gone));
    }
    disk.forceDirectory(copy);
  }

  /**
   * Finds the segments whose original was cut or lost after it was copied, and forces their copies.
   *
   * @param copies the sizes of the copied files
   * @return their file names
   */
  private Set<String> keepLongerCopies(Map<String, Long> copies) throws IOException {
    Set<String> kept = new HashSet<>();
    for (Segment segment : log.published().segments()) {
      String name = LogFileNames.of(segment.baseOffset(), LogFileNames.LOG);
      Long size = copied.get(segment);
      if (size != null && size.equals(copies.get(name)) && size > segment.file().sizeOnDisk()) {
        try (DiskFile records = disk.open(copy.resolve(name))) {
          records.force();
        }
        kept.add(name);
      }
    }
    return kept;
  }

  private static boolean isLeftOver(String name) {
    return name.endsWith(LogFileNames.DELETED)
        || name.endsWith(LogFileNames.CLEANED)
        || name.endsWith(LogFileNames.TEMPORARY);
  }

  private void copyFile(Path file) throws IOException {
    try (DiskFile input = disk.openForReading(file);
        DiskFile output = disk.open(copy.resolve(file.getFileName()))) {
      Removal.destroyFrom(output, 0);
      long position = 0;
      for (int read = 1; read > 0; position += read) {
        read = input.read(buffer.clear(), position);
        output.write(buffer.flip(), position);
      }
      // That of a producer snapshot says which producers have expired early.
      disk.setLastModifiedMs(copy.resolve(file.getFileName()), disk.lastModifiedMs(file));
      output.force();
    }
  }
}
