package dev.ritsem.simulation;

import dev.ritsem.metadata.topic.PartitionRegistration;
import dev.ritsem.model.ErrorCode;
import dev.ritsem.model.TopicIdPartition;
import dev.ritsem.replication.role.AppendResult;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What clients can ask of a broker's process. Answers come later, or never. */
interface BrokerService {
  /** The leader that the broker knows; null if it does not know the partition. */
  @Nullable PartitionRegistration locate(TopicIdPartition partition);

  /** Appends a batch with acks=all. */
  void produce(TopicIdPartition partition, ByteBuffer batch, Consumer<AppendResult> answer);

  /** Reads committed records from the leader. */
  void fetch(TopicIdPartition partition, long offset, Consumer<Fetched> answer);

  /** Moves the log start offset up. */
  void deleteRecords(TopicIdPartition partition, long beforeOffset, Consumer<Deleted> answer);

  /**
   * What a fetch found.
   *
   * @param error NONE, or why there are no batches
   * @param leaderEpoch of the replica that answered; -1 if it had none
   * @param records as they are on the disk, so they may be damaged
   */
  record Fetched(ErrorCode error, int leaderEpoch, long logStartOffset, ByteBuffer records) {
    static Fetched refused(ErrorCode error, int leaderEpoch, long logStartOffset) {
      return new Fetched(error, leaderEpoch, logStartOffset, ByteBuffer.allocate(0));
    }
  }

  /** The result of DeleteRecords, with the leader epoch of the replica that answered. */
  record Deleted(ErrorCode error, int leaderEpoch) {}
}
