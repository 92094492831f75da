package dev.ritsem.broker.backup.restore;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.backup.ClusterTopology;
import dev.ritsem.broker.backup.restore.PointContent.Piece;
import dev.ritsem.broker.backup.restore.PointContent.SavedPartition;
import dev.ritsem.broker.copy.PartitionOffsets;
import dev.ritsem.broker.copy.PartitionOffsets.Wanted;
import dev.ritsem.broker.metadata.topic.PartitionRef;
import dev.ritsem.wire.calls.BackupMessages.RangeResult;
import dev.ritsem.wire.calls.BackupMessages.RangeResults;
import dev.ritsem.wire.calls.BackupMessages.RestoredBatches;
import dev.ritsem.wire.calls.BackupMessages.RestoredRange;
import dev.ritsem.wire.calls.RitsemCalls;
import dev.ritsem.wire.record.BatchIterator;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.routing.ClusterClient;
import dev.ritsem.wire.routing.Responses;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.LeaderNotAvailableException;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Sends the batches of a point to the leaders of the restored topics. For one thread. */
final class BatchSender {
  /**
   * No cluster allocates an ID with this bit. With their own IDs, the restored batches would make a
   * producer that still runs look like one that repeats itself, and its new records would be
   * dropped.
   */
  static final long RESTORED_PRODUCER = 1L << 52;

  private static final int ROUND_BYTES = 4 << 20;
  private static final int ROUND_PARTITIONS_MAX = 2_000;
  private static final int COPIED_BYTES_MAX = ROUND_BYTES / 8;

  private final RestoreTarget target;

  /** Of the restored topics, by their names in the backup. */
  private final Map<String, TopicId> ids;

  private final LongConsumer progress;
  private final Map<SavedPartition, Unsent> unsent = new LinkedHashMap<>();
  private long unsentBytes;
  private @Nullable ClusterTopology topology;

  /** Batches that follow each other. */
  private record Unsent(long fromOffset, List<ByteBuffer> batches) {}

  BatchSender(RestoreTarget target, Map<String, TopicId> ids, LongConsumer progress) {
    this.target = target;
    this.ids = ids;
    this.progress = progress;
  }

  /** Returns when all in-sync replicas have everything. Skips what they had before. */
  void send(PointContent content) {
    List<SavedPartition> partitions = List.copyOf(content.partitions());
    Map<SavedPartition, Long> ends =
        target.retrying("waiting for the leaders", () -> ends(partitions));
    content
        .read(
            (partition, chunk) -> {
              boolean isMissing = chunk.nextOffset() > Objects.requireNonNull(ends.get(partition));
              progress.accept(isMissing ? 0 : chunk.sizeInBytes());
              return isMissing;
            },
            BatchSender::renameProducers)
        .forEachRemaining(pieces -> pieces.forEach(this::add));
    flush();
    // This also starts the logs without batches, and proves that none has lost any.
    for (List<SavedPartition> some : ClusterClient.parts(partitions, ROUND_PARTITIONS_MAX)) {
      some.forEach(
          partition -> unsent.put(partition, new Unsent(partition.range().endOffset(), List.of())));
      flush();
    }
  }

  private static void renameProducers(ByteBuffer batches) {
    for (RecordBatch batch : BatchIterator.over(batches.duplicate())) {
      if (batch.hasProducerId()) {
        batch.setProducer(
            batch.producerId() | RESTORED_PRODUCER, batch.producerEpoch(), batch.baseSequence());
        batch.writeCrc();
      }
    }
  }

  private Map<SavedPartition, Long> ends(List<SavedPartition> partitions) {
    topology = null;
    List<Wanted> leaders = partitions.stream().map(this::leaderOf).toList();
    Map<TopicPartition, Long> found =
        target
            .threads()
            .await(
                PartitionOffsets.list(
                        target.cluster().brokers(), leaders, PartitionOffsets.Kind.HIGH_WATERMARK)
                    .thenApply(Responses::all));
    return partitions.stream()
        .collect(
            Collectors.toMap(
                one -> one, one -> Objects.requireNonNull(found.get(leaderOf(one).partition()))));
  }

