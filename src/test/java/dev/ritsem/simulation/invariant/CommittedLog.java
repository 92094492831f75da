package dev.ritsem.simulation.invariant;

import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.TransactionEnd;
import dev.ritsem.simulation.invariant.StoredBatch.StoredRecord;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a partition must contain: every batch that was ever below a leader's high watermark, and the
 * reasons for which records may be gone. It is the reference for all disks and consumers.
 */
public final class CommittedLog {
  /** More than the producers have in flight: retention by size also counts uncommitted batches. */
  private static final int UNCOMMITTED_BYTES_MAX = 2_000;

  /**
   * The topic's cleanup settings.
   *
   * @param retentionBytes -1 for no limit
   * @param retentionMs -1 for no limit
   */
  public record Cleanup(boolean compacts, long retentionBytes, long retentionMs) {}

  /**
   * How old a batch must be, by its timestamp, before a broker may forget something about it.
   *
   * @param deleteRetentionMs for its tombstones or its marker
   * @param producerExpirationMs for its producer
   */
  public record Horizons(long deleteRetentionMs, long producerExpirationMs) {}

  private final TopicIdPartition partition;
  private final Cleanup cleanup;
  private final Horizons horizons;
  private final List<StoredBatch> batches = new ArrayList<>();

  /** The batch of each offset. */
  private final List<StoredBatch> byOffset = new ArrayList<>();

  /** The offsets that compaction must keep. */
  private final BitSet newest = new BitSet();

  private final Map<String, Integer> offsetByKey = new HashMap<>();

  /** The batches of each producer's open transaction. */
  private final Map<Long, List<StoredBatch>> open = new HashMap<>();

  /** The marker that has ended the transaction of a batch, by the batch's base offset. */
  private final Map<Long, StoredBatch> markers = new HashMap<>();

  /** The decisions about each producer's transactions, by the epoch of their markers. */
  private final Map<Long, TreeMap<Short, TransactionEnd>> decisions = new HashMap<>();

  /** How many batches retention may have removed, and the size of the others. */
  private int expired;

  private long retainedBytes;

  /** How many batches are so old that compaction may have removed their tombstones and markers. */
  private int purgeable;

  /** The time of the clock that is furthest ahead. */
  private long latestMs;

  private long deletionRequestedBefore;
  private @Nullable StoredBatch lostMarker;
  private int mayAbortBeforeEpoch;

  public CommittedLog(TopicIdPartition partition, Cleanup cleanup, Horizons horizons) {
    this.partition = partition;
    this.cleanup = cleanup;
    this.horizons = horizons;
  }

  public TopicIdPartition partition() {
    return partition;
  }

  public boolean isCompacted() {
    return cleanup.compacts();
  }

  public long endOffset() {
    return byOffset.size();
  }

  public List<StoredBatch> batches() {
    return Collections.unmodifiableList(batches);
  }

  /** The batch that contains an offset; null if none does. */
  public @Nullable StoredBatch at(long offset) {
    return offset >= 0 && offset < endOffset() ? byOffset.get((int) offset) : null;
  }

  /** Adds the batch that begins at the end offset. */
  public void commit(StoredBatch batch) {
    batches.add(batch);
    retainedBytes += batch.sizeInBytes();
    while (endOffset() < batch.nextOffset()) {
      byOffset.add(batch);
    }
    newest.set((int) batch.baseOffset(), (int) batch.nextOffset());
    switch (batch.kind()) {
      case PLAIN -> batch.records().forEach(this::replaceOlder);

      case TRANSACTIONAL -> {
        open.computeIfAbsent(batch.producerId(), id -> new ArrayList<>()).add(batch);
        releaseIfAborted(batch);
      }
      case COMMIT_MARKER, ABORT_MARKER -> endTransaction(batch);
    }
  }

  /**
   * The log when it ended at an offset, with the present time and the present reasons for deletion.
   */
  public CommittedLog upTo(long endOffset) {
    CommittedLog past = new CommittedLog(partition, cleanup, horizons);
    batches.stream().filter(batch -> batch.nextOffset() <= endOffset).forEach(past::commit);
    decisions.values().forEach(ends -> ends.values().forEach(past::decided));
    past.expire(latestMs);
    return past;
  }

  /** Gives up the batches from an offset on, in a log without transactions and cleanup. */
  public void truncate(long offset) {
    batches.removeIf(batch -> batch.baseOffset() >= offset);
    byOffset.removeIf(batch -> batch.baseOffset() >= offset);
    newest.clear(byOffset.size(), Integer.MAX_VALUE);
  }

  private void replaceOlder(StoredRecord record) {
    int offset = (int) record.offset();
    Integer other = offsetByKey.get(record.key());
    offsetByKey.merge(record.key(), offset, Math::max);
    if (other != null && cleanup.compacts()) {
      // A transaction may commit after a later record with the same key.
      newest.clear(Math.min(other, offset));
    }
  }

  private void endTransaction(StoredBatch marker) {
    for (StoredBatch batch :
        Objects.requireNonNullElse(open.remove(marker.producerId()), List.<StoredBatch>of())) {
      markers.put(batch.baseOffset(), marker);
      if (marker.kind() == StoredBatch.Kind.COMMIT_MARKER) {
        batch.records().forEach(this::replaceOlder);
      }
      releaseIfAborted(batch);
    }
  }

  /** A replica may compact aborted records away before their marker is committed. */
  private void releaseIfAborted(StoredBatch batch) {
    if (cleanup.compacts() && outcomeOf(batch).equals(Optional.of(false))) {
      newest.clear((int) batch.baseOffset(), (int) batch.nextOffset());
    }
  }

