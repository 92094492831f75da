package dev.ritsem.simulation;

import dev.ritsem.metadata.topic.PartitionRegistration;
import dev.ritsem.model.ErrorCode;
import dev.ritsem.model.TopicIdPartition;
import dev.ritsem.replication.role.AppendResult;
import dev.ritsem.simulation.invariant.StoredBatch;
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

  /** Reads committed records from the leader. */
  void fetch(TopicIdPartition partition, long offset, Consumer<Fetched> answer);

  /**
   * What a fetch found.
   *
   * @param error NONE, or why there are no batches
   * @param leaderEpoch of the replica that answered; -1 if it had none
   */
  record Fetched(ErrorCode error, int leaderEpoch, List<StoredBatch> batches) {}
}
