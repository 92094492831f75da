package dev.ritsem.broker.log.read;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.OffsetAndEpoch;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.LogIntegrity;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.damage.SegmentVerifier;
import dev.ritsem.broker.log.disk.CorruptFileException;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.epoch.LeaderEpochs;
import dev.ritsem.broker.log.index.AbortedTransaction;
import dev.ritsem.broker.log.index.OffsetIndex;
import dev.ritsem.broker.log.index.TransactionIndex;
import dev.ritsem.broker.log.segment.Damage;
import dev.ritsem.broker.log.segment.RecentFiles;
import dev.ritsem.broker.log.segment.Segment;
import dev.ritsem.broker.log.segment.SegmentBounds;
import dev.ritsem.broker.log.segment.SegmentFile;
import dev.ritsem.broker.log.segment.SegmentLookup;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The view that a log's writer publishes after each change: the offsets, the segments, and the
 * readable size of the active one. It is one small object, because each append creates one.
 *
 * @param source the constant state of the log
 * @param segments oldest first, at least one, the last is the active one; never changed
 * @param activeBytes how much of the active segment holds whole batches
 * @param tailOffset first offset of the newest append, or -1: readers at the tail request it, and
 *     need no lookup
 * @param tailPosition where that append begins in the active segment
 */
public record PublishedView(
    Source source,
    List<Segment> segments,
    int activeBytes,
    long tailOffset,
    int tailPosition,
    long logStartOffset,
    long highWatermark,
    long lastStableOffset,
    long logEndOffset,
    long sizeInBytes,
    LeaderEpochs epochs,
    PurgeMark purgeMark)
    implements LogView {

  /** Bytes before the log end that are assumed to be in the page cache. */
  private static final int RECENT_BYTES = 16 << 20;

  /** A prefetch serves several reads, but a small read must not cost much. */
  private static final int READS_PER_PREFETCH = 8;

  private static final int PREFETCH_BYTES_MIN = 64 << 10;
  private static final int PREFETCH_BYTES_MAX = 8 << 20;

  /**
   * The state that all views of a log share.
   *
   * @param isInOtherTopic see {@link LogIntegrity#isInOtherTopic}
   */
  public record Source(
      String name,
      Supplier<LogConfig> config,
      RecentFiles recentFiles,
      ReadAheads readAheads,
      AttachedRemote remote,
      BooleanSupplier isInOtherTopic) {}

  /** The remote log that was attached last, as long as it is of the log's tiered epoch. */
  public static final class AttachedRemote {
    private volatile RemoteLog log = RemoteLog.UNKNOWN;
    private volatile int tieredEpoch;

    public AttachedRemote(int tieredEpoch) {
      this.tieredEpoch = tieredEpoch;
    }

    public void inEpoch(int epoch) {
      tieredEpoch = epoch;
    }

    RemoteLog get() {
      RemoteLog attached = log;
      return attached.tieredEpoch() == tieredEpoch ? attached : RemoteLog.UNKNOWN;
    }

    public void set(RemoteLog attached) {
      log = attached;
    }
  }

  @Override
  public RemoteLog remote() {
    return source.remote().get();
  }

  @Override
  public long localLogStartOffset() {
    return Math.max(logStartOffset, segments.get(0).baseOffset());
  }

  /**
   * The end of the records that the remote log has. 0 after an unclean election, until the remote
   * segments are looked up again: they have other records at the same offsets.
   */
  public long copiedUpTo() {
    RemoteLog copy = remote();
    long end = copy.endOffset();
    int epoch = epochs.epochAt(end - 1);
    boolean isSame = end <= logEndOffset && (epoch < 0 || epoch == copy.endEpoch());
    return isSame ? end : 0;
  }

  @Override
  public long replicaStartOffset() {
    long copied = copiedUpTo();
    return copied < localLogStartOffset()
        ? localLogStartOffset()
        : Math.max(logStartOffset, segments.get(floor(copied)).baseOffset());
  }

  @Override
  public LogRead read(long offset, int maxBytes, boolean atLeastOneBatch, long upToOffset) {
    return read(offset, maxBytes, atLeastOneBatch, upToOffset, /* isForRepair= */ false);
  }

  /**
   * Reads batches, for a consumer or for a repair.
   *
   * @param isForRepair whether to return batches with doubtful offsets, which a patch checks itself
   */
  public LogRead read(
      long offset, int maxBytes, boolean atLeastOneBatch, long upToOffset, boolean isForRepair) {
    if (offset < logStartOffset || offset > logEndOffset) {
      throw outOfRange(offset);
    }
    long end = Math.min(upToOffset, logEndOffset);
    if (offset >= end) {
      return LogRead.empty(offset);
    }
    if (offset < segments.get(0).baseOffset()) {
      return remote().read(offset, maxBytes, atLeastOneBatch, end);
    }

    for (int index = floor(offset); index < segments.size(); index++) {
      Segment segment = segments.get(index);
      if (!isForRepair && segment.health().hasDoubtfulOffsets(logStartOffset)) {
        throw damaged(segment.baseOffset(), endOffsetOf(index));
      }
      try {
        LogRead found = new SegmentRead(this, index, offset, maxBytes, atLeastOneBatch).upTo(end);
        if (found != null) {
          return found;
        }
        // All of that segment ends before the offset: what follows begins in the next one.
      } catch (NoSuchFileException e) {
        if (segment.health().isRemoved()) {
          throw outOfRange(offset);
        }
        segment.health().suspect();
        throw damaged(segment.baseOffset(), endOffsetOf(index));
      } catch (IOException e) {
        throw new LogIoException("read", segment.file().path(), e);
      }
    }
    return LogRead.empty(offset);
  }

  @Override
  public boolean isGap(OffsetRange offsets) {
    if (!source.config().get().compacts() || offsets.from() < localLogStartOffset()) {
      return false;
    }
    for (int index = floor(offsets.from()); index < segments.size(); index++) {
      OptionalLong next = baseOffsetFrom(index, offsets.from());
      if (next.isPresent()) {
        return next.getAsLong() >= offsets.to() && mayBeginAt(index, next.getAsLong(), offsets);
      }
      if (segments.get(index).health().isSuspect()) {
        return false;
      }
    }
    // A log without a journal has not noticed that its last segments are empty.
    return offsets.to() <= logEndOffset;
  }

  /** A damaged base offset looks like a gap. Then the segment becomes suspect. */
  private boolean mayBeginAt(int index, long baseOffset, OffsetRange gap) {
    Segment segment = segments.get(index);
    boolean isPossible =
        baseOffset < endOffsetOf(index)
            && (segment.mayHaveGaps() || baseOffset <= Math.max(segment.baseOffset(), gap.from()));
    if (!isPossible) {
      segment.health().suspect();
    }
    return isPossible;
  }

  /** Where the batch or the damaged range with a local offset begins. Blocks. */
  public long baseOffsetOfBatchWith(long offset) {
    return baseOffsetFrom(floor(offset), offset).orElse(offset);
  }

  /** Where a segment's first batch or damaged range begins that ends after an offset. */
  private OptionalLong baseOffsetFrom(int index, long offset) {
    Segment segment = segments.get(index);
    Damage damage = segment.health().damageFrom(offset);
    if (damage != null && damage.offsets().from() <= Math.max(offset, segment.baseOffset())) {
      return OptionalLong.of(damage.offsets().from());
    }
    try {
      DiskFile file = open(index);
      try {
        int position =
            SegmentLookup.positionOf(
                segment, file, Math.max(offset, segment.baseOffset()), bytesOf(index));
        if (damage != null
            && (position == SegmentLookup.NOT_FOUND || position > damage.position())) {
          return OptionalLong.of(damage.offsets().from());
        }
        return position == SegmentLookup.NOT_FOUND
            ? OptionalLong.empty()
            : OptionalLong.of(SegmentLookup.baseOffset(file, position));
      } finally {
        segment.file().release();
      }
    } catch (IOException e) {
      throw new LogIoException("read", segment.file().path(), e);
    }
  }

  @Override
  public boolean mayBlock(long offset) {
    return offset >= localLogStartOffset()
        && offset < logEndOffset
        && !isRecent(offset)
        && source.readAheads().verifiedUpTo(offset) == offset;
  }

  @Override
  public boolean isRecent(long offset) {
    return source.readAheads().isFresh(offset)
        && (offset == tailOffset
            || (offset >= active().baseOffset()
                && (activeBytes <= RECENT_BYTES
                    || indexedPosition(offset) >= activeBytes - RECENT_BYTES)));
  }

  /** Whether a read gets to an offset near the log end that is no longer fresh. */
  boolean isWithinReach(long offset, long later, int maxBytes) {
    int position = indexedPosition(offset);
    return position >= Math.max(0, activeBytes - RECENT_BYTES)
        && indexedPosition(later) - position < maxBytes
        && !isRecent(later);
  }

  private Segment active() {
    return segments.getLast();
  }

  /** About where an offset is in the active segment; -1 if it is not there. */
  private int indexedPosition(long offset) {
    if (offset < active().baseOffset()) {
      return -1;
    }
    try {
      OffsetIndex.Entry floor = active().offsetIndex().floor(offset);
      return floor == null ? 0 : floor.position();
    } catch (IOException e) {
      // The following read fails in the same way and reports it.
      return -1;
    }
  }

  @Override
  public void readAhead(long offset, int maxBytes) {
    if (offset < localLogStartOffset() || offset >= logEndOffset) {
      return;
    }
    long wanted =
        Math.min(
            PREFETCH_BYTES_MAX, Math.max(PREFETCH_BYTES_MIN, (long) READS_PER_PREFETCH * maxBytes));
    int index = floor(offset);
    try {
      long from = offset;
      long end = offset;
      // Apache Kafka's compaction leaves segments that are empty, or end before the next one
      // begins.
      for (boolean found = false; !found; ) {
        VerifiedPrefetch prefetch = new VerifiedPrefetch(this, index);
        end = prefetch.from(end, (int) Math.max(wanted, maxBytes));
        // Readers ask for the start of the batch.
        from = end > offset ? Math.min(from, prefetch.foundBaseOffset()) : from;
        found =
            prefetch.hasFoundBatch() || end < endOffsetOf(index) || index == segments.size() - 1;
        index += found ? 0 : 1;
      }
      source.readAheads().add(from, end, segments.get(index).health());
    } catch (IOException e) {
      throw new LogIoException("read ahead", segments.get(index).file().path(), e);
    }
  }

  /** Verifies what this view has of a segment. */
  public SegmentVerifier verifier(int index) {
    return verifier(index, bytesOf(index), endOffsetOf(index));
  }

  SegmentVerifier verifier(int index, int endPosition, long endOffset) {
    Segment segment = segments.get(index);
    SegmentBounds bounds =
        SegmentBounds.ofOpenLog(segment, endPosition, endOffset, epochs, source.config().get());
    return new SegmentVerifier(segment, bounds);
  }

  /** Verifies a whole segment at once, and notes the result. Blocks. */
  public SegmentVerifier verify(int index) throws IOException {
    SegmentVerifier verifier = verifier(index);
    verifier.verify(Integer.MAX_VALUE);
    verified(index, verifier);
    return verifier;
  }

  /** Notes the result of a verifier that has read a whole segment. */
  public void verified(int index, SegmentVerifier done) {
    Segment segment = segments.get(index);
    if (segment.health().isRemoved()) {
      return;
    }
    List<Damage> damage = new ArrayList<>(done.damage());
    if (damage.isEmpty() && index < segments.size() - 1) {
      segment.setChecksum(done.checksum());
    }
    // A newer view may have found damage in what was appended since.
    segment.health().damage().stream()
        .filter(known -> known.position() >= bytesOf(index) && !done.damage().contains(known))
        .forEach(damage::add);
    segment.health().verified(damage, done.findingsAtStart());
  }

  /** False if the file of a segment was removed, although it may still be open. Blocks. */
  public boolean isOnDisk(int index) throws IOException {
    return segments.get(index).file().sizeOnDisk() >= 0;
  }

  public LogHistory history() {
    return new LogHistory(segments, epochs);
  }

  /**
   * Whether the log has remote records and has lost the state of their producers. Its transaction
   * indexes and later snapshots may then lack transactions that began there.
   */
  public boolean lacksRemoteProducers() {
    Segment first = segments.get(0);
    return first.health().lacksSnapshot() && logStartOffset < first.baseOffset();
  }

  @Override
  public List<AbortedTransaction> abortedTransactions(long fromOffset, long upToOffset) {
    List<AbortedTransaction> overlapping = new ArrayList<>();
    long localOffset = segments.get(0).baseOffset();
    if (fromOffset < localOffset) {
      if (lacksRemoteProducers()) {
        throw new WireException(
            ErrorCode.KAFKA_STORAGE_ERROR,
            "The transactions of partition %s are being restored from remote storage on this broker"
                .formatted(source.name()));
      }
      overlapping.addAll(remote().abortedTransactions(fromOffset, upToOffset, localOffset));
    }
    for (int index = Math.max(0, floor(fromOffset)); index < segments.size(); index++) {
      TransactionIndex transactions = segments.get(index).transactionIndex();
      try {
        if (transactions.collect(fromOffset, upToOffset, overlapping)) {
          break;
        }
      } catch (CorruptFileException e) {
        throw new WireException(
            ErrorCode.KAFKA_STORAGE_ERROR,
            "A transaction index of partition %s is being rebuilt on this broker"
                .formatted(source.name()));
      } catch (IOException e) {
        throw new LogIoException("read", transactions.file().path(), e);
      }
    }
    return overlapping;
  }

  @Override
  public Optional<TimestampAndOffset> offsetForTimestamp(long timestampMs) {
    return new TimeLookup(this).firstAtOrAfter(timestampMs);
  }

  @Override
  public Optional<TimestampAndOffset> maxTimestampOffset() {
    return new TimeLookup(this).newest();
  }

  @Override
  public OffsetAndEpoch endOffsetFor(int leaderEpoch) {
    return epochs.endOffsetFor(leaderEpoch, logEndOffset);
  }

  @Override
  public int epochAt(long offset) {
    return epochs.epochAt(offset);
  }

  @Override
  public int latestEpoch() {
    return epochs.latest();
  }

  /** The last segment that begins at or before an offset; 0 if all begin after it. */
  public int floor(long offset) {
    int low = 0;
    int high = segments.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (segments.get(middle).baseOffset() <= offset) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return Math.max(0, low - 1);
  }

  @Override
  public int segmentCount() {
    return segments.size();
  }

  /** The bytes of a segment that this view may read. */
  public int bytesOf(int index) {
    return index == segments.size() - 1 ? activeBytes : segments.get(index).sizeInBytes();
  }

  /** The offset after a segment's last one. */
  public long endOffsetOf(int index) {
    return index == segments.size() - 1 ? logEndOffset : segments.get(index + 1).baseOffset();
  }

  /** Opens a segment's file; the caller releases it. */
  public DiskFile open(int index) throws IOException {
    SegmentFile file = segments.get(index).file();
    source.recentFiles().touch();
    if (!file.isOpen() && source.isInOtherTopic().getAsBoolean()) {
      throw new WireException(
          ErrorCode.KAFKA_STORAGE_ERROR,
          "The directory of partition %s was replaced by that of another topic on this broker"
              .formatted(source.name()));
    }
    DiskFile open = file.acquire();
    if (index < segments.size() - 1) {
      try {
        source.recentFiles().keep(file);
      } catch (IOException | RuntimeException e) {
        file.release();
        throw e;
      }
    }
    return open;
  }

  /**
   * Clients refresh their metadata and try again, so they continue at an intact replica or after
   * the repair.
   */
  public WireException damaged(long fromOffset, long toOffset) {
    return new WireException(
        ErrorCode.KAFKA_STORAGE_ERROR,
        "Offsets %s of partition %s are damaged on this broker"
            .formatted(new OffsetRange(fromOffset, Math.max(fromOffset, toOffset)), source.name()));
  }

  private WireException outOfRange(long offset) {
    return new WireException(
        ErrorCode.OFFSET_OUT_OF_RANGE,
        "Received request for offset %s for partition %s, but we only have log segments from offset %s up to %s."
            .formatted(offset, source.name(), logStartOffset, logEndOffset));
  }
}
