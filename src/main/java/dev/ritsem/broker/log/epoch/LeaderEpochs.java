package dev.ritsem.broker.log.epoch;

import dev.ritsem.base.OffsetAndEpoch;
import dev.ritsem.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The start offset of each leader epoch; epochs and offsets increase from entry to entry.
 * Immutable. Provides the end offset of an epoch, to which replicas truncate (KIP-101, KIP-279).
 */
public final class LeaderEpochs {
  public static final LeaderEpochs NONE = new LeaderEpochs(List.of());
  public static final int UNKNOWN_EPOCH = -1;
  static final long UNKNOWN_OFFSET = -1;

  private final List<Entry> entries;

  private LeaderEpochs(List<Entry> entries) {
    this.entries = List.copyOf(entries);
  }

  /** An epoch and the offset of its first record. */
  public record Entry(int epoch, long startOffset) {}

  /**
   * Creates the epochs from stored entries. Entries out of order are dropped in favour of newer
   * ones.
   */
  public static LeaderEpochs of(List<Entry> entries) {
    List<Entry> kept = new ArrayList<>();
    entries.forEach(entry -> add(kept, entry));
    return new LeaderEpochs(kept);
  }

  private static void add(List<Entry> kept, Entry entry) {
    if (entry.epoch() < 0 || (!kept.isEmpty() && entry.epoch() == kept.getLast().epoch())) {
      return;
    }
    while (!kept.isEmpty() && conflicts(kept.getLast(), entry.epoch(), entry.startOffset())) {
      kept.removeLast();
    }
    kept.add(entry);
  }

  public List<Entry> entries() {
    return entries;
  }

  /** The newest epoch, or -1. */
  public int latest() {
    return entries.isEmpty() ? UNKNOWN_EPOCH : last().epoch();
  }

  /**
   * With an epoch that begins at an offset; the same if the epoch is the newest already.
   * Contradicting entries are removed.
   */
  public LeaderEpochs with(int epoch, long startOffset) {
    if (epoch < 0 || epoch == latest()) {
      return this;
    }
    List<Entry> kept = new ArrayList<>(entries);
    add(kept, new Entry(epoch, startOffset));
    return new LeaderEpochs(kept);
  }

  /**
   * With an epoch that begins at the log end, if it is newer than those known. A later epoch that
   * has no record either cannot have been; the file that named it was damaged.
   */
  public LeaderEpochs followedBy(int epoch, long endOffset) {
    boolean impossible = epoch < latest() && last().startOffset() >= endOffset;
    if (impossible) {
      return truncatedTo(endOffset).with(epoch, endOffset);
    }
    return epoch > latest() ? with(epoch, endOffset) : this;
  }

  /** With the epochs under which batches were appended that are newer than those known. */
  public LeaderEpochs withThoseOf(ByteBuffer batches) {
    LeaderEpochs known = this;
    for (int at = batches.position(); at < batches.limit(); ) {
      RecordBatch batch = RecordBatch.at(batches, at);
      known = known.followedBy(batch.partitionLeaderEpoch(), batch.baseOffset());
      at += batch.sizeInBytes();
    }
    return known;
  }

  /** With an epoch that these entries lack, or let begin at a later offset. */
  public LeaderEpochs withEarlierStart(int epoch, long startOffset) {
    return truncatedTo(startOffset).with(epoch, startOffset).continuedAt(startOffset + 1, this);
  }

  /** The oldest epoch that is newer than the given one, or -1. */
  public int epochAfter(int epoch) {
    return entries.stream()
        .mapToInt(Entry::epoch)
        .filter(later -> later > epoch)
        .findFirst()
        .orElse(UNKNOWN_EPOCH);
  }

  /** Whether the epoch in force at an offset is known. */
  public boolean cover(long offset) {
    return !entries.isEmpty() && entries.get(0).startOffset() <= offset;
  }

  /** Without the epochs that begin at or after an offset, because the log ends there now. */
  public LeaderEpochs truncatedTo(long endOffset) {
    if (entries.isEmpty() || last().startOffset() < endOffset) {
      return this;
    }
    return new LeaderEpochs(
        entries.stream().filter(entry -> entry.startOffset() < endOffset).toList());
  }

