package dev.ritsem.coordinator.group.offset;

import dev.ritsem.coordinator.ResponseCallback;
import dev.ritsem.coordinator.group.type.GroupRequest;
import dev.ritsem.model.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The result for a {@link DeliveryExaminer.FailedDelivery}. Has no response.
 *
 * @param offset the committed offset of the delivery
 * @param next the same offset if the record is to be delivered again, a higher one if it was given
 *     up, or {@link #NO_RECORD} if there is none
 */
public record ExaminedDelivery(String groupId, TopicPartition partition, long offset, long next)
    implements GroupRequest {
  public static final long NO_RECORD = -1L;

  @Override
  public @Nullable ResponseCallback<?> reply() {
    return null;
  }
}
