package dev.ritsem.broker.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.metrics.CountArray;
import java.util.List;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.Message;
import org.junit.jupiter.api.Test;

class ResponseErrorsTest {
  private final CountArray counts = new CountArray(256);

  @Test
  void countsTheErrorsOfAllPartitions() {
    TopicProduceResponse topic =
        new TopicProduceResponse()
            .setPartitionResponses(
                List.of(
                    new PartitionProduceResponse(),
                    new PartitionProduceResponse().setErrorCode(ErrorCode.CORRUPT_MESSAGE.code()),
                    new PartitionProduceResponse()
                        .setErrorCode(ErrorCode.UNKNOWN_SERVER_ERROR.code())));
    ProduceResponseData response = new ProduceResponseData();
    response.responses().add(topic);

    count(response);

    assertThat(counted(ErrorCode.NONE)).isEqualTo(1);
    assertThat(counted(ErrorCode.CORRUPT_MESSAGE)).isEqualTo(1);
    assertThat(counted(ErrorCode.UNKNOWN_SERVER_ERROR)).isEqualTo(1);
  }

  @Test
  void countsAnErrorOfTheWholeRequest() {
    count(new FetchResponseData().setErrorCode(ErrorCode.FETCH_SESSION_ID_NOT_FOUND.code()));
    assertThat(counted(ErrorCode.FETCH_SESSION_ID_NOT_FOUND)).isEqualTo(1);
  }

  private void count(Message response) {
    ResponseErrors.count(response, counts);
  }

  private long counted(ErrorCode error) {
    return counts.get(error.code() + ResponseErrors.OFFSET);
  }
}
