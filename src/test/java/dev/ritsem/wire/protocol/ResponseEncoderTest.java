package dev.ritsem.wire.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.RetainedHeap;
import dev.ritsem.wire.record.RecordsSlice;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponsePartition;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.junit.jupiter.api.Test;

class ResponseEncoderTest {
  private static final int ENTRIES = 10_000;

  @Test
  void abortedTransactionsCountAsObjects() {
    var topic = new FetchResponseData.FetchableTopicResponse();
    topic.partitions().add(new FetchResponseData.PartitionData().setAbortedTransactions(null));
    topic
        .partitions()
        .add(
            new FetchResponseData.PartitionData()
                .setAbortedTransactions(
                    Collections.nCopies(ENTRIES, new FetchResponseData.AbortedTransaction())));
    FetchResponseData response = new FetchResponseData();
    response.responses().add(topic);

    assertThat(ResponseEncoder.bytesInMemory(response, (short) 12, bytes -> true))
        .isGreaterThan(37L * ENTRIES);
  }

  @Test
  void shortStringsCountAsObjects() {
    var member =
        new ConsumerGroupDescribeResponseData.Member()
            .setSubscribedTopicNames(
                IntStream.range(0, ENTRIES).mapToObj(Integer::toString).toList());
    var group = new ConsumerGroupDescribeResponseData.DescribedGroup().setMembers(List.of(member));
    var response = new ConsumerGroupDescribeResponseData().setGroups(List.of(group));
    long half = RetainedHeap.of(response) / 2;

    assertThat(ResponseEncoder.bytesInMemory(response, (short) 0, bytes -> true))
        .isGreaterThan(half);
    assertThat(ResponseEncoder.objectBytesOfPart(group, (short) 0, Integer.MAX_VALUE))
        .isGreaterThan(half);
  }

  @Test
  void emptyListsCountAsObjects() {
    var topic = new DescribeTopicPartitionsResponseTopic();
    for (int i = 0; i < ENTRIES; i++) {
      topic.partitions().add(new DescribeTopicPartitionsResponsePartition());
    }
    var response = new DescribeTopicPartitionsResponseData();
    response.topics().add(topic);

    assertThat(ResponseEncoder.bytesInMemory(response, (short) 0, bytes -> true))
        .isGreaterThan(RetainedHeap.of(response));
  }

  @Test
  void acquiredRangesCountAsObjects() {
    var topic = new ShareFetchResponseData.ShareFetchableTopicResponse();
    topic
        .partitions()
        .add(
            new ShareFetchResponseData.PartitionData()
                .setRecords(new WireRecords(RecordsSlice.EMPTY))
                .setAcquiredRecords(
                    Collections.nCopies(ENTRIES, new ShareFetchResponseData.AcquiredRecords())));
    ShareFetchResponseData response = new ShareFetchResponseData();
    response.responses().add(topic);

    assertThat(ResponseEncoder.bytesInMemory(response, (short) 1, bytes -> true))
        .isGreaterThan(44L * ENTRIES);
  }
}
