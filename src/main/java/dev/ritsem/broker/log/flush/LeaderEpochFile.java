package dev.ritsem.broker.log.flush;

import dev.ritsem.broker.log.disk.AtomicFile;
import dev.ritsem.broker.log.disk.CheckpointFile;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.epoch.LeaderEpochs;
import dev.ritsem.broker.log.recovery.LogLoader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The leader epochs of a log, and their file {@code leader-epoch-checkpoint}; like Kafka's
 * LeaderEpochFileCache. An epoch without records is kept in memory only: a restart does not need
 * it, and a node begins to lead thousands of logs at once. For the log's writer.
 */
public final class LeaderEpochFile {
  /** The death of the process cannot tear a write within one page. */
  private static final int PAGE_BYTES = 4096;

  private final Disk disk;
  private final Path file;
  private final LogFlusher flusher;
  private LeaderEpochs epochs;

  /** The content of the file. */
  private LeaderEpochs written;

  public LeaderEpochFile(Disk disk, Path directory, LogFlusher flusher, LeaderEpochs written) {
    this.disk = disk;
    this.file = directory.resolve(LogFileNames.LEADER_EPOCHS);
    this.flusher = flusher;
    this.epochs = written;
    this.written = written;
  }

  /** The text of the file: a line for each epoch, with its first offset. */
  public static String text(LeaderEpochs epochs) {
    return CheckpointFile.text(
        epochs.entries().stream().map(entry -> entry.epoch() + " " + entry.startOffset()).toList());
  }

  /**
   * Reads such a file.
   *
   * @throws CorruptFileException if the text is not one that {@link #text} makes
   */
  public static LeaderEpochs read(Disk disk, Path file) throws IOException {
    List<LeaderEpochs.Entry> entries = new ArrayList<>();
    for (String[] fields : CheckpointFile.readLines(disk, file, 2)) {
      entries.add(
          new LeaderEpochs.Entry(
              CheckpointFile.smallNumber(file, fields[0]), CheckpointFile.number(file, fields[1])));
    }
    return LeaderEpochs.of(entries);
  }

  public LeaderEpochs epochs() {
    return epochs;
  }

  /** The newest epoch in the file; see {@link LeaderEpochs#latest}. */
  public int writtenLatest() {
    return written.latest();
  }

  /** Keeps changed epochs in memory until the next write. */
  public void remember(LeaderEpochs changed) {
    epochs = changed;
  }

  /**
   * Writes changed epochs, without waiting for the disk.
   *
   * @return whether the file has changed
   */
  public boolean write(LeaderEpochs changed) {
    boolean differs = !changed.equals(written);
    if (differs) {
      try {
        if (!extendInPlace(changed)) {
          AtomicFile.replace(disk, file, text(changed));
          flusher.nameAdded();
        }
      } catch (IOException e) {
        throw new LogIoException("write", file, e);
      }
      written = changed;
      flusher.epochsChanged();
    }
    epochs = changed;
    return differs;
  }

  /**
   * Adds epochs with a single write. After each leader change this runs on an event loop for every
   * partition, and a rename over an existing file waits for the disk on ext4. After a power loss
   * the content is as unreliable as that of an unflushed replacement, so {@link LogLoader} checks
   * it against the manifest and the batches.
   *
   * @return false if the file must be replaced instead
   */
  private boolean extendInPlace(LeaderEpochs changed) throws IOException {
    int kept = written.entries().size();
    if (kept == 0
        || changed.entries().size() <= kept
        || !changed.entries().subList(0, kept).equals(written.entries())) {
      return false;
    }
    ByteBuffer content = StandardCharsets.UTF_8.encode(text(changed));
    if (content.remaining() > PAGE_BYTES) {
      return false;
    }
    try (DiskFile target = disk.open(file)) {
      target.write(content, 0);
    }
    return true;
  }

  /**
   * Removes the epochs that begin at or after the new end of the log, durably: they must not come
   * back beside records that are yet to be written. Also makes the removal of files durable.
   */
  public void truncateTo(long endOffset) throws IOException {
    replace(epochs.truncatedTo(endOffset));
  }

  /** Durable when this returns. */
  public void replace(LeaderEpochs changed) throws IOException {
    epochs = changed;
    AtomicFile.replaceDurably(disk, file, text(epochs));
    written = epochs;
  }
}
