package dev.ritsem.broker.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.server.HeldHandler.Held;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What requests and responses hold is charged before it is allocated, and while it is held. */
@Timeout(60)
class RequestChargesTest {
  private static final int GROUPS = 3_000;

  private final AtomicInteger measuredGroups = new AtomicInteger();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aResponseBeyondTheBudgetIsGivenUpWhileItIsMeasured(boolean waitsForAnEarlierOne)
      throws IOException, InterruptedException {
    HeldHandler<DescribeGroupsRequestData> handler = new HeldHandler<>(ApiKeys.DESCRIBE_GROUPS);
    try (ServerFixture server =
            ServerFixture.serving(Map.of("ritsem.memory.budget.bytes", "33554432"), handler);
        RawClient client = server.connect()) {
      if (waitsForAnEarlierOne) {
        client.send(ApiKeys.DESCRIBE_GROUPS, 5, new DescribeGroupsRequestData());
        Reply earlier = handler.next().reply();
        client.send(ApiKeys.DESCRIBE_GROUPS, 5, new DescribeGroupsRequestData());
        handler.next().reply().send(hugeResponse());
        earlier.sendNothing();
      } else {
        client.send(ApiKeys.DESCRIBE_GROUPS, 5, new DescribeGroupsRequestData());
        handler.next().reply().send(hugeResponse());
      }

      client.awaitClose();

      assertThat(measuredGroups.get()).isBetween(1, GROUPS / 2);
    }
  }

  private DescribeGroupsResponseData hugeResponse() {
    DescribedGroup group =
        new DescribedGroup() {
          @Override
          public void addSize(
              MessageSizeAccumulator size, ObjectSerializationCache cache, short version) {
            measuredGroups.incrementAndGet();
            super.addSize(size, cache, version);
          }
        };
    group.setGroupId("g".repeat(30_000));
    return new DescribeGroupsResponseData().setGroups(Collections.nCopies(GROUPS, group));
  }

  @Test
  void aResponseThatCannotBeEncodedIsNotKeptWhileEarlierOnesWait()
      throws IOException, InterruptedException {
    HeldHandler<DescribeGroupsRequestData> handler = new HeldHandler<>(ApiKeys.DESCRIBE_GROUPS);
    try (ServerFixture server = ServerFixture.serving(Map.of(), handler);
        RawClient client = server.connect()) {
      client.send(ApiKeys.DESCRIBE_GROUPS, 5, new DescribeGroupsRequestData());
      Held<DescribeGroupsRequestData> earlier = handler.next();
      client.send(ApiKeys.DESCRIBE_GROUPS, 5, new DescribeGroupsRequestData());
      WeakReference<?> response = sendUnencodable(handler.next().reply());
      CompletableFuture.runAsync(System::gc, earlier.context().connection().eventLoop()).join();
      boolean isKept = response.get() != null;

      earlier.reply().send(new DescribeGroupsResponseData());

      client.receive(ApiKeys.DESCRIBE_GROUPS, 5);
      assertThat(client.isClosedByServer()).isTrue();
      assertThat(isKept).isFalse();
    }
  }

  private static WeakReference<?> sendUnencodable(Reply reply) {
    DescribeGroupsResponseData response =
        new DescribeGroupsResponseData()
            .setGroups(List.of(new DescribedGroup().setGroupId("g".repeat(Short.MAX_VALUE + 1))));
    reply.send(response);
    return new WeakReference<>(response);
  }

  @Test
  void aSmallRequestIsChargedForItsReadBuffer() throws IOException, InterruptedException {
    HeldHandler<ProduceRequestData> handler = new HeldHandler<>(ApiKeys.PRODUCE);
    try (ServerFixture server = ServerFixture.serving(Map.of(), handler);
        RawClient client = server.connect()) {
      client.send(ApiKeys.PRODUCE, 9, new ProduceRequestData());
      Held<ProduceRequestData> held = handler.next();
      long whileHeld = server.server.requestBytes();
      held.reply().send(new ProduceResponseData());
      client.receive(ApiKeys.PRODUCE, 9);

      assertThat(whileHeld).isGreaterThan(2_048);
      assertThat(server.server.requestBytes()).isZero();
    }
  }

  @Test
  void aClosedConnectionIsChargedUntilItsLastRequestEnds()
      throws IOException, InterruptedException {
    HeldHandler<DescribeGroupsRequestData> handler = new HeldHandler<>(ApiKeys.DESCRIBE_GROUPS);
    try (ServerFixture server = ServerFixture.serving(Map.of(), handler);
        RawClient client = server.connect()) {
      client.send(ApiKeys.DESCRIBE_GROUPS, 5, new DescribeGroupsRequestData());
      Held<DescribeGroupsRequestData> first = handler.next();
      client.send(ApiKeys.DESCRIBE_GROUPS, 5, new DescribeGroupsRequestData());
      Reply second = handler.next().reply();
      SocketConnection connection = (SocketConnection) first.context().connection();
      connection.closeNow();
      connection.closeFuture().sync();

      CompletableFuture.runAsync(() -> {}, connection.eventLoop()).join();
      CompletableFuture.runAsync(first.reply()::sendNothing, connection.eventLoop()).join();
      long withOneRequest = server.memory.transients().used();
      CompletableFuture.runAsync(second::sendNothing, connection.eventLoop()).join();

      assertThat(withOneRequest).isGreaterThan(4_096);
      assertThat(server.memory.transients().used()).isZero();
    }
  }
}
