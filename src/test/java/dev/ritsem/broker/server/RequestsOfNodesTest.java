package dev.ritsem.broker.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.security.access.EnvelopeUser;
import dev.ritsem.broker.server.HeldHandler.Held;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.protocol.RequestEncoder;
import dev.ritsem.wire.routing.PayerTag;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a node passes on for a user costs that user, not the account that all nodes share. */
@Timeout(60)
class RequestsOfNodesTest {
  private static final String ADA = "User:ada";
  private static final int REQUESTS = 10;

  private final ManualClock clock = new ManualClock(0);

  @ParameterizedTest
  @ValueSource(ints = {60, 600})
  void aSlowRequestMakesOnlyItsUserTakeTurns(int slowMs) throws IOException {
    RequestServices nodes = deciding(AuthorizationResult.ALLOWED);

    assertThat(takesTurns(nodes, slowMs, search(ADA), new WriteTxnMarkersRequestData())).isFalse();
    assertThat(takesTurns(nodes, slowMs, search(ADA), search("User:bob"))).isFalse();
    assertThat(takesTurns(nodes, slowMs, search(ADA), search(ADA))).isTrue();
    assertThat(takesTurns(nodes, slowMs, search(ADA), callOfAda())).isTrue();
    assertThat(takesTurns(nodes, slowMs, search(ADA), paidBy(ADA, new FetchRequestData())))
        .isTrue();
    assertThat(takesTurns(nodes, slowMs, callOfAda(), search(ADA))).isTrue();
    assertThat(takesTurns(nodes, slowMs, search(ADA), paidBy(ADA, new OffsetCommitRequestData())))
        .as("on a connection that users share")
        .isFalse();
  }

  @Test
  void theOwnRequestsOfNodesNeverTakeTurns() throws IOException {
    ApiMessage own = new ListOffsetsRequestData();

    assertThat(takesTurns(deciding(AuthorizationResult.ALLOWED), 600, own, own)).isFalse();
  }

  @Test
  void otherClientsGainNothingByPosingAsANode() throws IOException {
    for (RequestServices services :
        List.of(RequestServices.NONE, deciding(AuthorizationResult.DENIED))) {
      assertThat(takesTurns(services, 60, search(ADA), search("User:bob"))).isTrue();
      assertThat(takesTurns(services, 60, search(ADA), new WriteTxnMarkersRequestData())).isTrue();
    }
  }

  @Test
  void whatALostConnectionLeavesBehindIsChargedToTheUser()
      throws IOException, InterruptedException {
    HeldHandler<ProduceRequestData> handler = new HeldHandler<>(ApiKeys.PRODUCE);
    try (ServerFixture server =
        new ServerFixture(clock, Map.of(), deciding(AuthorizationResult.ALLOWED), handler)) {
      Held<ProduceRequestData> held;
      long requestBytes;
      CompletableFuture<Void> closed = new CompletableFuture<>();
      try (RawClient node = server.connect()) {
        node.sendBytes(frame(paidBy(ADA, new ProduceRequestData())));
        held = handler.next();
        Connection connection = held.context().connection();
        onLoop(held, () -> connection.onClose(() -> closed.complete(null)));
        requestBytes = server.server.requestBytes();
      }
      closed.join();
      onLoop(held, () -> {});
      long leftToNodes = server.server.requestBytes();
      Map<String, Long> charged = server.memory.transients().byOwner();
      onLoop(held, held.reply()::sendNothing);

      assertThat(leftToNodes).isZero();
      assertThat(charged).containsOnlyKeys(ADA);
      assertThat(charged.get(ADA)).isGreaterThan(requestBytes);
      assertThat(server.server.requestBytes()).isZero();
      assertThat(server.memory.transients().used()).isZero();
    }
  }

