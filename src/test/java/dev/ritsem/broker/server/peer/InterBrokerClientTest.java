package dev.ritsem.broker.server.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokerRequest.FenceBroker;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.security.access.EnvelopeUser;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestDispatcher;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.RequestServices;
import dev.ritsem.broker.server.SocketServer;
import dev.ritsem.broker.server.SocketServerSettings;
import dev.ritsem.broker.server.handler.cluster.ApiVersionsHandler;
import dev.ritsem.testkit.FreePorts;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.routing.PayerTag;
import dev.ritsem.wire.transport.BrokerAddress;
import dev.ritsem.wire.transport.ConnectionSecurity;
import dev.ritsem.wire.transport.EventLoops;
import dev.ritsem.wire.transport.TransportOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class InterBrokerClientTest {
  private static final BrokerId OTHER = new BrokerId(2);
  private static final Duration STOP = Duration.ofSeconds(5);

  private final EventLoops loops = EventLoops.of(1);
  private final ImagePublisher images = new ImagePublisher();
  private final TransportOptions options =
      new TransportOptions(
          "broker-1",
          20_000,
          5_000,
          1,
          1,
          -1,
          -1,
          1 << 20,
          loops,
          SystemClock.INSTANCE,
          new SplittableRandom(1));

  /** Gives the request's generation back as the throttle time. */
  private static final class Echo implements RequestHandler<HeartbeatRequestData> {
    @Override
    public void handle(HeartbeatRequestData request, RequestContext context, Reply reply) {
      reply.send(new HeartbeatResponseData().setThrottleTimeMs(request.generationId()));
    }
  }

  /** Each sends the response to a request that has arrived. */
  private final BlockingQueue<Runnable> held = new LinkedBlockingQueue<>();

  private RequestHandler<ApiMessage> holding(ApiMessage response) {
    return (request, context, reply) -> held.add(() -> reply.send(response));
  }

  private SocketServer start() throws IOException {
    SocketServer server =
        new SocketServer(
            SocketServerSettings.of(
                Settings.of(
                    SocketServerSettings.section().settings(),
                    Map.of("listeners", new Settings.Given("PLAINTEXT://127.0.0.1:0", "test")))),
            loops,
            MemoryBudget.unlimited(),
            SystemClock.INSTANCE);
    server.bind();
    server.serve(
        new RequestDispatcher(
            Map.of(
                ApiKeys.HEARTBEAT,
                new Echo(),
                ApiKeys.ENVELOPE,
                holding(new EnvelopeResponseData()),
                ApiKeys.PRODUCE,
                holding(new ProduceResponseData()),
                ApiKeys.FETCH,
                holding(new FetchResponseData()),
                ApiKeys.LIST_OFFSETS,
                holding(new ListOffsetsResponseData()),
                ApiKeys.API_VERSIONS,
                new ApiVersionsHandler(
                    List.of(
                        ApiKeys.HEARTBEAT,
                        ApiKeys.ENVELOPE,
                        ApiKeys.PRODUCE,
                        ApiKeys.FETCH,
                        ApiKeys.LIST_OFFSETS),
                    new ImagePublisher(),
                    OTHER)),
            RequestServices.NONE));
    return server;
  }

  @AfterEach
  void end() {
    loops.close(STOP).toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join();
  }

  private static HeartbeatResponseData heartbeat(BrokerClient client, int number) {
    CompletionStage<ApiMessage> response =
        client.send(
            OTHER,
            ApiKeys.HEARTBEAT,
            new HeartbeatRequestData().setGroupId("g").setMemberId("m").setGenerationId(number));
    return (HeartbeatResponseData)
        response.toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join();
  }

  @Test
  void sendsRequestsToTheAddressAtWhichABrokerIsNow() throws IOException {
    SocketServer first = start();
    SocketServer second = start();
    int[] port = {first.port("PLAINTEXT")};
    try (InterBrokerClient client =
        new InterBrokerClient(
            images,
            broker -> new BrokerAddress(2, "127.0.0.1", port[0]),
            options.dialler(ConnectionSecurity.PLAINTEXT),
            options)) {
      assertThat(heartbeat(client, 5).throttleTimeMs()).isEqualTo(5);
      assertThat(first.connectionCount()).isOne();

      port[0] = second.port("PLAINTEXT");

      assertThat(heartbeat(client, 6).throttleTimeMs()).isEqualTo(6);
      assertThat(heartbeat(client, 7).throttleTimeMs()).isEqualTo(7);
      assertThat(second.connectionCount()).isOne();
    } finally {
      first.stop(STOP).toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join();
      second.stop(STOP).toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join();
    }
  }

  @Test
  void aUserCanHaveItsOwnConnections() throws IOException {
    SocketServer server = start();
    try (InterBrokerClient client =
        new InterBrokerClient(
            images,
            broker -> new BrokerAddress(2, "127.0.0.1", server.port("PLAINTEXT")),
            options.dialler(ConnectionSecurity.PLAINTEXT),
            options)) {
      BrokerClient own = client.withOwnConnections();
      assertThat(heartbeat(client, 1).throttleTimeMs()).isEqualTo(1);
      assertThat(heartbeat(own, 2).throttleTimeMs()).isEqualTo(2);
      assertThat(heartbeat(own, 3).throttleTimeMs()).isEqualTo(3);
      assertThat(server.connectionCount()).isEqualTo(2);
    } finally {
      server.stop(STOP).toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join();
    }
  }

  private static ApiMessage requestOf(String user, ApiKeys api) {
    if (api == ApiKeys.ENVELOPE) {
      return new EnvelopeUser(new KafkaPrincipal("User", user), InetAddress.getLoopbackAddress())
          .addTo(new EnvelopeRequestData().setRequestData(ByteBuffer.allocate(1)));
    }
    ApiMessage request =
        api == ApiKeys.PRODUCE
            ? new ProduceRequestData().setAcks((short) -1)
            : api.messageType.newRequest();
    PayerTag.add(request, user);
    return request;
  }

  @ParameterizedTest
  @EnumSource(names = {"ENVELOPE", "PRODUCE", "FETCH", "LIST_OFFSETS"})
  void aUserDoesNotWaitForTheResponseToAnother(ApiKeys api) throws Exception {
    SocketServer server = start();
    try (InterBrokerClient client =
        new InterBrokerClient(
            images,
            broker -> new BrokerAddress(2, "127.0.0.1", server.port("PLAINTEXT")),
            options.dialler(ConnectionSecurity.PLAINTEXT),
            options)) {
      CompletionStage<ApiMessage> slow = client.send(OTHER, api, requestOf("mallory", api));
      Runnable answerSlow = held.take();

      for (String user : List.of("ada", "bob", "ada")) {
        CompletionStage<ApiMessage> quick = client.send(OTHER, api, requestOf(user, api));
        held.take().run();
        assertThat(quick).succeedsWithin(Duration.ofSeconds(10));
      }

      assertThat(slow).isNotDone();
      assertThat(server.connectionCount()).isEqualTo(2);
      answerSlow.run();
    } finally {
      server.stop(STOP).toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join();
    }
  }

  @Test
  void aRequestThatReachesNoBrokerFailsWithARetriableError() {
    int port = FreePorts.next();
    try (InterBrokerClient unknown =
            new InterBrokerClient(
                images, broker -> null, options.dialler(ConnectionSecurity.PLAINTEXT), options);
        InterBrokerClient refused =
            new InterBrokerClient(
                images,
                broker -> new BrokerAddress(2, "127.0.0.1", port),
                options.dialler(ConnectionSecurity.PLAINTEXT),
                options)) {
      assertThatThrownBy(() -> heartbeat(unknown, 1)).hasCauseInstanceOf(RetriableException.class);
      assertThatThrownBy(() -> heartbeat(refused, 1)).hasCauseInstanceOf(RetriableException.class);
    }
  }

  /** The broker takes connections and never responds, as one that stands still. */
  @Test
  void aRequestFailsAsSoonAsItsBrokerIsFenced() throws IOException {
    CoreController controller = CoreController.ofBrokers(2);
    try (ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        InterBrokerClient client =
            new InterBrokerClient(
                controller.publisher(),
                broker -> new BrokerAddress(2, "127.0.0.1", silent.getLocalPort()),
                options.dialler(ConnectionSecurity.PLAINTEXT),
                options)) {
      CompletableFuture<ApiMessage> response =
          client.send(OTHER, ApiKeys.HEARTBEAT, new HeartbeatRequestData()).toCompletableFuture();
      assertThat(response).isNotDone();

      BrokerRegistration fenced =
          Objects.requireNonNull(BrokersImage.of(controller.image()).find(OTHER));
      controller.ask(new FenceBroker(OTHER, fenced.epoch()));

      assertThat(response).isCompletedExceptionally();
    }
  }
}
