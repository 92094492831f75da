package dev.ritsem.broker.log.recovery;

import dev.ritsem.broker.log.damage.DamageMap;
import dev.ritsem.broker.log.damage.SetAsideRecords;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.Removal;
import dev.ritsem.broker.log.epoch.KnownEpochs;
import dev.ritsem.broker.log.segment.SegmentBounds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finishes what a process began that died while it put a cleaned segment in place. The order of
 * names that {@code SegmentChain#replace} gives decides: from the moment on at which the new
 * records are called {@code .log.swap}, they count; they are whole and durable before. So those
 * whose place they take are set aside, from the new segment's base up to its {@linkplain #endMark
 * end mark}. Without a {@code .log.swap}, the old ones count, and other {@code .swap} files go.
 * Each step may be the last one again.
 */
public final class InterruptedSwap {
  private static final Logger LOG = LoggerFactory.getLogger(InterruptedSwap.class);
  private static final List<String> INDEXES =
      List.of(LogFileNames.OFFSET_INDEX, LogFileNames.TIME_INDEX, LogFileNames.TRANSACTION_INDEX);

  private static final Pattern END_MARK = Pattern.compile("(\\d{20})\\.(\\d{1,18})\\.swap");

  private final Disk disk;
  private final Path directory;
  private final SetAsideRecords setAside;

  private InterruptedSwap(Disk disk, Path directory, SetAsideRecords setAside) {
    this.disk = disk;
    this.directory = directory;
    this.setAside = setAside;
  }

  /** Whether a file is part of one. */
  static boolean isPart(Disk.Entry file) {
    return file.name().endsWith(LogFileNames.SWAP);
  }

  /**
   * The empty file that tells during a swap where the replaced segments end. No checksum covers the
   * offset of the last batch, so it must not decide which segments go.
   */
  public static Path endMark(Path directory, long baseOffset, long endOffset) {
    return LogFileNames.file(directory, baseOffset, "." + endOffset + LogFileNames.SWAP);
  }

  /** Brings a directory in order in which such files lie. */
  static void finish(Disk disk, Path directory, SetAsideRecords setAside) throws IOException {
    InterruptedSwap swap = new InterruptedSwap(disk, directory, setAside);
    List<Disk.Entry> files = disk.list(directory);
    for (Disk.Entry file : files) {
      if (isPart(file)) {
        OptionalLong base = LogFileNames.offset(withoutSwap(file), LogFileNames.LOG);
        if (base.isPresent()) {
          swap.finish(base.getAsLong(), file, files);
        }
      }
    }
    for (Disk.Entry left : disk.list(directory)) {
      if (isPart(left)) {
        Removal.delete(disk, left.path());
      }
    }
    disk.forceDirectory(directory);
  }

  private void finish(long baseOffset, Disk.Entry swap, List<Disk.Entry> files) throws IOException {
    OptionalLong marked = markedEnd(baseOffset, files);
    long endOffset =
        marked.isPresent() ? marked.getAsLong() : endOfBatches(swap, baseOffset, files);
    LOG.info(
        "{}: finishing an interrupted compaction of offsets {} to {}",
        directory,
        baseOffset,
        endOffset);
    for (Disk.Entry file : files) {
      OptionalLong old = LogFileNames.offset(file.name(), LogFileNames.LOG);
      if (old.isPresent() && old.getAsLong() >= baseOffset && old.getAsLong() < endOffset) {
        setAside.addSegment(file.path(), old.getAsLong());
        if (old.getAsLong() > baseOffset) {
          deleteIndexes(old.getAsLong());
        }
      }
    }
    for (String index : INDEXES) {
      Path swapped = LogFileNames.file(directory, baseOffset, index + LogFileNames.SWAP);
      if (disk.exists(swapped)) {
        Removal.rename(disk, swapped, LogFileNames.file(directory, baseOffset, index));
      }
    }
    Removal.rename(disk, swap.path(), LogFileNames.file(directory, baseOffset, LogFileNames.LOG));
  }

  private void deleteIndexes(long baseOffset) throws IOException {
    for (String index : INDEXES) {
      Removal.delete(disk, LogFileNames.file(directory, baseOffset, index));
    }
  }

  private static OptionalLong markedEnd(long baseOffset, List<Disk.Entry> files) {
    return files.stream()
        .map(file -> END_MARK.matcher(file.name()))
        .filter(mark -> mark.matches() && mark.group(1).equals(LogFileNames.of(baseOffset, "")))
        .mapToLong(mark -> Long.parseLong(mark.group(2)))
        .max();
  }

  /**
   * The offset after the last intact batch, for a swap without a mark, as Apache Kafka leaves it.
   */
  private long endOfBatches(Disk.Entry swap, long baseOffset, List<Disk.Entry> files)
      throws IOException {
    // Damaged headers must not reach the active segment, which compaction never replaces.
    long activeBase =
        files.stream()
            .mapToLong(file -> LogFileNames.offset(file.name(), LogFileNames.LOG).orElse(0))
            .max()
            .orElse(0);
    SegmentBounds bounds =
        SegmentBounds.complete(
            Math.toIntExact(swap.sizeInBytes()),
            Math.max(activeBase, baseOffset),
            KnownEpochs.NONE,
            /* compacted= */ true);
    try (DiskFile file = disk.openForReading(swap.path())) {
      return Math.max(baseOffset + 1, DamageMap.of(file, baseOffset, bounds).nextOffset());
    }
  }

  private static String withoutSwap(Disk.Entry file) {
    return file.name().substring(0, file.name().length() - LogFileNames.SWAP.length());
  }
}
