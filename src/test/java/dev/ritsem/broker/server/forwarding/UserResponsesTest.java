package dev.ritsem.broker.server.forwarding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.base.limit.UserThreads;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;

class UserResponsesTest {
  private final Queue<Runnable> threads = new ArrayDeque<>();
  private final SharedBudget<String> memory = new SharedBudget<>(1_000);
  private final UserResponses responses =
      new UserResponses(new UserThreads(threads::add, 2, () -> 0), memory);

  @Test
  void aResponseWaitsOnlyForThoseOfItsUser() {
    var first = respond("eve", 1);
    var second = respond("eve", 1);
    var other = respond("ada", 1);
    assertThat(first).isNotDone();

    threads.remove().run();
    threads.remove().run();

    assertThat(first).isCompleted();
    assertThat(other).isCompleted();
    assertThat(second).isNotDone();
  }

  /** What follows may combine it with large responses that have arrived before. */
  @Test
  void aFailureWaitsForItsTurnToo() {
    var failed = send("eve", CompletableFuture.failedFuture(new TimeoutException()));
    assertThat(failed).isNotDone();

    threads.remove().run();

    assertThatThrownBy(failed::join).hasCauseInstanceOf(TimeoutException.class);
  }

  @Test
  void theHeaviestUserLosesResponsesThatWait() {
    var small = respond("ada", 300);
    var lost = respond("eve", 400);
    var kept = respond("eve", 400);
    assertThat(memory.used()).isEqualTo(700);

    while (!threads.isEmpty()) {
      threads.remove().run();
    }

    assertThat(small).isCompleted();
    assertThat(kept).isCompleted();
    assertThatThrownBy(lost::join).hasCauseInstanceOf(DisconnectException.class);
    assertThat(memory.used()).isZero();
  }

  private CompletableFuture<ApiMessage> respond(String user, int bytes) {
    return send(
        user,
        CompletableFuture.completedFuture(
            new EnvelopeResponseData().setResponseData(ByteBuffer.allocate(bytes))));
  }

  private CompletableFuture<ApiMessage> send(String user, CompletableFuture<ApiMessage> response) {
    return responses
        .inTurnsOf(user, (broker, api, request, version) -> response)
        .send(new BrokerId(1), ApiKeys.ENVELOPE, new EnvelopeRequestData())
        .toCompletableFuture();
  }
}
