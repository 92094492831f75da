package dev.ritsem.wire.registryclient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.limit.AttemptThreads;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.testing.ManualClock;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a lookup holds while its threads are busy. */
class ClusterLookupTest {
  private static final int LARGE = 100_000;
  private static final int SMALL = 20_000;

  private final MemoryBudget budget = new MemoryBudget(100 << 20);
  private final Queue<RegistryReply> replies = new ArrayDeque<>();
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final Queue<Runnable> slowTasks = new ArrayDeque<>();
  private final AttemptThreads threads =
      new AttemptThreads(tasks::add, slowTasks::add, new ManualClock(0));

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReplyAndItsTextAreChargedInEachWait(boolean isReference) {
    var read = read(LARGE, isReference);

    while (!tasks.isEmpty() || !slowTasks.isEmpty()) {
      assertThat(budget.transients().used()).isGreaterThan(replies.isEmpty() ? LARGE : 0);
      (tasks.isEmpty() ? slowTasks : tasks).remove().run();
    }
    assertThat(read).isCompleted();
  }

  @Test
  void aLargeSchemaLeavesTheQuickThreadsToOthers() {
    var read = read(LARGE, false);
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }

    assertThat(read).isNotDone();
    slowTasks.remove().run();
    assertThat(read).isCompleted();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLargeReplyDoesNotWaitWithoutRoom(boolean isReference) {
    var _ = budget.transients().pin("ada", budget.limit());

    var read = read(LARGE, isReference);
    while (!replies.isEmpty()) {
      tasks.remove().run();
    }

    assertThat(tasks).isEmpty();
    assertThatThrownBy(() -> read.getNow(null)).hasCauseInstanceOf(PeakMemory.NoMemoryNow.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSmallSchemaIsReadWithoutRoom(boolean isReference) {
    var _ = budget.transients().pin("ada", budget.limit());

    var read = read(SMALL, isReference);
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }

    assertThat(read).isCompleted();
  }

  /** Reads a schema of about this length, or a short one that references it. */
  private CompletableFuture<SchemaLookup.Parsed> read(int length, boolean isReference) {
    if (isReference) {
      var reference = Map.of("name", "F", "subject", "f", "version", 1);
      replies.add(RegistryReply.json(Map.of("schema", "\"F\"", "references", List.of(reference))));
    }
    String text = "{\"type\":\"fixed\",\"name\":\"F\",\"size\":1}" + " ".repeat(length);
    replies.add(RegistryReply.json(Map.of("schema", text)));
    RemoteRegistry registry =
        new RemoteRegistry(
            (broker, api, request, version) ->
                CompletableFuture.completedFuture(replies.remove().toEnvelope()),
            new BrokerId(1));
    return new ClusterLookup(registry)
        .read(1, threads.of("ada"), budget.newPeakMemory("ada"))
        .toCompletableFuture();
  }
}
