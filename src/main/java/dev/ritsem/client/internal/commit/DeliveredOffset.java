package dev.ritsem.client.internal.commit;

import akka.Done;
import dev.ritsem.client.CommitOrder;
import dev.ritsem.client.ConsumerMessage.CommittableOffset;
import dev.ritsem.client.ConsumerMessage.PartitionOffset;
import dev.ritsem.client.internal.TraceContext;
import dev.ritsem.client.internal.group.DeliveredRecord;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The offset of a delivered record, with the source that commits it.
 *
 * @param committer the source
 * @param sizeInBytes of key and value as they were stored
 */
public record DeliveredOffset(
    OffsetCommitter committer,
    DeliveredRecord delivered,
    String groupId,
    int sizeInBytes,
    @Nullable TraceContext trace)
    implements CommittableOffset, TraceContext.Carrier {
  /**
   * The offset with its source.
   *
   * @throws IllegalArgumentException if it was not created by a source
   */
  public static DeliveredOffset of(CommittableOffset offset) {
    if (offset instanceof DeliveredOffset delivered) {
      return delivered;
    }
    throw new IllegalArgumentException(
        "only offsets emitted by a Consumer source can be committed, but got " + offset);
  }

  @Override
  public PartitionOffset partitionOffset() {
    return new PartitionOffset(groupId, delivered.from().partition(), delivered.offset());
  }

  @Override
  public CompletionStage<Done> commit() {
    return committer.commit(List.of(delivered), CommitOrder.CONTIGUOUS);
  }

  @Override
  public String toString() {
    return partitionOffset().toString();
  }
}