  @Test
  void whatSeveralUsersLeaveBehindIsChargedToTheHeaviest()
      throws IOException, InterruptedException {
    HeldHandler<ProduceRequestData> handler = new HeldHandler<>(ApiKeys.PRODUCE);
    try (ServerFixture server =
        new ServerFixture(clock, Map.of(), deciding(AuthorizationResult.ALLOWED), handler)) {
      List<Held<ProduceRequestData>> held = new ArrayList<>();
      CompletableFuture<Void> closed = new CompletableFuture<>();
      try (RawClient node = server.connect()) {
        for (String payer : List.of("User:bob", ADA, ADA, "User:eve")) {
          node.sendBytes(frame(paidBy(payer, new ProduceRequestData())));
          held.add(handler.next());
        }
        Connection connection = held.get(0).context().connection();
        onLoop(held.get(0), () -> connection.onClose(() -> closed.complete(null)));
      }
      closed.join();
      onLoop(held.get(0), () -> {});
      Map<String, Long> charged = server.memory.transients().byOwner();
      held.forEach(one -> onLoop(one, one.reply()::sendNothing));

      assertThat(charged).containsOnlyKeys(ADA);
      assertThat(server.memory.transients().used()).isZero();
    }
  }

  private static void onLoop(Held<?> held, Runnable task) {
    CompletableFuture.runAsync(task, held.context().connection().eventLoop()).join();
  }

  /** Whether the loop goes round between requests that arrive together, after a slow one. */
  private boolean takesTurns(RequestServices services, int slowMs, ApiMessage slow, ApiMessage next)
      throws IOException {
    AtomicInteger handled = new AtomicInteger();
    CompletableFuture<Integer> inOneRound = new CompletableFuture<>();
    List<EventLoop> loops = Collections.synchronizedList(new ArrayList<>());
    BiConsumer<ApiMessage, Reply> work =
        (request, reply) -> {
          int before = handled.getAndIncrement();
          if (before == 0) {
            clock.advanceMs(slowMs);
          } else if (before == 1) {
            EventLoop loop = loops.stream().filter(EventLoop::inEventLoop).findAny().orElseThrow();
            var _ =
                loop.schedule(
                    () -> inOneRound.complete(handled.get() - 1), 0, TimeUnit.NANOSECONDS);
          }
          reply.sendNothing();
        };
    HeldHandler<?>[] handlers =
        List.of(slow.apiKey(), next.apiKey()).stream()
            .distinct()
            .map(api -> HeldHandler.answering(ApiKeys.forId(api), work))
            .toArray(HeldHandler<?>[]::new);
    try (ServerFixture server = new ServerFixture(clock, Map.of(), services, handlers);
        RawClient node = server.connect()) {
      loops.addAll(server.loops.executors());
      ByteBuffer all = ByteBuffer.allocate(2_000).put(frame(slow));
      for (int i = 0; i < REQUESTS; i++) {
        all.put(frame(next));
      }
      node.sendBytes(all.flip());
      return inOneRound.join() < REQUESTS;
    }
  }

  private static ByteBuffer frame(ApiMessage request) {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    short version = (short) Math.min(api == ApiKeys.FETCH ? 12 : 9, api.latestVersion());
    return RequestEncoder.encode(api, version, 0, "broker-2", request);
  }

  private static ApiMessage search(String payer) {
    return paidBy(payer, new ListOffsetsRequestData());
  }

  private static ApiMessage callOfAda() {
    return new EnvelopeUser(new KafkaPrincipal("User", "ada"), InetAddress.getLoopbackAddress())
        .addTo(new EnvelopeRequestData().setRequestData(ByteBuffer.allocate(0)));
  }

  private static ApiMessage paidBy(String payer, ApiMessage request) {
    PayerTag.add(request, payer);
    return request;
  }

  private static RequestServices deciding(AuthorizationResult result) {
    return RequestServices.NONE.with(
        (Authorizer)
            Proxy.newProxyInstance(
                Authorizer.class.getClassLoader(),
                new Class<?>[] {Authorizer.class},
                (proxy, method, arguments) -> List.of(result)));
  }
}
