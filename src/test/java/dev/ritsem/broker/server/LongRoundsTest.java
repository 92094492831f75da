package dev.ritsem.broker.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.protocol.RequestEncoder;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class LongRoundsTest {
  private static final int REQUESTS = 50;

  private final ManualClock clock = new ManualClock(0);
  private final AtomicInteger handled = new AtomicInteger();
  private final CompletableFuture<Integer> handledInFirstRound = new CompletableFuture<>();
  private final CompletableFuture<ServerFixture> started = new CompletableFuture<>();

  @Test
  void manyRequestsThatAreEachShortLetTheLoopGoRound() throws IOException {
    assertLoopGoesRound((request, reply) -> reply.send(slowResponse()));
  }

  private void assertLoopGoesRound(BiConsumer<ProduceRequestData, Reply> work) throws IOException {
    try (ServerFixture server =
            new ServerFixture(clock, Map.of(), HeldHandler.answering(ApiKeys.PRODUCE, work));
        RawClient client = server.connect()) {
      started.complete(server);
      ByteBuffer all = ByteBuffer.allocate(2_000);
      for (int i = 0; i < REQUESTS; i++) {
        all.put(
            RequestEncoder.encode(ApiKeys.PRODUCE, (short) 9, i, null, new ProduceRequestData()));
      }

      client.sendBytes(all.flip());

      for (int i = 0; i < REQUESTS; i++) {
        assertThat(client.receive(ApiKeys.PRODUCE, 9).correlationId()).isEqualTo(i);
      }
      assertThat(handledInFirstRound.join()).isLessThan(REQUESTS / 2);
    }
  }

  @Test
  void responsesThatAreMadeBehindAWaitingOneLetTheLoopGoRound() throws IOException {
    List<Reply> replies = new ArrayList<>();
    BiConsumer<ProduceRequestData, Reply> lastFirst =
        (request, reply) -> {
          replies.add(0, reply);
          if (replies.size() == REQUESTS) {
            replies.forEach(waiting -> waiting.sendLazily(this::slowResponse));
          }
        };
    assertLoopGoesRound(lastFirst);
  }

  private ProduceResponseData slowResponse() {
    if (handled.incrementAndGet() == 1) {
      EventLoop loop =
          started.join().loops.executors().stream()
              .filter(EventLoop::inEventLoop)
              .findAny()
              .orElseThrow();
      var _ =
          loop.schedule(() -> handledInFirstRound.complete(handled.get()), 0, TimeUnit.NANOSECONDS);
    }
    clock.advanceMs(40);
    return new ProduceResponseData();
  }
}
