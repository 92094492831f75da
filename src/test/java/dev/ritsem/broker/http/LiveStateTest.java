package dev.ritsem.broker.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.security.access.SomeRequest;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LiveStateTest {
  private final CompletableFuture<String> state = new CompletableFuture<>();
  private final Queue<Runnable> timers = new ArrayDeque<>();
  private final List<String> events = new ArrayList<>();
  private final List<WeakReference<byte[]>> sent = new ArrayList<>();

  private final LiveState live =
      new LiveState(
          new HttpCall(
              Map.of(),
              Map.of(),
              EmptyHttpHeaders.INSTANCE,
              new RequestAccess(new SomeRequest("ada"), null),
              false),
          null,
          call -> state,
          new RecordedStream());

  @Test
  void noTimerKeepsAStateThatWasSent() {
    live.update();
    state.complete("large");
    System.gc();

    assertThat(events).containsExactly("state \"large\"");
    assertThat(timers).isNotEmpty();
    assertThat(sent.get(0).get()).isNull();
  }

  @Test
  void theClientIsToldToWaitUntilTheStateIsThere() {
    live.update();
    timers.remove().run();
    timers.remove().run();
    state.complete("late");
    timers.remove().run();
    timers.remove().run();

    assertThat(events).containsExactly("waiting {}", "waiting {}", "state \"late\"", "alive {}");
    assertThat(timers).hasSize(1);
  }

  private final class RecordedStream implements EventStream {
    @Override
    public void send(String name, byte[] json) {
      events.add(name + " " + new String(json, UTF_8));
      sent.add(new WeakReference<>(json));
    }

    @Override
    public void send(byte[] several, Runnable next) {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public boolean isClosed() {
      return false;
    }

    @Override
    public void onClose(Runnable task) {}

    @Override
    public void later(Duration delay, Runnable task) {
      timers.add(task);
    }

    @Override
    public void end() {}
  }
}
