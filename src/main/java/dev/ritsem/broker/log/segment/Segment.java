package dev.ritsem.broker.log.segment;

import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.Removal;
import dev.ritsem.broker.log.index.IndexFile;
import dev.ritsem.broker.log.index.OffsetIndex;
import dev.ritsem.broker.log.index.TimeIndex;
import dev.ritsem.broker.log.index.TransactionIndex;
import dev.ritsem.broker.log.manifest.SealedSegment;
import dev.ritsem.broker.log.read.PublishedView;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A part of a log: a .log file with its three indexes, named after its first offset. Only the log's
 * writer appends, and only to the last segment, the active one. Any thread reads up to the end of
 * its {@link PublishedView}.
 */
public final class Segment {
  /** Bytes of the largest segment: positions are ints. */
  private static final long BYTES_MAX = Integer.MAX_VALUE;

  /** The checksum of a segment without batches. */
  public static final long EMPTY_CHECKSUM = 1;

  public static final long UNKNOWN_CHECKSUM = 0;

  private final Disk disk;
  private final Path directory;
  private final long baseOffset;
  private final SegmentFile file;
  private final OffsetIndex offsetIndex;
  private final TimeIndex timeIndex;
  private final TransactionIndex transactionIndex;

  // State for appends to the active segment. Of a closed segment only the size is used.
  private int sizeInBytes;
  private int bytesSinceIndexEntry;
  private int indexEntries;
  private long maxTimestamp = RecordBatch.NO_TIMESTAMP;
  private long offsetOfMaxTimestamp = -1;
  private long firstTimestamp = RecordBatch.NO_TIMESTAMP;
  private long createdMs;
  private boolean sizeKnown = true;
  private volatile boolean mayHaveGaps = true;

  private final SegmentHealth health = new SegmentHealth();

  /** See {@link SealedSegment#checksum}. */
  private volatile long checksum = UNKNOWN_CHECKSUM;

  /** Null until a reader needs them. */
  private volatile @Nullable HeaderChecksums headerChecksums;

  private Segment(
      Disk disk,
      Path directory,
      long baseOffset,
      Path file,
      OffsetIndex offsetIndex,
      TimeIndex timeIndex,
      TransactionIndex transactionIndex) {
    this.disk = disk;
    this.directory = directory;
    this.baseOffset = baseOffset;
    this.file = new SegmentFile(disk, file);
    this.offsetIndex = offsetIndex;
    this.timeIndex = timeIndex;
    this.transactionIndex = transactionIndex;
  }

  /** A new, empty segment. Files of its name are emptied. */
  public static Segment create(Disk disk, Path directory, long baseOffset, long nowMs)
      throws IOException {
    Path transactions = path(directory, baseOffset, LogFileNames.TRANSACTION_INDEX);
    Removal.delete(disk, transactions);
    Segment segment =
        new Segment(
            disk,
            directory,
            baseOffset,
            path(directory, baseOffset, LogFileNames.LOG),
            OffsetIndex.create(
                disk, path(directory, baseOffset, LogFileNames.OFFSET_INDEX), baseOffset),
            TimeIndex.create(
                disk, path(directory, baseOffset, LogFileNames.TIME_INDEX), baseOffset),
            TransactionIndex.of(disk, transactions, false));
    Removal.openEmpty(disk, segment.file.path()).close();
    segment.createdMs = nowMs;
    segment.mayHaveGaps = false;
    segment.checksum = EMPTY_CHECKSUM;
    return segment;
  }

  /**
   * Creates an empty segment for compaction, which fills it and then gives the files their final
   * names by {@link #rename}.
   *
   * @param withTransactionIndex whether to create a .txnindex even if it stays empty, because it
   *     must replace that of the old segment
   */
  public static Segment createCleaned(
      Disk disk, Path directory, long baseOffset, boolean withTransactionIndex) throws IOException {
    Path log = path(directory, baseOffset, LogFileNames.LOG + LogFileNames.CLEANED);
    Path offsets = path(directory, baseOffset, LogFileNames.OFFSET_INDEX + LogFileNames.CLEANED);
    Path times = path(directory, baseOffset, LogFileNames.TIME_INDEX + LogFileNames.CLEANED);
    Path transactions =
        path(directory, baseOffset, LogFileNames.TRANSACTION_INDEX + LogFileNames.CLEANED);
    Removal.delete(disk, transactions);
    Segment segment =
        new Segment(
            disk,
            directory,
            baseOffset,
            log,
            OffsetIndex.create(disk, offsets, baseOffset),
            TimeIndex.create(disk, times, baseOffset),
            TransactionIndex.of(disk, transactions, false));
    if (withTransactionIndex) {
      segment.transactionIndex.create();
    }
    Removal.openEmpty(disk, log).close();
    segment.checksum = EMPTY_CHECKSUM;
    return segment;
  }

