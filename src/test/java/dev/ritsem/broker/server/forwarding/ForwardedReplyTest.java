package dev.ritsem.broker.server.forwarding;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.server.HeldHandler;
import dev.ritsem.broker.server.RawClient;
import dev.ritsem.broker.server.ServerFixture;
import dev.ritsem.wire.protocol.MalformedRequestException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ForwardedReplyTest {
  @Test
  void aResponseThatCannotBeEncodedFailsOnlyItsRequest() throws IOException, InterruptedException {
    HeldHandler<EnvelopeRequestData> handler = new HeldHandler<>(ApiKeys.ENVELOPE);
    try (ServerFixture server = ServerFixture.serving(Map.of(), handler);
        RawClient broker = server.connect()) {
      broker.send(
          ApiKeys.ENVELOPE, 0, new EnvelopeRequestData().setRequestData(ByteBuffer.allocate(0)));
      DescribedGroup group = new DescribedGroup().setGroupId("g".repeat(Short.MAX_VALUE + 1));

      new ForwardedReply(ApiKeys.DESCRIBE_GROUPS, (short) 5, "User:a", handler.next().reply())
          .send(new DescribeGroupsResponseData().setGroups(List.of(group)));

      EnvelopeResponseData response =
          (EnvelopeResponseData) broker.receive(ApiKeys.ENVELOPE, 0).body();
      assertThat(response.errorCode()).isEqualTo(ErrorCode.UNKNOWN_SERVER_ERROR.code());
    }
  }

  @Test
  void anErrorInALazyResponseFailsOnlyItsRequest() throws IOException, InterruptedException {
    HeldHandler<EnvelopeRequestData> handler = new HeldHandler<>(ApiKeys.ENVELOPE);
    try (ServerFixture server = ServerFixture.serving(Map.of(), handler);
        RawClient broker = server.connect()) {
      broker.send(
          ApiKeys.ENVELOPE, 0, new EnvelopeRequestData().setRequestData(ByteBuffer.allocate(0)));

      new ForwardedReply(ApiKeys.DELETE_TOPICS, (short) 5, "User:a", handler.next().reply())
          .sendLazily(() -> {
            throw new StackOverflowError();
          });

      EnvelopeResponseData response =
          (EnvelopeResponseData) broker.receive(ApiKeys.ENVELOPE, 0).body();
      assertThat(response.errorCode()).isEqualTo(ErrorCode.UNKNOWN_SERVER_ERROR.code());
    }
  }

  @Test
  void aLazyResponseIsMadeOnTheEventLoopAndFailsOnlyItsRequest()
      throws IOException, InterruptedException {
    HeldHandler<EnvelopeRequestData> handler = new HeldHandler<>(ApiKeys.ENVELOPE);
    try (ServerFixture server = ServerFixture.serving(Map.of(), handler);
        RawClient broker = server.connect()) {
      broker.send(
          ApiKeys.ENVELOPE, 0, new EnvelopeRequestData().setRequestData(ByteBuffer.allocate(0)));
      AtomicReference<Thread> maker = new AtomicReference<>();

      new ForwardedReply(ApiKeys.DELETE_TOPICS, (short) 5, "User:a", handler.next().reply())
          .sendLazily(() -> {
            maker.set(Thread.currentThread());
            throw new MalformedRequestException(
                MalformedRequestException.Reason.MALFORMED, "equal hashes");
          });

      EnvelopeResponseData response =
          (EnvelopeResponseData) broker.receive(ApiKeys.ENVELOPE, 0).body();
      assertThat(response.errorCode()).isEqualTo(ErrorCode.UNKNOWN_SERVER_ERROR.code());
      assertThat(maker.get()).isNotNull().isNotSameAs(Thread.currentThread());
    }
  }
}