  /**
   * The coordinator has decided a transaction, which is final before any replica has the marker.
   */
  public void decided(TransactionEnd end) {
    decisions
        .computeIfAbsent(end.producerId(), id -> new TreeMap<>())
        .put(end.producerEpoch(), end);
    open.getOrDefault(end.producerId(), List.of()).forEach(this::releaseIfAborted);
  }

  /** Whether the transaction of a batch is committed; empty while it is open. */
  public Optional<Boolean> outcomeOf(StoredBatch batch) {
    StoredBatch marker = markers.get(batch.baseOffset());
    return marker != null
        ? Optional.of(marker.kind() == StoredBatch.Kind.COMMIT_MARKER)
        : Optional.ofNullable(decisions.get(batch.producerId()))
            .map(ends -> ends.higherEntry(batch.producerEpoch()))
            .map(first -> first.getValue().committed());
  }

  /** Another topic has had the name, and may have received the markers of earlier leader epochs. */
  public void mayAbortBefore(int leaderEpoch) {
    mayAbortBeforeEpoch = leaderEpoch;
  }

  /** Whether the next batch may abort a transaction regardless of its coordinator's decision. */
  boolean isForcedAbort(StoredBatch marker) {
    List<StoredBatch> ended = open.get(marker.producerId());
    return marker.kind() == StoredBatch.Kind.ABORT_MARKER
        && ended != null
        && ended.getFirst().leaderEpoch() < mayAbortBeforeEpoch;
  }

  public boolean hasOpenTransaction() {
    return !open.isEmpty();
  }

  /** A client has sent DeleteRecords, which may or may not take effect. */
  public void deletionRequested(long beforeOffset) {
    deletionRequestedBefore = Math.max(deletionRequestedBefore, beforeOffset);
  }

  /** Applies the retention settings, with the time of the clock that is furthest ahead. */
  public void expire(long nowMs) {
    latestMs = nowMs;
    expireDeletions(nowMs);
    while (expired < batches.size() && hasExpired(batches.get(expired), nowMs)) {
      retainedBytes -= batches.get(expired++).sizeInBytes();
    }
  }

  /** The part of that which concerns tombstones and markers. */
  public void expireDeletions(long nowMs) {
    while (cleanup.compacts()
        && purgeable < batches.size()
        && nowMs - batches.get(purgeable).timestampMs() >= horizons.deleteRetentionMs()) {
      releaseDeletions(batches.get(purgeable++));
    }
  }

  /** Whether the logs still need them is a matter of their {@link KeyValueState}. */
  private void releaseDeletions(StoredBatch batch) {
    batch.records().stream()
        .filter(record -> record.tombstone() || batch.isMarker())
        .forEach(record -> newest.clear((int) record.offset()));
  }

  /** Whether a leader may have forgotten the producer whose last batch this is. */
  public boolean mayForgetProducerOf(StoredBatch batch) {
    return batch.nextOffset() <= deletableBefore() || hasExpiredProducer(batch);
  }

  boolean hasExpiredProducer(StoredBatch batch) {
    return latestMs - batch.timestampMs() >= horizons.producerExpirationMs();
  }

  private boolean hasExpired(StoredBatch oldest, long nowMs) {
    long restBytes = retainedBytes - oldest.sizeInBytes() + UNCOMMITTED_BYTES_MAX;
    // A batch that compaction has removed does not keep its segment young.
    boolean compacted = newest.get((int) oldest.baseOffset(), (int) oldest.nextOffset()).isEmpty();
    return oldest.nextOffset() <= deletionRequestedBefore
        || (cleanup.retentionMs() >= 0
            && (compacted || nowMs - oldest.timestampMs() > cleanup.retentionMs()))
        || (cleanup.retentionBytes() >= 0 && restBytes >= cleanup.retentionBytes());
  }

  /** The highest offset of any DeleteRecords request, whatever its result. */
  public long deletionRequestedBefore() {
    return deletionRequestedBefore;
  }

  /** The highest log start offset for which there is a reason. */
  public long deletableBefore() {
    return Math.max(
        deletionRequestedBefore, expired == 0 ? 0 : batches.get(expired - 1).nextOffset());
  }

  /** No copy of a marker remains. Its transaction keeps its outcome. */
  public void lose(StoredBatch marker) {
    lostMarker = marker;
    newest.clear((int) marker.baseOffset());
  }

  /** {@link ReadCommittedIsExact} judges what has taken the place of a lost marker. */
  private boolean replacesLostMarker(StoredBatch batch) {
    return lostMarker != null
        && batch.baseOffset() == lostMarker.baseOffset()
        && batch.nextOffset() == lostMarker.nextOffset()
        && (batch.isMarker() || batch.records().isEmpty());
  }

  /** Whether a batch is a committed one, or what compaction may have made of it. */
  public boolean contains(StoredBatch batch) {
    if (replacesLostMarker(batch)) {
      return true;
    }
    StoredBatch original = at(batch.baseOffset());
    return original != null
        && original.isAppendOf(batch)
        && original.leaderEpoch() == batch.leaderEpoch()
        && (original.crc() == batch.crc()
            || (cleanup.compacts() && original.records().containsAll(batch.records())));
  }

  /** The offsets from one on that neither deletion nor compaction may have removed. */
  public BitSet requiredFrom(long offset) {
    BitSet required = (BitSet) newest.clone();
    required.clear(0, (int) offset);
    return required;
  }

  /** The first offset that must exist and is not among these; -1 if there is none. */
  public int firstMissingIn(BitSet offsets) {
    BitSet missing = requiredFrom(deletableBefore());
    missing.andNot(offsets);
    return missing.nextSetBit(0);
  }

  @Override
  public String toString() {
    return partition.topicPartition().toString();
  }
}