  /**
   * A segment that is on the disk. Nothing is read yet.
   *
   * @param hasTransactionIndex whether there is a .txnindex
   */
  public static Segment existing(
      Disk disk, Path directory, long baseOffset, int sizeInBytes, boolean hasTransactionIndex) {
    Segment segment =
        new Segment(
            disk,
            directory,
            baseOffset,
            path(directory, baseOffset, LogFileNames.LOG),
            OffsetIndex.of(
                disk, path(directory, baseOffset, LogFileNames.OFFSET_INDEX), baseOffset),
            TimeIndex.of(disk, path(directory, baseOffset, LogFileNames.TIME_INDEX), baseOffset),
            TransactionIndex.of(
                disk,
                path(directory, baseOffset, LogFileNames.TRANSACTION_INDEX),
                hasTransactionIndex));
    segment.sizeInBytes = sizeInBytes;
    return segment;
  }

  public long baseOffset() {
    return baseOffset;
  }

  public SegmentFile file() {
    return file;
  }

  public SegmentHealth health() {
    return health;
  }

  /**
   * Reads the batches between two positions of the open file, without those that are known to be
   * damaged.
   */
  public BatchScanner scanner(DiskFile open, int start, int end, ByteBuffer buffer) {
    return new BatchScanner(open, start, end, buffer).skipping(health.damage());
  }

  /** The file lacks batches at its end, and the manifest does not say how many bytes. */
  public void sizeIsUnknown() {
    sizeKnown = false;
  }

  public boolean isSizeKnown() {
    return sizeKnown;
  }

  public long checksum() {
    return checksum;
  }

  /** Sets the checksum of a closed segment: from the manifest, or after it was verified. */
  public void setChecksum(long known) {
    if (known != checksum) {
      checksum = known;
      headerChecksums = null;
    }
  }

  /** Whether this segment is known to have another checksum at this size. */
  public boolean contradicts(long computed, int bytes) {
    return isSealedAt(bytes) && checksum != UNKNOWN_CHECKSUM && computed != checksum;
  }

  /** False if the checksum contradicts the headers between two positions. Blocks. */
  public boolean mayHaveHeaders(DiskFile open, int from, int to) throws IOException {
    if (!health.isSealed() || checksum == UNKNOWN_CHECKSUM) {
      return true;
    }
    HeaderChecksums known = headerChecksums;
    if (known == null) {
      known = new HeaderChecksums(sizeInBytes, checksum);
      headerChecksums = known;
    }
    return known.confirm(open, from, to);
  }

  /** False if the segment is known to have been neither compacted nor copied with gaps. */
  public boolean mayHaveGaps() {
    return mayHaveGaps;
  }

  public void setMayHaveGaps(boolean possible) {
    mayHaveGaps = possible;
  }

  /** Whether this segment is closed, with this size. */
  public boolean isSealedAt(int bytes) {
    return health.isSealed() && bytes == sizeInBytes;
  }

  /** Adds a batch to a segment's checksum, which is odd, so that it is never unknown. */
  public static long checksumAfter(long checksum, RecordBatch batch) {
    long fields =
        batch.baseOffset() * 0x9E3779B97F4A7C15L
            + ((long) batch.partitionLeaderEpoch() << Integer.SIZE | batch.sizeInBytes());
    long mixed = (checksum ^ fields) * 0xBF58476D1CE4E5B9L;
    return (mixed ^ (mixed >>> Integer.SIZE)) | 1;
  }

  public OffsetIndex offsetIndex() {
    return offsetIndex;
  }

  public TimeIndex timeIndex() {
    return timeIndex;
  }

  /** The offset, time and transaction index. */
  public List<IndexFile> indexFiles() {
    return List.of(offsetIndex.file(), timeIndex.file(), transactionIndex.file());
  }

  /** Sets who is told, on any thread, about suspicion, damage and indexes to rebuild. */
  public void reportTo(Runnable listener) {
    health.reportTo(listener);
    indexFiles().forEach(index -> index.reportDamageTo(listener));
  }

  /** An entry contradicts its batch: readers do not use the indexes until they are rebuilt. */
  public void indexIsDamaged() {
    offsetIndex.file().markDamaged("an entry does not match its batch");
    timeIndex.file().markDamaged("an entry does not match its batch");
  }

  /** Readers may use the offset and time index again: all batches are in them. */
  public void indexesRebuilt() {
    offsetIndex.file().endRebuild();
    timeIndex.file().endRebuild();
  }

  /** Whether the offset or the time index is damaged. */
  public boolean hasDamagedIndex() {
    return offsetIndex.file().damage() != null || timeIndex.file().damage() != null;
  }

