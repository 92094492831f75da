package dev.ritsem.broker.registry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.limit.AttemptThreads;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.security.access.SomeRequest;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.RetainedHeap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A call is charged by the length of its body, and a tree of it can take fifty times as much. */
class WaitingChangesTest {
  private static final int CALLS = 10;
  private static final String NESTS =
      String.join(",", Collections.nCopies(240, "[".repeat(100) + "]".repeat(100)));

  private final List<Object> waiting = new ArrayList<>();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "PUT /config/{subject}",
        "PUT /mode/{subject}",
        "POST /subjects/{subject}/versions"
      })
  void aChangeThatWaitsKeepsNoTreeOfItsBody(String name) {
    String body =
        "{\"mode\":\"READWRITE\",\"schema\":\"\\\"int\\\"\",\"metadata\":{\"a\":[%s]}}"
            .formatted(NESTS);
    RegistryCall call = new RegistryCall(name, Map.of("subject", "s"), Map.of(), body);
    begin(call);

    long bytes = RetainedHeap.growthBy(() -> Collections.nCopies(CALLS, call).forEach(this::begin));

    assertThat(waiting).hasSize(CALLS + 1);
    assertThat(bytes / CALLS).isLessThan(1_000_000);
  }

  private void begin(RegistryCall call) {
    ManualClock clock = new ManualClock(0);
    RegistrySession session =
        new RegistrySession(
            call,
            new SubjectPermissions(new RequestAccess(new SomeRequest("ada"), null)),
            RegistryState.EMPTY,
            new WaitingWriter(),
            new AttemptThreads(Runnable::run, Runnable::run, clock).of("ada"),
            PeakMemory.uncharged(),
            Long.MAX_VALUE,
            new CallDeadline(clock));
    var unused =
        RegistryOperations.all(() -> "cluster").stream()
            .filter(operation -> operation.name().equals(call.operation()))
            .findFirst()
            .orElseThrow()
            .answer()
            .apply(session);
  }

  private final class WaitingWriter implements RegistryWriter {
    @Override
    public <R> CompletionStage<R> decide(Function<RegistryState, RegistryDecision<R>> decide) {
      CompletableFuture<R> decided = new CompletableFuture<>();
      waiting.add(List.of(decide, decided));
      return decided;
    }
  }
}
