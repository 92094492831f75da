package dev.ritsem.client.internal.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroupMember;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemberOutlineTest {
  @ParameterizedTest
  @ValueSource(shorts = {0, 1, 2, 3})
  void countsThePartitionsOfAClassicAssignment(short version) {
    Assignment assignment =
        new Assignment(
            List.of(
                new TopicPartition("a", 0),
                new TopicPartition("a", 7),
                new TopicPartition("rides", 1)),
            ByteBuffer.allocate(5));

    assertThat(partitions(Utils.toArray(ConsumerProtocol.serializeAssignment(assignment, version))))
        .isEqualTo(3);
  }

  @Test
  void aMemberWithoutAnAssignmentHasNone() {
    assertThat(partitions(new byte[0])).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {-1, 1, 1 << 30})
  void aCountThatTheBytesDoNotHoldIsMalformed(int count) {
    ByteBuffer bytes =
        ByteBuffer.allocate(12).putShort((short) 0).putInt(1).putShort((short) 0).putInt(count);

    assertThat(partitions(Utils.toArray(bytes.flip()))).isNull();
  }

  private static @Nullable Integer partitions(byte[] assignment) {
    return MemberOutline.of(new DescribedGroupMember().setMemberAssignment(assignment))
        .partitions();
  }
}
