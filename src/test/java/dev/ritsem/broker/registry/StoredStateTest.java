package dev.ritsem.broker.registry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class StoredStateTest {
  private final StoredState stored = new StoredState();
  private final List<Runnable> commits = new ArrayList<>();

  @Test
  void aStateCountsOnceItIsStoredAndIsNotReplacedByAnOlderOne() {
    RegistryState older = RegistryState.EMPTY.with(new RegistryEvent.IdsUsed(Map.of(".", 1)));
    RegistryState newer = older.with(new RegistryEvent.IdsUsed(Map.of(".", 2)));
    CompletionStage<Void> first = stored.catchUp(writerAt(older));
    CompletionStage<Void> second = stored.catchUp(writerAt(newer));
    assertThat(stored.get()).isSameAs(RegistryState.EMPTY);

    commits.get(1).run();
    commits.get(0).run();

    assertThat(first).isCompleted();
    assertThat(second).isCompleted();
    assertThat(stored.get()).isSameAs(newer);
  }

  private RegistryWriter writerAt(RegistryState state) {
    return new RegistryWriter() {
      @Override
      public <R> CompletionStage<R> decide(Function<RegistryState, RegistryDecision<R>> decide) {
        R response = decide.apply(state).response();
        CompletableFuture<R> result = new CompletableFuture<>();
        commits.add(() -> result.complete(response));
        return result;
      }
    };
  }
}
