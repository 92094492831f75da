package dev.ritsem.simulation;

import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.backup.BackupEntry;
import dev.ritsem.broker.backup.ClusterSnapshot;
import dev.ritsem.broker.backup.ClusterSnapshot.Range;
import dev.ritsem.broker.backup.ClusterSnapshot.SavedOffset;
import dev.ritsem.broker.backup.ClusterSnapshot.SavedTopic;
import dev.ritsem.broker.backup.restore.DamagedPoint;
import dev.ritsem.broker.backup.restore.PointContent;
import dev.ritsem.broker.backup.restore.SavedBatches;
import dev.ritsem.simulation.invariant.CommittedLog;
import dev.ritsem.simulation.invariant.KeyValueState;
import dev.ritsem.simulation.invariant.StoredBatch;
import dev.ritsem.wire.record.RecordBatch;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;

/**
 * Compares the points of a backup with the committed logs, and believes nothing else about them.
 */
final class RestorePointChecks {
  private static final String RULE = "RestoreIsAtomic: ";

  private final Cluster cluster;
  private final Map<TopicIdPartition, CommittedLog> sources;

  /** All batches that were ever committed; an unclean election takes some from their log. */
  private final Map<TopicIdPartition, Set<StoredBatch>> committed = new HashMap<>();

  private final Set<SentOffset> sent = new LinkedHashSet<>();

  /** An offset within a transaction. */
  private record SentOffset(String group, long offset, long producerId, short producerEpoch) {}

  RestorePointChecks(Cluster cluster, Map<TopicIdPartition, CommittedLog> sources) {
    this.cluster = cluster;
    this.sources = sources;
  }

  void committed(CommittedLog log, StoredBatch batch) {
    committed.computeIfAbsent(log.partition(), first -> new LinkedHashSet<>()).add(batch);
  }

  void sent(TxnOffsetCommitRequestData request) {
    request.topics().stream()
        .flatMap(topic -> topic.partitions().stream())
        .forEach(one ->
            sent.add(
                new SentOffset(
                    request.groupId(),
                    one.committedOffset(),
                    request.producerId(),
                    request.producerEpoch())));
  }

  /** The batches that a source has committed, and then lost. */
  List<StoredBatch> lostBy(CommittedLog source) {
    return committed.getOrDefault(source.partition(), Set.of()).stream()
        .filter(batch -> !source.contains(batch))
        .toList();
  }

  /** Throws an AssertionError, or a {@link DamagedPoint}. */
  void check(PointContent content) {
    Map<TopicPartition, List<RecordBatch>> batches = SavedBatches.of(content);
    for (SavedTopic topic : content.snapshot().topics()) {
      for (int number = 0; number < topic.partitions().size(); number++) {
        CommittedLog source = sources.get(new TopicIdPartition(topic.id(), topic.name(), number));
        // A leader goes on committing until it hears of a deletion, but is no longer observed.
        if (source != null && cluster.observer().exists(source.partition())) {
          List<StoredBatch> saved =
              Objects.requireNonNull(batches.get(source.partition().topicPartition())).stream()
                  .map(StoredBatch::of)
                  .toList();
          check(content, source, topic.partitions().get(number), saved);
        }
      }
    }
  }

  private void check(
      PointContent content, CommittedLog source, Range range, List<StoredBatch> saved) {
    String name =
        "%s in entry %d/%d "
            .formatted(source, content.point().generation(), content.point().number());
    List<StoredBatch> lost = lostBy(source);
    BitSet present = new BitSet();
    boolean hasLost = false;
    for (StoredBatch batch : saved) {
      hasLost |= lost.contains(batch);
      require(
          hasLost ? lost.contains(batch) : source.contains(batch),
          name + "has a batch of no history, or of two: " + batch);
      require(batch.nextOffset() <= range.endOffset(), name + "goes beyond its end: " + batch);
      batch.records().forEach(record -> present.set((int) record.offset()));
    }
    require(
        range.startOffset() <= source.deletableBefore(), name + "starts at " + range.startOffset());
    if (hasLost || (!lost.isEmpty() && range.endOffset() > source.endOffset())) {
      return;
    }
    require(range.endOffset() <= source.endOffset(), name + "ends at " + range.endOffset());
    boolean isComplete = content.point().kind() == BackupEntry.Kind.COMPLETE;
    // A partial point may have ended among compacted records.
    CommittedLog past = isComplete ? source.upTo(range.endOffset()) : source;
    BitSet missing = past.requiredFrom(range.startOffset()).get(0, (int) range.endOffset());
    missing.andNot(present);
    require(missing.isEmpty(), name + "lacks offset " + missing.nextSetBit(0));
    if (isComplete) {
      String difference = KeyValueState.difference(past, present, range.startOffset());
      require(difference == null, name + difference);
    }
    if (content.point().isAtomic()) {
      sent.forEach(offset -> checkTransaction(name, offset, source, range, content.snapshot()));
    }
  }

  /**
   * The point has the records of a transaction, with their commit, exactly if it has its offset.
   */
  private static void checkTransaction(
      String name, SentOffset offset, CommittedLog source, Range range, ClusterSnapshot snapshot) {
    List<StoredBatch> own =
        source.batches().stream()
            .filter(batch -> batch.producerId() == offset.producerId())
            .dropWhile(batch ->
                batch.kind() != StoredBatch.Kind.TRANSACTIONAL
                    || batch.producerEpoch() != offset.producerEpoch())
            .toList();
    boolean hasRecords =
        own.stream()
            .filter(batch -> batch.kind() != StoredBatch.Kind.TRANSACTIONAL)
            .limit(1)
            .anyMatch(marker ->
                marker.kind() == StoredBatch.Kind.COMMIT_MARKER
                    && marker.baseOffset() < range.endOffset());
    long saved =
        snapshot.groups().stream()
            .filter(group -> group.name().equals(offset.group()))
            .flatMap(group -> group.offsets().stream())
            .mapToLong(SavedOffset::offset)
            .max()
            .orElse(-1);
    require(
        own.isEmpty() || (hasRecords ? saved >= offset.offset() : saved != offset.offset()),
        name
            + "has offset %d, and %s the records of %s"
                .formatted(saved, hasRecords ? "has" : "lacks", offset));
  }

  private static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new AssertionError(RULE + otherwise);
    }
  }
}
