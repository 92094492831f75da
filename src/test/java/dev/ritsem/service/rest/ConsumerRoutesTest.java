package dev.ritsem.service.rest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.time.Timers;
import dev.ritsem.broker.http.HttpReply;
import dev.ritsem.broker.http.LimitedCalls;
import dev.ritsem.broker.log.Allocations;
import dev.ritsem.service.ServiceContext;
import dev.ritsem.service.rest.consume.ConsumerCall;
import dev.ritsem.service.rest.consume.ConsumerCall.Reply;
import dev.ritsem.service.rest.consume.ConsumerOperation;
import dev.ritsem.service.rest.consume.ForwardedConsumerCalls.Progress;
import dev.ritsem.service.rest.consume.ForwardedConsumerCalls.Receipt;
import dev.ritsem.service.rest.consume.ForwardedConsumerCalls.Ticket;
import dev.ritsem.testing.CapturedLog;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.calls.RitsemCall;
import dev.ritsem.wire.routing.LocalMetadata;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests for a consumer in another node, which does not respond. */
class ConsumerRoutesTest {
  private static final int CHARACTERS = 300_000;

  private final MemoryBudget memory = new MemoryBudget(100_000_000);
  private final CompletableFuture<Object> response = new CompletableFuture<>();
  private final List<Object> forwarded = new ArrayList<>();
  private final ManualClock clock = new ManualClock(0);
  private final Queue<Runnable> paused = new ArrayDeque<>();

  /** To the requests that follow a call. Once they are used up, those time out. */
  private final Queue<CompletableFuture<Object>> laterResponses = new ArrayDeque<>();

  private final LocalMetadata metadata =
      (LocalMetadata)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {LocalMetadata.class},
              (self, method, arguments) -> List.of(new BrokerId(2)));
  private final ServiceContext node =
      (ServiceContext)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {ServiceContext.class},
              (self, method, arguments) ->
                  switch (method.getName()) {
                    case "nodeId" -> new BrokerId(1);
                    case "memory" -> memory;
                    case "clock" -> clock;
                    case "timers" -> (Timers) this::afterMs;
                    case "metadata" -> metadata;
                    case "forward" -> forward(arguments[2]);
                    default -> throw new AssertionError(method);
                  });

  @ParameterizedTest
  @ValueSource(ints = {1, '"', 'x', 0x20ac})
  void aForwardedBodyIsChargedWithItsEscapes(int character) {
    String body = Character.toString(character).repeat(CHARACTERS);
    long forwardedBytes = ConsumerCall.CALL.request(commitOf(body)).requestData().capacity();

    CompletableFuture<HttpReply> reply = post(body);

    assertThat(reply).isNotDone();
    assertThat(memory.used()).isBetween(forwardedBytes, forwardedBytes + 2 * CHARACTERS);
    response.completeExceptionally(new TimeoutException());
    assertThat(reply).isCompletedExceptionally();
    assertThat(memory.used()).isZero();
  }

  @Test
  void aRequestWithoutABodyIsForwardedWithoutMemory() {
    var _ = memory.transients().pin("User:ada", 100_000_000);

    assertThat(post("")).isNotDone();
  }

  /** One character beyond Latin-1 makes a string take two bytes for each. */
  @Test
  void theEscapedFormOfABodyIsNeverAString() throws Exception {
    ConsumerCall call = commitOf("€" + Character.toString(1).repeat(CHARACTERS));
    EnvelopeRequestData request = ConsumerCall.CALL.request(call);
    long bytes = request.requestData().remaining();

    assertThat(ConsumerCall.CALL.arguments(RitsemCall.receive(request))).isEqualTo(call);
    assertThat(
            List.of(
                Allocations.bytesOf(() -> ConsumerCall.CALL.request(call)),
                Allocations.bytesOf(
                    () -> ConsumerCall.CALL.arguments(RitsemCall.receive(request)))))
        .allMatch(allocated -> allocated < 3 * bytes);
  }

  @Test
  void theOtherNodeLearnsThatItsReplyDidNotArrive() {
    CompletableFuture<HttpReply> reply = post("");

    Ticket ticket = new Ticket("first");
    response.complete(ticket);
    endPauses();

    assertThat(reply).isCompletedExceptionally();
    assertThat(forwarded).containsSequence(ticket, new Receipt(ticket, false));
  }

  /** A chain of as many stages would overflow the stack, and never complete. */
  @Test
  void aReplyIsAwaitedWithFewRequestsAndAnyNumberOfThem() {
    int waits = 20_000;
    laterResponses.addAll(Collections.nCopies(waits, completedFuture(new Progress(null))));
    laterResponses.add(completedFuture(new Progress(new Reply(204, new byte[0]))));
    CompletableFuture<HttpReply> reply = post("");

    response.complete(new Ticket("first"));
    endPauses();

    assertThat(reply).isCompleted();
    assertThat(clock.nowMs()).isBetween(990L * waits, 1_000L * waits);
  }

  @Test
  void aLostConnectionLosesNeitherTheReplyNorItsReceipt() {
    CompletableFuture<Object> lost = CompletableFuture.failedFuture(new DisconnectException());
    Progress records = new Progress(new Reply(200, new byte[10]));
    laterResponses.addAll(
        List.of(lost, completedFuture(records), lost, completedFuture(new Object())));
    CompletableFuture<HttpReply> reply = post("");

    Ticket ticket = new Ticket("first");
    response.complete(ticket);
    endPauses();

    assertThat(reply).isCompleted();
    Receipt receipt = new Receipt(ticket, true);
    assertThat(forwarded).endsWith(ticket, ticket, receipt, receipt);
  }

  @Test
  void aLostReceiptIsLogged() {
    laterResponses.add(completedFuture(new Progress(new Reply(200, new byte[10]))));
    try (CapturedLog log = new CapturedLog(ConsumerForwarder.class.getName())) {
      CompletableFuture<HttpReply> reply = post("");

      response.complete(new Ticket("first"));
      endPauses();

      assertThat(reply).isCompleted();
      assertThat(log.lines()).singleElement().asString().contains("Node 2", "records twice");
    }
  }

  private CompletableFuture<Object> forward(Object request) {
    forwarded.add(request);
    return request instanceof ConsumerCall
        ? response
        : Objects.requireNonNullElse(
            laterResponses.poll(), CompletableFuture.failedFuture(new TimeoutException()));
  }

  private void afterMs(long delayMs, Runnable task) {
    clock.advanceMs(delayMs);
    paused.add(task);
  }

  private void endPauses() {
    while (!paused.isEmpty()) {
      paused.remove().run();
    }
  }

  private static ConsumerCall commitOf(String body) {
    return new ConsumerCall(ConsumerOperation.COMMIT, "g", "one", "", 0, body);
  }

  @SuppressWarnings("NullAway") // The node has no consumers of its own.
  private CompletableFuture<HttpReply> post(String body) {
    return new ConsumerRoutes(node, null, new UserQuotas(node))
        .below("")
        .get(List.of(ConsumerOperation.values()).indexOf(ConsumerOperation.COMMIT))
        .answer()
        .apply(
            LimitedCalls.of(
                "ada",
                Map.of("group", "g", "instance", "one"),
                "application/json",
                body.getBytes(UTF_8)))
        .toCompletableFuture();
  }
}
