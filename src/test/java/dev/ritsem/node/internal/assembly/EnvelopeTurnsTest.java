package dev.ritsem.node.internal.assembly;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.broker.server.InProcessConnection;
import dev.ritsem.broker.server.LocalUserCall;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.testing.ManualClock;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.junit.jupiter.api.Test;

class EnvelopeTurnsTest {
  private static final int HEAVY_USERS = 20;

  private final ManualClock clock = new ManualClock(0);
  private final SharedBudget<String> memory = new SharedBudget<>(1 << 30);
  private final EnvelopeTurns turns = new EnvelopeTurns(memory, clock);
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final List<String> served = new ArrayList<>();
  private final ScheduledExecutorService loop = queuing(ScheduledExecutorService.class);

  @Test
  void quickEnvelopesDoNotWaitForASlowOneOfEachOtherUser() {
    for (int user = 0; user < HEAVY_USERS; user++) {
      for (int i = 0; i < 3; i++) {
        add("heavy" + user, 50);
      }
    }
    while (served.size() < HEAVY_USERS) {
      tasks.remove().run();
    }
    served.clear();

    for (int i = 0; i < 3; i++) {
      add("light", 1);
      tasks.remove().run();
    }

    assertThat(served).containsExactly("light", "light", "light");
  }

  private void add(String user, long ms) {
    LocalUserCall call =
        new LocalUserCall(
            new InProcessConnection("PLAINTEXT", loop),
            user,
            new EnvelopeRequestData(),
            queuing(Reply.class),
            memory);
    var _ =
        turns.add(
            call,
            () -> {
              clock.advanceMs(ms);
              served.add(user);
            });
  }

  private <T> T queuing(Class<T> type) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (self, method, arguments) ->
                switch (method.getName()) {
                  case "hashCode" -> 0;
                  case "execute" -> tasks.add((Runnable) arguments[0]);
                  default -> throw new AssertionError(method);
                }));
  }
}