  /** Without the epochs that are newer than the given one. */
  public LeaderEpochs upTo(int epoch) {
    return new LeaderEpochs(entries.stream().filter(entry -> entry.epoch() <= epoch).toList());
  }

  /** Without the epochs that ended before an offset; the one in force there begins there now. */
  public LeaderEpochs startingAt(long startOffset) {
    if (entries.isEmpty() || entries.get(0).startOffset() >= startOffset) {
      return this;
    }
    List<Entry> kept = new ArrayList<>();
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      boolean endsBefore =
          i + 1 < entries.size() && entries.get(i + 1).startOffset() <= startOffset;
      if (!endsBefore) {
        kept.add(new Entry(entry.epoch(), Math.max(entry.startOffset(), startOffset)));
      }
    }
    return new LeaderEpochs(kept);
  }

  /**
   * Where an epoch ended: the offset after its last record, and the epoch that this log knows to
   * have been in force up to there.
   *
   * @param logEndOffset where the newest epoch ends so far
   */
  public OffsetAndEpoch endOffsetFor(int epoch, long logEndOffset) {
    if (epoch == UNKNOWN_EPOCH || epoch > latest()) {
      return new OffsetAndEpoch(UNKNOWN_OFFSET, UNKNOWN_EPOCH);
    }
    if (epoch == latest()) {
      return new OffsetAndEpoch(logEndOffset, epoch);
    }
    int floor = -1;
    while (entries.get(floor + 1).epoch() <= epoch) {
      floor++;
    }
    long endOffset = entries.get(floor + 1).startOffset();
    return new OffsetAndEpoch(endOffset, floor < 0 ? epoch : entries.get(floor).epoch());
  }

  /** Whether a batch has the epoch in force at its offsets, or may precede the known ones. */
  public boolean agreeWith(RecordBatch batch) {
    int epoch = epochAt(batch);
    return epoch == UNKNOWN_EPOCH
        ? entries.isEmpty() || batch.partitionLeaderEpoch() <= entries.get(0).epoch()
        : batch.partitionLeaderEpoch() == epoch;
  }

  /** The epoch in force at a batch, or -1. The log start offset can lie within the batch. */
  public int epochAt(RecordBatch batch) {
    return epochAt(cover(batch.baseOffset()) ? batch.baseOffset() : batch.lastOffset());
  }

  /** These epochs below an offset, and the other ones from there on. */
  public LeaderEpochs continuedAt(long offset, LeaderEpochs later) {
    LeaderEpochs joined = truncatedTo(offset);
    for (Entry entry : later.entries) {
      if (entry.startOffset() >= offset && entry.epoch() > joined.latest()) {
        joined = joined.with(entry.epoch(), entry.startOffset());
      }
    }
    return joined;
  }

  public static LeaderEpochs ofStarts(List<OffsetAndEpoch> starts) {
    return of(
        starts.stream().map(start -> new Entry(start.leaderEpoch(), start.offset())).toList());
  }

  /** Each epoch with records below an offset, with its first offset. */
  public List<OffsetAndEpoch> startsBefore(long endOffset) {
    return truncatedTo(endOffset).entries.stream()
        .map(entry -> new OffsetAndEpoch(entry.startOffset(), entry.epoch()))
        .toList();
  }

  /** The epoch in force at an offset, or -1. */
  public int epochAt(long offset) {
    for (int i = entries.size() - 1; i >= 0; i--) {
      if (entries.get(i).startOffset() <= offset) {
        return entries.get(i).epoch();
      }
    }
    return UNKNOWN_EPOCH;
  }

  private Entry last() {
    return entries.getLast();
  }

  private static boolean conflicts(Entry older, int epoch, long startOffset) {
    return older.epoch() >= epoch || older.startOffset() >= startOffset;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof LeaderEpochs epochs && epochs.entries.equals(entries);
  }

  @Override
  public int hashCode() {
    return entries.hashCode();
  }

  @Override
  public String toString() {
    return entries.toString();
  }
}