  public boolean hasDamagedTransactionIndex() {
    return transactionIndex.file().damage() != null;
  }

  /** See {@link IndexFile#isForeign}. */
  public boolean hasForeignIndexes() {
    return indexFiles().stream().anyMatch(IndexFile::isForeign);
  }

  /** Reads the index files completely, notes their damage, and counts the damaged ones. Blocks. */
  public int verifyIndexes() throws IOException {
    int damaged = 0;
    for (IndexFile index : indexFiles()) {
      boolean exists = index != transactionIndex.file() || transactionIndex.isPresent();
      if (index.damage() != null || (exists && index.verify())) {
        damaged++;
      }
    }
    return damaged;
  }

  public TransactionIndex transactionIndex() {
    return transactionIndex;
  }

  /** Bytes of whole batches. Of the active segment this is for the writer only. */
  public int sizeInBytes() {
    return sizeInBytes;
  }

  /** The largest timestamp appended so far, or -1. Only of a segment whose tail was loaded. */
  public long maxTimestamp() {
    return maxTimestamp;
  }

  /** The largest timestamp of the first batch, or -1 if it is not known. */
  long firstTimestamp() {
    return firstTimestamp;
  }

  long createdMs() {
    return createdMs;
  }

  /** Bytes of the offset index, written or not. */
  int indexBytes() {
    return indexEntries * OffsetIndex.ENTRY_BYTES;
  }

  /** When the .log file was last written, ms since the epoch. */
  public long lastModifiedMs() throws IOException {
    return disk.lastModifiedMs(file.path());
  }

  /** Whether bytes can be appended without leaving what positions and index entries can express. */
  public boolean fits(int bytes, long lastOffset) {
    return sizeInBytes + (long) bytes <= BYTES_MAX && lastOffset - baseOffset <= Integer.MAX_VALUE;
  }

  /**
   * Appends batches whose offsets are assigned. If it fails, the file may be longer than before by
   * part of them: {@link #cutTornBytes} removes that.
   *
   * @param batches from position to limit; the position stays
   */
  public void append(ByteBuffer batches, DiskFile open) throws IOException {
    open.write(batches.duplicate(), sizeInBytes);
  }

  /** Updates the size after an append; never fails. */
  public void appended(ByteBuffer batches, int indexIntervalBytes) {
    long sum = checksum;
    for (int at = batches.position(); at < batches.limit(); ) {
      RecordBatch batch = RecordBatch.at(batches, at);
      int size = batch.sizeInBytes();
      index(batch, sizeInBytes, size, indexIntervalBytes);
      sum = sum == UNKNOWN_CHECKSUM ? sum : checksumAfter(sum, batch);
      sizeInBytes += size;
      at += size;
    }
    checksum = sum;
  }

  /** Adds a batch to the indexes, and updates the largest timestamp. */
  void index(RecordBatch batch, int position, int size, int indexIntervalBytes) {
    long timestamp = batch.newestRecordTimestamp();
    long lastOffset = batch.lastOffset();
    if (position == 0) {
      firstTimestamp = batch.maxTimestamp();
    }
    if (timestamp > maxTimestamp) {
      maxTimestamp = timestamp;
      offsetOfMaxTimestamp = lastOffset;
    }
    if (bytesSinceIndexEntry > indexIntervalBytes) {
      try {
        offsetIndex.append(lastOffset, position);
        indexEntries++;
        indexMaxTimestamp();
      } catch (IOException e) {
        // A missing index entry makes reads slower, not wrong.
        return;
      } finally {
        bytesSinceIndexEntry = 0;
      }
    }
    bytesSinceIndexEntry += size;
  }

  private void indexMaxTimestamp() throws IOException {
    if (maxTimestamp >= 0) {
      timeIndex.appendIfNewer(maxTimestamp, offsetOfMaxTimestamp);
    }
  }

  /** Removes what a failed append may have left after the last whole batch. */
  public void cutTornBytes(DiskFile open) throws IOException {
    Removal.destroyFrom(open, sizeInBytes);
  }

  /**
   * Begins to rebuild the indexes: removes their entries; {@link #index} adds the batches again.
   */
  public void resetIndexes() throws IOException {
    offsetIndex.file().beginRebuild();
    timeIndex.file().beginRebuild();
    bytesSinceIndexEntry = 0;
    indexEntries = 0;
    maxTimestamp = RecordBatch.NO_TIMESTAMP;
    offsetOfMaxTimestamp = -1;
    firstTimestamp = RecordBatch.NO_TIMESTAMP;
  }

  /** Drops what the indexes hold of batches from a position on, the first of them at an offset. */
  public void truncateIndexes(int position, long endOffset) throws IOException {
    offsetIndex.truncateToPosition(position);
    timeIndex.truncateToOffset(endOffset);
    transactionIndex.truncateToOffset(endOffset);
  }

