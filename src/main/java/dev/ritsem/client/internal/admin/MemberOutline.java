package dev.ritsem.client.internal.admin;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroupMember;
import org.jspecify.annotations.Nullable;

/**
 * A member of a consumer group, without its assignment.
 *
 * @param instance of a static member; null for others
 * @param isClassic whether it speaks the classic protocol, whatever its group does
 * @param partitions the size of its assignment; null if that is malformed
 */
public record MemberOutline(
    String id,
    @Nullable String instance,
    String client,
    String host,
    boolean isClassic,
    @Nullable Integer partitions) {
  private static final byte CLASSIC_TYPE = 0;

  static MemberOutline of(ConsumerGroupDescribeResponseData.Member member) {
    return new MemberOutline(
        member.memberId(),
        member.instanceId(),
        member.clientId(),
        member.clientHost(),
        member.memberType() == CLASSIC_TYPE,
        member.assignment().topicPartitions().stream()
            .mapToInt(topic -> topic.partitions().size())
            .sum());
  }

  static MemberOutline of(DescribedGroupMember member) {
    return new MemberOutline(
        member.memberId(),
        member.groupInstanceId(),
        member.clientId(),
        member.clientHost(),
        true,
        countPartitions(ByteBuffer.wrap(member.memberAssignment())));
  }

  /**
   * Skips through {@code version int16, [topic string, partitions [int32]]}. Any member can have
   * written this, and Kafka's parser needs minutes for names with equal hashes.
   */
  private static @Nullable Integer countPartitions(ByteBuffer assignment) {
    if (!assignment.hasRemaining()) {
      return 0;
    }
    try {
      skip(assignment, Short.BYTES);
      int partitions = 0;
      for (int topics = assignment.getInt(); topics > 0; topics--) {
        skip(assignment, assignment.getShort());
        int count = assignment.getInt();
        skip(assignment, (long) count * Integer.BYTES);
        partitions += count;
      }
      return partitions;
    } catch (BufferUnderflowException malformed) {
      return null;
    }
  }

  private static void skip(ByteBuffer in, long bytes) {
    if (bytes < 0 || bytes > in.remaining()) {
      throw new BufferUnderflowException();
    }
    in.position(in.position() + (int) bytes);
  }
}
