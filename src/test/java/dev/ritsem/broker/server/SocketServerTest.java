package dev.ritsem.broker.server;

import static dev.ritsem.testing.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.metrics.Metrics;
import dev.ritsem.broker.metrics.PrometheusText;
import dev.ritsem.broker.server.HeldHandler.Held;
import dev.ritsem.broker.server.handler.CoordinatorReply;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.transport.ConnectionUpgrade;
import dev.ritsem.wire.transport.FrameConnection;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelOption;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SocketServerTest {
  private static final int METADATA_VERSION = 12;

  @Test
  void responsesAreSentInTheOrderOfTheRequests() throws Exception {
    HeldHandler<MetadataRequestData> handler = new HeldHandler<>(ApiKeys.METADATA);
    try (ServerFixture fixture = ServerFixture.serving(Map.of(), handler);
        RawClient client = fixture.connect()) {
      List<Held<MetadataRequestData>> held = new ArrayList<>();
      for (int i = 0; i < 30; i++) {
        client.send(ApiKeys.METADATA, METADATA_VERSION, new MetadataRequestData());
        held.add(handler.next());
      }
      Collections.shuffle(held, Seeds.random(1));
      held.forEach(request -> request.reply().send(new MetadataResponseData()));
      for (int i = 1; i <= 30; i++) {
        assertThat(client.receive(ApiKeys.METADATA, METADATA_VERSION).correlationId()).isEqualTo(i);
      }
    }
  }

  @Test
  void anErrorEndsTheConnectionOfItsClientAndNoOther() throws Exception {
    HeldHandler<MetadataRequestData> handler =
        HeldHandler.answering(
            ApiKeys.METADATA,
            (request, reply) -> {
              if (request.allowAutoTopicCreation()) {
                throw new StackOverflowError("on purpose");
              }
              reply.send(new MetadataResponseData());
            });
    try (ServerFixture fixture = ServerFixture.serving(Map.of(), handler);
        RawClient other = fixture.connect();
        RawClient client = fixture.connect()) {
      client.send(
          ApiKeys.METADATA,
          METADATA_VERSION,
          new MetadataRequestData().setAllowAutoTopicCreation(true));
      assertThat(client.isClosedByServer()).isTrue();

      other.send(
          ApiKeys.METADATA,
          METADATA_VERSION,
          new MetadataRequestData().setAllowAutoTopicCreation(false));
      assertThat(other.receive(ApiKeys.METADATA, METADATA_VERSION).correlationId()).isEqualTo(1);
    }
  }

  @Test
  void aSlowClientThatClosesAtOnceLosesNoRequest() throws Exception {
    ManualClock clock = new ManualClock(0);
    CountDownLatch handled = new CountDownLatch(50);
    HeldHandler<MetadataRequestData> slow =
        HeldHandler.answering(
            ApiKeys.METADATA,
            (request, reply) -> {
              clock.advanceMs(100);
              reply.sendNothing();
              handled.countDown();
            });
    MetadataRequestData large =
        new MetadataRequestData()
            .setTopics(
                Collections.nCopies(5, new MetadataRequestTopic().setName("t".repeat(30_000))));
    try (ServerFixture fixture = new ServerFixture(clock, Map.of(), slow)) {
      for (int i = 0; i < 25; i++) {
        try (RawClient client = fixture.connect()) {
          client.send(ApiKeys.METADATA, METADATA_VERSION, large);
          client.send(ApiKeys.METADATA, METADATA_VERSION, large);
        }
      }

      assertThat(handled.await(20, TimeUnit.SECONDS)).isTrue();
    }
  }

  @Test
  void aResponseThatWaitsForAnEarlierOneTakesNoLocalTime() throws Exception {
    ManualClock clock = new ManualClock(0);
    HeldHandler<MetadataRequestData> slow = new HeldHandler<>(ApiKeys.METADATA);
    CountDownLatch answered = new CountDownLatch(1);
    HeldHandler<ApiVersionsRequestData> quick =
        HeldHandler.answering(
            ApiKeys.API_VERSIONS,
            (request, reply) -> {
              reply.send(new ApiVersionsResponseData());
              answered.countDown();
            });
    try (ServerFixture fixture = new ServerFixture(clock, Map.of(), slow, quick);
        RawClient client = fixture.connect()) {
      client.send(ApiKeys.METADATA, METADATA_VERSION, new MetadataRequestData());
      client.send(ApiKeys.API_VERSIONS, 0, new ApiVersionsRequestData());
      Held<MetadataRequestData> held = slow.next();
      assertThat(answered.await(20, TimeUnit.SECONDS)).isTrue();
      held.context()
          .connection()
          .eventLoop()
          .execute(() -> {
            clock.advanceMs(500);
            held.reply().send(new MetadataResponseData());
          });
      client.receive(ApiKeys.METADATA, METADATA_VERSION);
      client.receive(ApiKeys.API_VERSIONS, 0);

      Metrics metrics = new Metrics();
      fixture.server.metrics().forEach(metrics::add);
      assertThat(PrometheusText.ofNode(metrics, PrometheusText.EVERYTHING).toString())
          .contains(
              "kafka_network_requestmetrics_localtimems{quantile=\"0.50\",request=\"ApiVersions\"}"
                  + " 0\n");
    }
  }

  @Test
  void aClientThatConnectsDuringTheStartIsServedAfterwards() throws Exception {
    HeldHandler<MetadataRequestData> handler =
        HeldHandler.answering(
            ApiKeys.METADATA, (request, reply) -> reply.send(new MetadataResponseData()));
    try (ServerFixture fixture = ServerFixture.starting();
        RawClient client = fixture.connect()) {
      client.send(ApiKeys.METADATA, METADATA_VERSION, new MetadataRequestData());
      fixture.server.serve(
          new RequestDispatcher(Map.of(handler.api(), handler), RequestServices.NONE));
      assertThat(client.receive(ApiKeys.METADATA, METADATA_VERSION).correlationId()).isEqualTo(1);
    }
  }

  @Test
  void whileOnlyBrokersAreServedRequestsOfClientsWaitInOrder() throws Exception {
    HeldHandler<ApiVersionsRequestData> versions = new HeldHandler<>(ApiKeys.API_VERSIONS);
    HeldHandler<MetadataRequestData> handler =
        HeldHandler.answering(
            ApiKeys.METADATA, (request, reply) -> reply.send(new MetadataResponseData()));
    RequestDispatcher dispatcher =
        new RequestDispatcher(
            Map.of(versions.api(), versions, handler.api(), handler), RequestServices.NONE);
    try (ServerFixture fixture = ServerFixture.starting()) {
      fixture.server.offer("PLAINTEXT", new OtherProtocol());
      fixture.server.serveBrokers(dispatcher, Map.of());
      try (RawClient client = fixture.connect();
          RawClient broker = fixture.connect()) {
        client.send(ApiKeys.API_VERSIONS, 2, new ApiVersionsRequestData());
        client.send(ApiKeys.METADATA, METADATA_VERSION, new MetadataRequestData());
        await("a request waits", () -> fixture.server.requestBytes() > 0);
        broker.sendBytes(ByteBuffer.allocate(6).putInt(2).putShort(OtherProtocol.KEY).flip());
        assertThat(broker.receiveFrame().get()).isEqualTo(OtherProtocol.WELCOME);
        assertThat(versions.waiting()).as("handled requests").isZero();

        fixture.server.serve(dispatcher);
        versions.next().reply().send(new ApiVersionsResponseData());
        assertThat(client.receive(ApiKeys.API_VERSIONS, 2).correlationId()).isEqualTo(1);
        assertThat(client.receive(ApiKeys.METADATA, METADATA_VERSION).correlationId()).isEqualTo(2);
        await("nothing is pending", () -> fixture.server.requestBytes() == 0);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onlyClientsGetAFixedSendBuffer(boolean isClient) throws Exception {
    HeldHandler<MetadataRequestData> handler =
        HeldHandler.answering(
            ApiKeys.METADATA, (request, reply) -> reply.send(new MetadataResponseData()));
    OtherProtocol probe = new OtherProtocol();
    try (ServerFixture fixture =
        ServerFixture.serving(Map.of("socket.send.buffer.bytes", "12345"), handler)) {
      fixture.server.offer("PLAINTEXT", probe);
      try (RawClient client = fixture.connect()) {
        if (isClient) {
          client.ask(ApiKeys.METADATA, METADATA_VERSION, new MetadataRequestData());
        }
        client.sendBytes(ByteBuffer.allocate(6).putInt(2).putShort(OtherProtocol.KEY).flip());
        client.receiveFrame();
      }
    }
    // Linux doubles the size.
    assertThat(probe.sendBufferBytes % 12_345 == 0).isEqualTo(isClient);
  }

  /** A protocol whose first and only frame is a byte. */
  static final class OtherProtocol implements ConnectionUpgrade {
    static final short KEY = 30_000;
    static final byte WELCOME = 7;

    /** That of the last connection that was taken over. */
    volatile int sendBufferBytes;

    @Override
    public short apiKey() {
      return KEY;
    }

    @Override
    public int frameBytesMax() {
      return 10;
    }

    @Override
    public FrameConnection.Receiver upgrade(ByteBuffer request, FrameConnection connection) {
      sendBufferBytes = connection.channel().config().getOption(ChannelOption.SO_SNDBUF);
      connection.send(5, to -> to.putInt(1).put(WELCOME));
      return new FrameConnection.Receiver() {
        @Override
        public void onFrame(ByteBuf holder, int start, int length) {}

        @Override
        public void onClosed(String reason) {}
      };
    }
  }

  @Test
  void duringALongStartClientsAreDisconnectedUntilTheNodeIsReady() throws Exception {
    HeldHandler<MetadataRequestData> handler =
        HeldHandler.answering(
            ApiKeys.METADATA, (request, reply) -> reply.send(new MetadataResponseData()));
    try (ServerFixture fixture = ServerFixture.starting()) {
      try (RawClient early = fixture.connect()) {
        fixture.server.takeUp();
        assertThat(early.isClosedByServer()).isTrue();
      }
      fixture.server.serve(
          new RequestDispatcher(Map.of(handler.api(), handler), RequestServices.NONE));
      // The limit for the start ends at the same moment.
      fixture.server.enter(SocketServer.Phase.STARTING_SLOWLY);
      try (RawClient later = fixture.connect()) {
        later.send(ApiKeys.METADATA, METADATA_VERSION, new MetadataRequestData());
        assertThat(later.receive(ApiKeys.METADATA, METADATA_VERSION).correlationId()).isEqualTo(1);
      }
    }
  }

  @Test
  void aListenerServesWhenTheAuthorizerIsReadyForIt() throws Exception {
    HeldHandler<MetadataRequestData> handler =
        HeldHandler.answering(
            ApiKeys.METADATA, (request, reply) -> reply.send(new MetadataResponseData()));
    CompletableFuture<Void> ready = new CompletableFuture<>();
    try (ServerFixture fixture = ServerFixture.starting()) {
      RequestDispatcher dispatcher =
          new RequestDispatcher(Map.of(handler.api(), handler), RequestServices.NONE);
      fixture.server.serveBrokers(dispatcher, Map.of("PLAINTEXT", ready));
      fixture.server.serve(dispatcher);
      try (RawClient early = fixture.connect()) {
        assertThat(early.isClosedByServer()).isTrue();
      }
      ready.complete(null);
      try (RawClient later = fixture.connect()) {
        later.send(ApiKeys.METADATA, METADATA_VERSION, new MetadataRequestData());
        assertThat(later.receive(ApiKeys.METADATA, METADATA_VERSION).correlationId()).isEqualTo(1);
      }
    }
  }

  @Test
  void aDeferredResponseIsCreatedAfterTheEarlierOnesWereSent() throws Exception {
    HeldHandler<MetadataRequestData> handler = new HeldHandler<>(ApiKeys.METADATA);
    try (ServerFixture fixture = ServerFixture.serving(Map.of(), handler);
        RawClient client = fixture.connect()) {
      client.send(ApiKeys.METADATA, METADATA_VERSION, new MetadataRequestData());
      client.send(ApiKeys.METADATA, METADATA_VERSION, new MetadataRequestData());
      Held<MetadataRequestData> first = handler.next();
      AtomicInteger controller = new AtomicInteger(1);
      handler
          .next()
          .reply()
          .sendLazily(() -> new MetadataResponseData().setControllerId(controller.get()));
      controller.set(2);
      first.reply().send(new MetadataResponseData());
      assertThat(client.receive(ApiKeys.METADATA, METADATA_VERSION).correlationId()).isEqualTo(1);
      MetadataResponseData second =
          (MetadataResponseData) client.receive(ApiKeys.METADATA, METADATA_VERSION).body();
      assertThat(second.controllerId()).isEqualTo(2);
    }
  }

  @Test
  void aWaitingRequestIsNotifiedOfTheNextOne() throws Exception {
    HeldHandler<MetadataRequestData> handler = new HeldHandler<>(ApiKeys.METADATA);
    try (ServerFixture fixture = ServerFixture.serving(Map.of(), handler);
        RawClient client = fixture.connect()) {
      client.send(ApiKeys.METADATA, METADATA_VERSION, new MetadataRequestData());
      Held<MetadataRequestData> waiting = handler.next();
      Connection connection = waiting.context().connection();
      connection
          .eventLoop()
          .submit(() ->
              connection.onNextRequest(() -> waiting.reply().send(new MetadataResponseData())))
          .get(60, TimeUnit.SECONDS);
      client.send(ApiKeys.METADATA, METADATA_VERSION, new MetadataRequestData());
      assertThat(client.receive(ApiKeys.METADATA, METADATA_VERSION).correlationId()).isEqualTo(1);
      handler.next().reply().send(new MetadataResponseData());
      assertThat(client.receive(ApiKeys.METADATA, METADATA_VERSION).correlationId()).isEqualTo(2);
    }
  }

  @Test
  void aCoordinatorSeesThatAClientHasGone() throws Exception {
    HeldHandler<MetadataRequestData> handler = new HeldHandler<>(ApiKeys.METADATA);
    try (ServerFixture fixture = ServerFixture.serving(Map.of(), handler)) {
      ResponseCallback<?> reply;
      try (RawClient client = fixture.connect()) {
        client.send(ApiKeys.METADATA, METADATA_VERSION, new MetadataRequestData());
        reply =
            CoordinatorReply.<MetadataResponseData>to(
                    handler.next().reply(), result -> result, refusal -> new MetadataResponseData())
                .paidBy("user")
                .lazily();
        assertThat(reply.isAbandoned()).isFalse();
      }
      await("the request is abandoned", reply::isAbandoned);
      assertThat(fixture.server.requestBytes()).isPositive();

      reply.refuse(ErrorCode.NOT_COORDINATOR, null);

      await("its memory is free", () -> fixture.server.requestBytes() == 0);
    }
  }

  @Test
  void aStopAnswersReceivedRequestsAndClosesIdleConnections() throws Exception {
    HeldHandler<MetadataRequestData> handler = new HeldHandler<>(ApiKeys.METADATA);
    try (ServerFixture fixture = ServerFixture.serving(Map.of(), handler);
        RawClient client = fixture.connect();
        RawClient idle = fixture.connect()) {
      client.send(ApiKeys.METADATA, METADATA_VERSION, new MetadataRequestData());
      Held<MetadataRequestData> held = handler.next();
      CompletionStage<Void> stopped = fixture.server.stop(Duration.ofSeconds(60));
      assertThat(idle.isClosedByServer()).isTrue();
      assertThat(stopped.toCompletableFuture()).isNotDone();
      held.reply().send(new MetadataResponseData());
      client.receive(ApiKeys.METADATA, METADATA_VERSION);
      assertThat(client.isClosedByServer()).isTrue();
      stopped.toCompletableFuture().get(60, TimeUnit.SECONDS);
    }
  }

  @Test
  void aStopEndsRequestsThatOnlyWait() throws Exception {
    HeldHandler<MetadataRequestData> handler = new HeldHandler<>(ApiKeys.METADATA);
    try (ServerFixture fixture = ServerFixture.serving(Map.of(), handler);
        RawClient client = fixture.connect()) {
      client.send(ApiKeys.METADATA, METADATA_VERSION, new MetadataRequestData());
      Held<MetadataRequestData> waiting = handler.next();
      client.send(ApiKeys.METADATA, METADATA_VERSION, new MetadataRequestData());
      Held<MetadataRequestData> working = handler.next();
      waiting
          .context()
          .connection()
          .eventLoop()
          .execute(() ->
              waiting
                  .context()
                  .connection()
                  .onClose(() -> waiting.reply().send(new MetadataResponseData())));
      CompletionStage<Void> stopped = fixture.server.stop(Duration.ofSeconds(60));
      working.reply().send(new MetadataResponseData());
      assertThat(client.receive(ApiKeys.METADATA, METADATA_VERSION).correlationId()).isEqualTo(1);
      assertThat(client.receive(ApiKeys.METADATA, METADATA_VERSION).correlationId()).isEqualTo(2);
      stopped.toCompletableFuture().get(60, TimeUnit.SECONDS);
    }
  }

  @Test
  void aStopWaitsForResponsesUntilItsTimeout() throws Exception {
    HeldHandler<MetadataRequestData> handler = new HeldHandler<>(ApiKeys.METADATA);
    try (ServerFixture fixture = ServerFixture.serving(Map.of(), handler);
        RawClient client = fixture.connect()) {
      client.send(ApiKeys.METADATA, METADATA_VERSION, new MetadataRequestData());
      Held<MetadataRequestData> held = handler.next();
      fixture.server.stop(Duration.ofMillis(50)).toCompletableFuture().get(60, TimeUnit.SECONDS);
      held.reply().send(new MetadataResponseData());
      await("the late reply is dropped", () -> fixture.server.requestBytes() == 0);
    }
  }

  @Test
  void listenersAreCheckedAgainstEachOther() {
    List<String> map = List.of("PLAINTEXT:PLAINTEXT", "INSIDE:PLAINTEXT", "SSL:SSL");
    assertThat(
            Listener.parse(
                List.of("PLAINTEXT://:9092", "inside://[::1]:0"),
                List.of("INSIDE://node-1.example:19092"),
                map,
                List.of()))
        .containsExactly(
            new Listener("PLAINTEXT", "PLAINTEXT", "", 9092, null),
            new Listener(
                "INSIDE", "PLAINTEXT", "::1", 0, new Listener.HostPort("node-1.example", 19092)));
    for (List<String> wrong :
        List.of(
            List.of("A://:1"),
            List.of("PLAINTEXT://:1", "PLAINTEXT://:2"),
            List.of("PLAINTEXT://:1", "INSIDE://:1"))) {
      assertThatThrownBy(() -> Listener.parse(wrong, List.of(), map, List.of()))
          .isInstanceOf(SettingsException.class);
    }
    assertThatThrownBy(() ->
            Listener.parse(List.of("PLAINTEXT://:1"), List.of("INSIDE://h:1"), map, List.of()))
        .isInstanceOf(SettingsException.class);
    assertThat(Listener.areAdvertisable(List.of("PLAINTEXT://0.0.0.0:1"))).isFalse();
    assertThat(Listener.areWellFormed(List.of("PLAINTEXT://h:70000"))).isFalse();
    assertThat(Listener.areWellFormed(List.of("localhost:9092"))).isFalse();
  }
}