  /** Sets the size of the complete batches. */
  public void setSizeInBytes(int bytes) {
    sizeInBytes = bytes;
  }

  /** Restores the state for appends from the batches on disk. */
  void resume(
      long firstBatchTimestamp,
      long largestTimestamp,
      long itsOffset,
      int sinceIndexEntry,
      int entries) {
    firstTimestamp = firstBatchTimestamp;
    maxTimestamp = largestTimestamp;
    offsetOfMaxTimestamp = itsOffset;
    bytesSinceIndexEntry = sinceIndexEntry;
    indexEntries = entries;
  }

  public void setCreatedMs(long ms) {
    createdMs = ms;
  }

  /** Opens the file of a segment that was found on the disk, to append to it. */
  public DiskFile openForAppends() throws IOException {
    return file.acquireForWriting();
  }

  /** Writes the indexes as a closed segment has them: the last time entry is the largest one. */
  public void writeIndexes() throws IOException {
    indexMaxTimestamp();
    for (IndexFile index : indexFiles()) {
      index.write();
    }
  }

  /** Releases the memory of the indexes. */
  public void unloadIndexes() {
    indexFiles().forEach(IndexFile::unload);
  }

  /** Makes records and, of a closed segment, indexes survive a crash of the machine. Blocks. */
  public void force(boolean closed) throws IOException {
    forceRecords();
    if (closed) {
      forceIndexes();
    } else {
      forceTransactionIndex();
    }
  }

  public void forceRecords() throws IOException {
    DiskFile open = file.acquire();
    try {
      open.force();
    } finally {
      file.release();
    }
  }

  public void forceIndexes() throws IOException {
    offsetIndex.file().force();
    timeIndex.file().force();
    forceTransactionIndex();
  }

  private void forceTransactionIndex() throws IOException {
    if (transactionIndex.isPresent()) {
      transactionIndex.file().force();
    }
  }

  /**
   * Gives the files of a cleaned segment the names of a segment and a suffix. The .log comes last:
   * where it is under a name, its indexes are.
   */
  public void rename(String suffix) throws IOException {
    offsetIndex.file().rename(path(directory, baseOffset, LogFileNames.OFFSET_INDEX + suffix));
    timeIndex.file().rename(path(directory, baseOffset, LogFileNames.TIME_INDEX + suffix));
    transactionIndex
        .file()
        .rename(path(directory, baseOffset, LogFileNames.TRANSACTION_INDEX + suffix));
    file.rename(path(directory, baseOffset, LogFileNames.LOG + suffix));
  }

  /** Sets the modification time of the records; for compacted files. */
  public void setLastModifiedMs(long ms) throws IOException {
    disk.setLastModifiedMs(file.path(), ms);
  }

  /** Renames the files so that they count as removed; readers that hold the records go on. */
  public void markDeleted() throws IOException {
    markDeleted(LogFileNames.withSuffix(file.path(), LogFileNames.DELETED));
  }

  /** Removes the segment from its log, but keeps its records in another directory. */
  public void setAside(Path aside) throws IOException {
    markDeleted(path(aside, baseOffset, LogFileNames.LOG));
    deleteIndexes();
  }

  private void markDeleted(Path records) throws IOException {
    health.removed();
    // The .log goes first: an index without records is swept away at the next start, records
    // without an index would be given a new one.
    file.retire(records);
    for (IndexFile index : indexFiles()) {
      index.rename(LogFileNames.withSuffix(index.path(), LogFileNames.DELETED));
    }
  }

  /** Removes the files under their current names. */
  public void deleteFiles() throws IOException {
    Removal.destroy(disk, file.path());
    deleteIndexes();
  }

  public void deleteIndexes() throws IOException {
    Removal.delete(disk, offsetIndex.file().path());
    Removal.delete(disk, timeIndex.file().path());
    Removal.delete(disk, transactionIndex.file().path());
  }

  /** Creates another object for the same files, to append to them. */
  public Segment reopened() {
    Segment again =
        existing(disk, directory, baseOffset, sizeInBytes, transactionIndex.isPresent());
    again.createdMs = createdMs;
    again.mayHaveGaps = mayHaveGaps;
    IndexChecksums.Line.of(this).applyTo(again);
    return again;
  }

  /** Reads the content of the .log file. */
  public int fileBytes() throws IOException {
    DiskFile open = file.acquire();
    try {
      return Math.toIntExact(open.size());
    } finally {
      file.release();
    }
  }

  @Override
  public String toString() {
    return file.path().toString();
  }

  private static Path path(Path directory, long baseOffset, String suffix) {
    return LogFileNames.file(directory, baseOffset, suffix);
  }
}
