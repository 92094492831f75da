package dev.ritsem.broker.tier;

import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.log.disk.CorruptFileException;
import dev.ritsem.broker.log.index.AbortedTransaction;
import dev.ritsem.broker.log.producer.ProducerSnapshotFile;
import dev.ritsem.broker.log.producer.ProducerState;
import dev.ritsem.broker.log.producer.ProducerStates;
import dev.ritsem.broker.tier.RemoteIndexes.DamagedIndexException;
import dev.ritsem.wire.record.EndTransactionMarker;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;

/**
 * Rebuilds the damaged transaction index of a remote segment, or a lost producer snapshot, from the
 * remote batches. The replay begins with the nearest intact producer snapshot of an earlier object,
 * or else with the first object. Blocks.
 */
final class RemoteReplay {
  private final RemoteStorageManager storage;
  private final StorageCalls calls;
  private final RemoteIndexes indexes;
  private final RemoteSegments segments;

  RemoteReplay(
      RemoteStorageManager storage,
      StorageCalls calls,
      RemoteIndexes indexes,
      RemoteSegments segments) {
    this.storage = storage;
    this.calls = calls;
    this.indexes = indexes;
    this.segments = segments;
  }

  /**
   * The transactions whose abort marker is in a segment.
   *
   * @throws IOException if batches are damaged too
   */
  List<AbortedTransaction> abortedIn(RemoteLogSegmentMetadata segment)
      throws IOException, RemoteStorageException {
    return replayUpTo(segment, segment.endOffset() + 1, noProducers(segment));
  }

  /** The state of the producers before an offset, in a segment or at its end. */
  List<ProducerState> producersBefore(
      RemoteLogSegmentMetadata segment, long offset, long expirationMs)
      throws IOException, RemoteStorageException {
    ProducerStates producers = noProducers(segment);
    producers.expiresAfter(expirationMs);
    if (offset <= segment.endOffset() || !restore(segment, producers)) {
      var _ = replayUpTo(segment, offset, producers);
    }
    return List.copyOf(producers.all());
  }

  private static ProducerStates noProducers(RemoteLogSegmentMetadata segment) {
    return new ProducerStates(
        new TopicPartition(
            segment.topicIdPartition().topic(), segment.topicIdPartition().partition()));
  }

  /** Returns the transactions that the last segment aborts. */
  private List<AbortedTransaction> replayUpTo(
      RemoteLogSegmentMetadata segment, long endOffset, ProducerStates producers)
      throws IOException, RemoteStorageException {
    Deque<RemoteLogSegmentMetadata> replayed = new ArrayDeque<>(List.of(segment));
    for (long start = segment.startOffset(); ; start = replayed.getFirst().startOffset()) {
      RemoteLogSegmentMetadata earlier = segments.find(start - 1).orElse(null);
      if (earlier == null || (earlier.endOffset() + 1 == start && restore(earlier, producers))) {
        break;
      }
      replayed.addFirst(earlier);
    }
    List<AbortedTransaction> aborted = List.of();
    while (!replayed.isEmpty()) {
      RemoteLogSegmentMetadata next = replayed.removeFirst();
      // Objects of different leaders overlap.
      long end = replayed.isEmpty() ? endOffset : replayed.getFirst().startOffset();
      aborted = calls.run(next.segmentSizeInBytes(), () -> replay(next, end, producers));
    }
    return aborted;
  }

  private boolean restore(RemoteLogSegmentMetadata segment, ProducerStates producers)
      throws IOException, RemoteStorageException {
    try {
      ProducerSnapshotFile.read(
              indexes.download(segment, IndexType.PRODUCER_SNAPSHOT),
              Path.of("the producer snapshot"),
              segment.endOffset() + 1)
          .forEach(producers::restore);
      return true;
    } catch (DamagedIndexException | CorruptFileException e) {
      return false;
    }
  }

  private List<AbortedTransaction> replay(
      RemoteLogSegmentMetadata segment, long endOffset, ProducerStates producers)
      throws IOException, RemoteStorageException {
    List<AbortedTransaction> aborted = new ArrayList<>();
    try (ObjectWindow object = new ObjectWindow(storage, segment)) {
      long offset = segment.startOffset();
      // Only the next batch shows whether the offset of one that follows a gap is damaged.
      boolean followsGap = false;
      int position = 0;
      while (position < segment.segmentSizeInBytes() && (offset < endOffset || followsGap)) {
        RecordBatch batch = batchAt(segment, object, position, offset);
        followsGap = batch.baseOffset() > offset && offset < endOffset;
        AbortedTransaction transaction =
            batch.baseOffset() >= endOffset
                ? null
                : producers.update(
                    batch, batch.isControl() ? EndTransactionMarker.in(batch) : null);
        if (transaction != null) {
          aborted.add(transaction);
        }
        position += batch.sizeInBytes();
        offset = batch.nextOffset();
        producers.highWatermarkMoved(offset);
        producers.trimReplayed();
      }
    }
    return aborted;
  }

  private static RecordBatch batchAt(
      RemoteLogSegmentMetadata segment, ObjectWindow object, int position, long offset)
      throws IOException, RemoteStorageException {
    ByteBuffer bytes = object.at(position);
    if (BatchChecks.isHeader(segment, bytes, 0, position, offset)) {
      ByteBuffer whole = ByteBuffer.allocate(RecordBatch.at(bytes, 0).sizeInBytes());
      while (whole.hasRemaining() && bytes.hasRemaining()) {
        whole.put(bytes.limit(Math.min(bytes.limit(), whole.remaining())));
        bytes = object.at(position + whole.position());
      }
      RecordBatch batch = RecordBatch.at(whole.clear(), 0);
      if (batch.hasValidCrc()) {
        return batch;
      }
    }
    throw new IOException(
        "the remote segment %s is damaged at offset %s, so its transaction index cannot be rebuilt"
            .formatted(segment.remoteLogSegmentId(), offset));
  }
}
