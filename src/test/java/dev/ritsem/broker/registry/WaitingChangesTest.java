package dev.ritsem.broker.registry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.limit.AttemptThreads;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.security.access.SomeRequest;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.RetainedHeap;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What calls keep while they wait. They are charged by the length of their bodies. */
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
  @Tag("pre-merge")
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

  /** Each can be as large as the registry, and none but the newest is charged. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void waitingCallsKeepNoOldStates(int tasksOfEachCall) {
    Queue<Runnable> tasks = new ArrayDeque<>();
    ChangingStates states = new ChangingStates();
    LeaderElsewhere node = new LeaderElsewhere();
    NodeRegistry registry =
        node.registry(states, new AttemptThreads(tasks::add, tasks::add, node.clock));
    RegistryCall call =
        new RegistryCall("PUT /mode", Map.of(), Map.of(), "{\"mode\":\"READWRITE\"}");

    for (int user = 0; user < 5; user++) {
      RequestAccess access = new RequestAccess(new SomeRequest("user" + user), null);
      states.isRead = true;
      waiting.add(registry.answerHere(call, access, access.account(), () -> false));
      while (states.isRead) {
        tasks.remove().run();
      }
      IntStream.range(0, tasksOfEachCall).forEach(task -> tasks.remove().run());
    }
    System.gc();

    assertThat(states.made).hasSize(5);
    assertThat(states.made.subList(0, 4)).allMatch(state -> state.refersTo(null));
  }

  /** Answers each read with another state, and lets changes wait. */
  private final class ChangingStates extends NoStates {
    private final List<WeakReference<RegistryState>> made = new ArrayList<>();
    private boolean isRead;

    @Override
    public void tell(RegistryRequest<?> request) {
      if (isRead) {
        isRead = false;
        read(request);
      } else {
        waiting.add(request);
      }
    }

    private <R> void read(RegistryRequest<R> request) {
      RegistryState state = RegistryState.EMPTY.with(new RegistryEvent.IdsUsed(Map.of()));
      made.add(new WeakReference<>(state));
      request
          .reply()
          .send(CompletableFuture.completedFuture(request.decide().apply(state).response()));
    }
  }

  private void begin(RegistryCall call) {
    ManualClock clock = new ManualClock(0);
    RegistrySession session =
        new RegistrySession(
            call,
            new SubjectPermissions(new RequestAccess(new SomeRequest("ada"), null)),
            new CallState(new StoredState()),
            new WaitingWriter(),
            new AttemptThreads(Runnable::run, Runnable::run, clock).of("ada"),
            PeakMemory.uncharged(),
            Long.MAX_VALUE,
            new CallDeadline(clock));
    RegistryOperation found =
        RegistryOperations.all(() -> "cluster").stream()
            .filter(operation -> operation.name().equals(call.operation()))
            .findFirst()
            .orElseThrow();
    var _ = session.attempt(found.answer());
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