  private PartitionRef refOf(SavedPartition partition) {
    return new PartitionRef(
        Objects.requireNonNull(ids.get(partition.name().topic())), partition.name().partition());
  }

  private Wanted leaderOf(SavedPartition partition) {
    if (topology == null) {
      topology = ClusterTopology.read(target.cluster(), target.threads());
    }
    Wanted leader = topology.leaderOf(refOf(partition));
    if (leader == null) {
      topology = null;
      throw new LeaderNotAvailableException(
          "the copy of %s has no leader, or was deleted".formatted(partition.name()));
    }
    return leader;
  }

  private void add(Piece piece) {
    ByteBuffer batches = piece.batches();
    long startOffset = piece.partition().range().startOffset();
    while (RecordBatch.at(batches, batches.position()).nextOffset() <= startOffset) {
      batches.position(
          batches.position() + RecordBatch.at(batches, batches.position()).sizeInBytes());
    }
    // A piece keeps the whole buffer of its object alive.
    if (batches.remaining() < COPIED_BYTES_MAX) {
      batches = ByteBuffer.allocate(batches.remaining()).put(batches).flip();
    }
    unsent
        .computeIfAbsent(
            piece.partition(), first -> new Unsent(piece.chunk().fromOffset(), new ArrayList<>()))
        .batches()
        .add(batches);
    unsentBytes += piece.chunk().sizeInBytes();
    if (unsentBytes >= ROUND_BYTES || unsent.size() >= ROUND_PARTITIONS_MAX) {
      flush();
    }
  }

  private void flush() {
    while (!unsent.isEmpty()) {
      var _ = target.retrying("writing the records", this::round);
    }
    progress.accept(unsentBytes);
    unsentBytes = 0;
  }

  /** Throws unless it makes progress. Returns how many partitions remain. */
  private int round() {
    Map<BrokerId, List<SavedPartition>> byLeader = new TreeMap<>();
    unsent
        .keySet()
        .forEach(one ->
            byLeader.computeIfAbsent(leaderOf(one).leader(), first -> new ArrayList<>()).add(one));
    Map<BrokerId, CompletionStage<RangeResults>> responses = new TreeMap<>();
    byLeader.forEach((leader, own) -> responses.put(leader, send(leader, own)));
    int before = unsent.size();
    KafkaException failure = null;
    for (var own : byLeader.entrySet()) {
      try {
        confirm(
            own.getValue(),
            target.threads().await(Objects.requireNonNull(responses.get(own.getKey()))));
      } catch (KafkaException e) {
        failure = e;
        topology = null;
      }
    }
    if (failure != null && unsent.size() == before) {
      throw failure;
    }
    return unsent.size();
  }

  private CompletionStage<RangeResults> send(BrokerId leader, List<SavedPartition> partitions) {
    List<RestoredRange> ranges = new ArrayList<>();
    List<ByteBuffer> batches = new ArrayList<>();
    for (SavedPartition partition : partitions) {
      Unsent own = Objects.requireNonNull(unsent.get(partition));
      PartitionRef ref = refOf(partition);
      ranges.add(
          new RestoredRange(
              ref.topicId(),
              ref.partition(),
              own.fromOffset(),
              partition.range().startOffset(),
              own.batches().stream().mapToInt(ByteBuffer::remaining).sum()));
      batches.addAll(own.batches());
    }
    return target
        .cluster()
        .at(
            leader,
            ApiKeys.ENVELOPE,
            RitsemCalls.RESTORE_BATCHES.request(new RestoredBatches(ranges), batches),
            EnvelopeResponseData.class)
        .thenApply(RitsemCalls.RESTORE_BATCHES::result);
  }

  private void confirm(List<SavedPartition> partitions, RangeResults response) {
    KafkaException failure = null;
    for (int i = 0; i < partitions.size(); i++) {
      RangeResult result = response.results().get(i);
      if (result.errorCode() == ErrorCode.NONE.code()) {
        unsent.remove(partitions.get(i));
      } else {
        String text = "%s: %s".formatted(partitions.get(i).name(), result.message());
        failure = Errors.forCode(result.errorCode()).exception(text);
      }
    }
    if (failure != null) {
      throw failure;
    }
  }
}
