package dev.ritsem.service.rest.consume;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.service.rest.consume.ConsumerCall.Reply;
import dev.ritsem.service.rest.consume.ForwardedConsumerCalls.Receipt;
import dev.ritsem.service.rest.consume.ForwardedConsumerCalls.Ticket;
import dev.ritsem.testing.ManualClock;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** One call of another node, and the ways in which it ends. */
class ForwardedConsumerCallsTest {
  private static final Reply RECORDS = new Reply(200, new byte[100_000]);

  private final MemoryBudget memory = new MemoryBudget(100_000_000);
  private final ManualClock clock = new ManualClock(0);
  private final ForwardedConsumerCalls calls =
      new ForwardedConsumerCalls(memory, clock, UUID::randomUUID);
  private final CompletableFuture<Reply> reply = new CompletableFuture<>();
  private final CompletableFuture<Boolean> delivered = new CompletableFuture<>();
  private final Ticket ticket =
      calls.begin(
          "ada",
          receipt -> {
            var _ = receipt.thenAccept(delivered::complete);
            return reply;
          });

  @Test
  void aReplyIsChargedUntilItsReceipt() {
    assertThat(calls.progress(ticket, "ada").reply()).isNull();
    reply.complete(RECORDS);

    assertThat(calls.progress(ticket, "ada").reply()).isSameAs(RECORDS);
    assertThat(memory.used()).isGreaterThan(RECORDS.body().length);
    assertThat(delivered).isNotDone();

    calls.end(new Receipt(ticket, true));

    assertThat(delivered).isCompletedWithValue(true);
    assertThat(memory.used()).isZero();
  }

  @Test
  void aCallExpiresOnlyWhenItsNodeIsSilent() {
    for (int i = 0; i < 3; i++) {
      clock.advanceMs(ForwardedConsumerCalls.SILENCE_MAX.toMillis() - 1);
      calls.expire();
      assertThat(calls.progress(ticket, "ada").reply()).isNull();
    }

    clock.advanceMs(ForwardedConsumerCalls.SILENCE_MAX.toMillis());
    calls.expire();
    reply.complete(RECORDS);

    assertDropped();
  }

  @Test
  void aReplyThatLosesItsMemoryIsNotDelivered() {
    reply.complete(RECORDS);

    memory.transients().limitTo(0);

    assertDropped();
  }

  @Test
  void aReplyIsNotGivenInTheNameOfAnotherUser() {
    reply.complete(RECORDS);

    assertThat(calls.progress(ticket, "bob").reply()).extracting(Reply::status).isEqualTo(503);
    assertThat(calls.progress(ticket, "ada").reply()).isSameAs(RECORDS);
  }

  private void assertDropped() {
    assertThat(delivered).isCompletedWithValue(false);
    assertThat(calls.progress(ticket, "ada").reply()).extracting(Reply::status).isEqualTo(503);
    assertThat(memory.used()).isZero();
  }
}
