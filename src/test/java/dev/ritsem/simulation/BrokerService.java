package dev.ritsem.simulation;

import dev.ritsem.log.index.AbortedTransaction;
import dev.ritsem.metadata.topic.PartitionRegistration;
import dev.ritsem.model.ErrorCode;
import dev.ritsem.model.TopicIdPartition;
import dev.ritsem.model.TransactionEnd;
import dev.ritsem.replication.role.AppendResult;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What clients can ask of a broker's process. Answers come later, or never. */
interface BrokerService {
  /** The leader that the broker knows; null if it does not know the partition. */
  @Nullable PartitionRegistration locate(TopicIdPartition partition);

  /** Appends a batch with acks=all. */
  void produce(TopicIdPartition partition, ByteBuffer batch, Consumer<AppendResult> answer);

  /** Appends the marker of a transaction, as its coordinator does. */
  void endTransaction(
      TopicIdPartition partition, TransactionEnd end, Consumer<AppendResult> answer);

  /** Reads from the leader, up to the high watermark or the last stable offset. */
  void fetch(
      TopicIdPartition partition, long offset, boolean readCommitted, Consumer<Fetched> answer);

  /** Moves the log start offset up. */
  void deleteRecords(TopicIdPartition partition, long beforeOffset, Consumer<Deleted> answer);

  /**
   * What a fetch found.
   *
   * @param error NONE, or why there are no batches
   * @param leaderEpoch of the replica that answered; -1 if it had none
   * @param records as they are on the disk, so they may be damaged
   */
  record Fetched(
      ErrorCode error,
      int leaderEpoch,
      long logStartOffset,
      ByteBuffer records,
      List<AbortedTransaction> aborted) {
    static Fetched refused(ErrorCode error, int leaderEpoch, long logStartOffset) {
      return new Fetched(error, leaderEpoch, logStartOffset, ByteBuffer.allocate(0), List.of());
    }
  }

  /** The result of DeleteRecords, with the leader epoch of the replica that answered. */
  record Deleted(ErrorCode error, int leaderEpoch) {}
}
