package dev.ritsem.wire.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.CollidingNames;
import dev.ritsem.testing.ManualClock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicDataCollection;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestUtils;
import org.junit.jupiter.api.Test;

class PendingCallsTest {
  private static final short VERSION = 0;

  private final PendingCalls calls = new PendingCalls("node");

  @Test
  void aTransactionWithCollidingTopicsFailsOnlyItsCall() {
    EmbeddedChannel channel = new EmbeddedChannel();
    FrameConnection connection =
        new FrameConnection(channel.eventLoop(), new ManualClock(0), 1 << 20, new Deaf());
    connection.attach(channel, null);
    PendingCall colliding = describe(connection);
    PendingCall next = describe(connection);

    respond(colliding, 2_100);
    respond(next, 1);

    assertThat(colliding.answer)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(PolicyViolationException.class);
    assertThat(next.answer).isCompleted();
    channel.finishAndReleaseAll();
  }

  private PendingCall describe(FrameConnection connection) {
    PendingCall call =
        new PendingCall(
            ApiKeys.DESCRIBE_TRANSACTIONS, new DescribeTransactionsRequestData(), VERSION, 0);
    calls.send(call, VERSION, connection);
    return call;
  }

  private void respond(PendingCall call, int count) {
    TopicDataCollection topics = new TopicDataCollection(count + 1);
    for (int i = 0; i < count; i++) {
      topics.add(new TopicData().setTopic(CollidingNames.of(i, 32)));
    }
    ByteBuf frame =
        Unpooled.wrappedBuffer(
            RequestUtils.serialize(
                new ResponseHeaderData().setCorrelationId(call.correlationId),
                call.api.responseHeaderVersion(VERSION),
                new DescribeTransactionsResponseData()
                    .setTransactionStates(List.of(new TransactionState().setTopics(topics))),
                VERSION));
    calls.onFrame(frame, 0, frame.readableBytes());
  }

  private static final class Deaf implements FrameConnection.Receiver {
    @Override
    public void onFrame(ByteBuf holder, int start, int length) {}

    @Override
    public void onClosed(String reason) {}
  }
}
