package dev.ritsem.broker.backup.restore;

import dev.ritsem.wire.record.BatchIterator;
import dev.ritsem.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** The batches of a restore point, for checkers in other packages. */
public final class SavedBatches {
  private SavedBatches() {}

  /** As a restore reads them; throws a {@link DamagedPoint} as it does. */
  public static Map<dev.ritsem.base.TopicPartition, List<RecordBatch>> of(PointContent content) {
    Map<dev.ritsem.base.TopicPartition, List<RecordBatch>> all = new TreeMap<>();
    content.partitions().forEach(partition -> all.put(partition.name(), new ArrayList<>()));
    content
        .read((partition, chunk) -> true, batches -> {})
        .forEachRemaining(pieces ->
            pieces.forEach(piece ->
                BatchIterator.over(piece.batches())
                    .forEach(Objects.requireNonNull(all.get(piece.partition().name()))::add)));
    return all;
  }

  /** A copy of a batch, as it was before a restore. */
  public static RecordBatch withOriginalProducer(RecordBatch batch) {
    if (!batch.hasProducerId() || (batch.producerId() & BatchSender.RESTORED_PRODUCER) == 0) {
      return batch;
    }
    RecordBatch copy =
        RecordBatch.at(
            ByteBuffer.allocate(batch.sizeInBytes())
                .put(batch.buffer().slice(batch.position(), batch.sizeInBytes())),
            0);
    copy.setProducer(
        batch.producerId() & ~BatchSender.RESTORED_PRODUCER,
        batch.producerEpoch(),
        batch.baseSequence());
    copy.writeCrc();
    return copy;
  }
}
