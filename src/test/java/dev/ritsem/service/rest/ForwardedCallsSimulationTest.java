package dev.ritsem.service.rest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.time.Timers;
import dev.ritsem.broker.http.LimitedCalls;
import dev.ritsem.service.ServiceContext;
import dev.ritsem.service.rest.consume.ConsumerCall;
import dev.ritsem.service.rest.consume.ConsumerCall.Reply;
import dev.ritsem.service.rest.consume.ConsumerOperation;
import dev.ritsem.service.rest.consume.ForwardedConsumerCalls;
import dev.ritsem.service.rest.consume.ForwardedConsumerCalls.Receipt;
import dev.ritsem.service.rest.consume.ForwardedConsumerCalls.Ticket;
import dev.ritsem.simulation.Scheduler;
import dev.ritsem.simulation.SimulationContract;
import dev.ritsem.testing.ManualClock;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * One node forwards reads to the consumers of another. Requests and responses are lost or late,
 * clients leave, and replies are shed. A consumer may move past its records only if the client has
 * them, and no call or memory stays behind.
 */
class ForwardedCallsSimulationTest
    extends SimulationContract<ForwardedCallsSimulationTest.Outcome> {
  private static final int CALLS = 200;
  private static final int CALLS_MS = 60_000;
  private static final int END_MS = 300_000;
  private static final int TIMEOUT_MS = 8_000;
  private static final int EXPIRY_MS = 1_000;
  private static final int OK = 200;

  /**
   * @param repeated the client has the records, but the consumer does not know
   * @param dropped the consumer's node had given up the reply when it was asked for it
   */
  record Outcome(int confirmed, int repeated, int dropped) {}

  ForwardedCallsSimulationTest() {
    super(50);
  }

  @Override
  protected Outcome run(long seed) {
    return new TwoNodes(new Random(seed)).run();
  }

  @Override
  protected void assertNotEmpty(List<Outcome> runs) {
    assertThat(sum(runs, Outcome::confirmed)).isPositive();
    assertThat(sum(runs, Outcome::repeated)).isPositive();
    assertThat(sum(runs, Outcome::dropped)).isPositive();
  }

  private static final class TwoNodes {
    private final Random random;
    private final int faultPercent;
    private final Scheduler scheduler = new Scheduler();
    private final ManualClock clock = new ManualClock(0);
    private final MemoryBudget memory = new MemoryBudget(3_000_000);
    private final ForwardedConsumerCalls calls;

    // By the name of a call.
    private final Set<String> begun = new HashSet<>();
    private final Map<String, Boolean> toldToConsumer = new HashMap<>();
    private final Set<String> delivered = new HashSet<>();
    private final Set<String> ended = new HashSet<>();
    private int dropped;

    private final ServiceContext forwardingNode =
        (ServiceContext)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ServiceContext.class},
                (self, method, arguments) ->
                    switch (method.getName()) {
                      case "clock" -> clock;
                      case "timers" -> (Timers) this::afterMs;
                      case "forward" -> transmit(arguments[2]);
                      default -> throw new AssertionError(method);
                    });

    TwoNodes(Random random) {
      this.random = random;
      this.faultPercent = random.nextInt(30);
      this.calls = new ForwardedConsumerCalls(memory, clock, () -> new UUID(0, random.nextLong()));
    }

    Outcome run() {
      for (int i = 0; i < CALLS; i++) {
        String name = "call-" + i;
        afterMs(random.nextInt(CALLS_MS), () -> read(name));
      }
      for (int atMs = 0; atMs < END_MS; atMs += EXPIRY_MS) {
        afterMs(atMs, calls::expire);
      }
      while (scheduler.step(END_MS)) {
        assertThat(memory.transients().used()).isLessThanOrEqualTo(memory.transients().limit());
      }
      List<String> confirmed = begun.stream().filter(this::isConfirmed).toList();
      assertThat(delivered).as("calls whose records the client has").containsAll(confirmed);
      assertThat(ended).as("calls that have ended").hasSize(CALLS);
      assertThat(toldToConsumer.keySet()).as("calls that a consumer has settled").isEqualTo(begun);
      assertThat(memory.used()).isZero();
      return new Outcome(confirmed.size(), delivered.size() - confirmed.size(), dropped);
    }

    private boolean isConfirmed(String call) {
      return toldToConsumer.getOrDefault(call, false);
    }

    private void read(String name) {
      long leavesAtMs = isFault() ? clock.nowMs() + anyMs() : Long.MAX_VALUE;
      ConsumerForwarder forwarder =
          new ConsumerForwarder(forwardingNode, new BrokerId(2), LimitedCalls.accessOf("ada"));
      Callbacks.onComplete(
          forwarder.send(
              new ConsumerCall(ConsumerOperation.READ, "g", name, "", 0, ""),
              reply -> reply.status() == OK && clock.nowMs() < leavesAtMs),
          (reply, failure) -> {
            ended.add(name);
            if (reply != null && reply.status() != OK) {
              dropped++;
            } else if (reply != null && clock.nowMs() < leavesAtMs) {
              delivered.add(name);
            }
          });
    }

    /** A request can still arrive after its sender has given up. */
    private CompletionStage<Object> transmit(Object request) {
      CompletableFuture<Object> response = new CompletableFuture<>();
      afterMs(TIMEOUT_MS, () -> response.completeExceptionally(new TimeoutException()));
      carry(
          response,
          () -> {
            Object result = receive(request);
            carry(response, () -> response.complete(result));
          });
      return response;
    }

    private void carry(CompletableFuture<Object> response, Runnable arrival) {
      if (isFault()) {
        afterMs(anyMs(), () -> response.completeExceptionally(new DisconnectException()));
      }
      if (!isFault()) {
        afterMs(isFault() ? anyMs() : 1, arrival);
      }
    }

    private Object receive(Object request) {
      if (request instanceof ConsumerCall call) {
        return calls.begin("ada", receipt -> consume(call.instance(), receipt));
      }
      return request instanceof Ticket ticket
          ? calls.progress(ticket, "ada")
          : calls.end((Receipt) request);
    }

    private CompletionStage<Reply> consume(String name, CompletionStage<Boolean> receipt) {
      assertThat(begun.add(name)).as("%s runs only once", name).isTrue();
      Callbacks.onSuccess(receipt, isDelivered -> toldToConsumer.put(name, isDelivered));
      CompletableFuture<Reply> reply = new CompletableFuture<>();
      afterMs(anyMs(), () -> reply.complete(new Reply(OK, new byte[random.nextInt(300_000)])));
      return reply;
    }

    private boolean isFault() {
      return random.nextInt(100) < faultPercent;
    }

    /** Up to 16 s, with each magnitude equally likely. */
    private int anyMs() {
      return random.nextInt(1 << random.nextInt(15));
    }

    private void afterMs(long delayMs, Runnable task) {
      scheduler.afterMs(
          delayMs,
          () -> {
            clock.advanceMs(scheduler.nowMs() - clock.nowMs());
            task.run();
          });
    }
  }
}
