package dev.ritsem.log;

import dev.ritsem.log.config.LogConfig;
import dev.ritsem.log.disk.AtomicFile;
import dev.ritsem.log.disk.Disk;
import dev.ritsem.log.producer.ProducerStates;
import dev.ritsem.model.Clock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Removes records from the end of a log, and brings all that is derived from them in line. For the
 * log's writer; after an exception the state on disk is unknown.
 */
final class LogTruncation {
  private static final long ALL = -1L;

  private final Disk disk;
  private final Path directory;
  private final Clock clock;
  private final SegmentChain chain;
  private final ProducerStates producers;
  private final ProducerSnapshots snapshots;
  private final LeaderEpochFile epochs;
  private final LogFlusher flusher;
  private final LogIntegrity integrity;

  LogTruncation(
      Disk disk,
      Path directory,
      Clock clock,
      SegmentChain chain,
      ProducerStates producers,
      ProducerSnapshots snapshots,
      LeaderEpochFile epochs,
      LogFlusher flusher,
      LogIntegrity integrity) {
    this.integrity = integrity;
    this.disk = disk;
    this.directory = directory;
    this.clock = clock;
    this.chain = chain;
    this.producers = producers;
    this.snapshots = snapshots;
    this.epochs = epochs;
    this.flusher = flusher;
  }

  /**
   * Removes everything from an offset on; a batch that holds it goes as a whole.
   *
   * @return the new log end offset
   */
  long to(long offset, @Nullable Path aside, LogConfig config) throws IOException {
    long endOffset = chain.cut(offset, aside, config, clock.nowMs());
    snapshots.removeAfter(endOffset);
    endsAt(endOffset);
    return endOffset;
  }

  /** Removes everything; the next record gets the given offset. */
  void restartAt(long offset, @Nullable Path aside, LogConfig config) throws IOException {
    chain.restartAt(offset, aside, config, clock.nowMs());
    snapshots.removeAfter(ALL);
    flusher.startedAt(offset);
    endsAt(offset);
  }

  /**
   * Removes everything; the next record gets the given offset, and what was before it is in the
   * remote storage.
   *
   * @param known the leader epochs before the offset
   * @param snapshot the state of the producers at the offset
   */
  void restartAt(long offset, LeaderEpochs known, ByteBuffer snapshot, LogConfig config)
      throws IOException {
    // They come first: a log that begins here without them would take repeated batches again.
    AtomicFile.replaceDurably(disk, snapshots.at(offset), snapshot);
    epochs.replace(known);
    chain.restartAt(offset, null, config, clock.nowMs());
    snapshots.removeOthers(offset);
    flusher.startedAt(offset);
    endsAt(offset);
  }

  private void endsAt(long endOffset) throws IOException {
    flusher.truncated(endOffset, chain.firstBase());
    epochs.truncateTo(endOffset);
    producers.clear();
    integrity.replayedAcross(
        new ProducerReplay(disk, directory, producers, chain.list(), Long.MAX_VALUE)
            .upTo(endOffset, PartitionFiles.snapshots(disk, directory)));
  }
}
