package dev.ritsem.wire.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.wire.record.RecordsSlice;
import java.util.Collections;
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
