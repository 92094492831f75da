package dev.ritsem.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.limit.MemoryUse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

class CoordinatorLoadsTest {
  private static final long LARGE = CoordinatorLoads.SMALL_LOG_BYTES + 1;

  private final Deque<Runnable> running = new ArrayDeque<>();
  private final List<String> loaded = new ArrayList<>();
  private final CoordinatorLoads loads = new CoordinatorLoads(running::add);

  @Test
  void oneLargeLogIsLoadedAtATimeAndKindsAndSizesTakeTurns() {
    load("groups-0", MemoryUse.GROUPS, 100 * LARGE);
    load("groups-1", MemoryUse.GROUPS, 100 * LARGE);
    load("groups-2", MemoryUse.GROUPS, LARGE);
    load("transactions-0", MemoryUse.TRANSACTIONS, 100 * LARGE);
    while (!running.isEmpty()) {
      assertThat(running).hasSize(1);
      running.remove().run();
    }

    assertThat(loaded).containsExactly("groups-0", "groups-2", "transactions-0", "groups-1");
  }

  @Test
  void smallLogsAreLoadedOneByOneWhileALargeOneIs() {
    load("large", MemoryUse.GROUPS, LARGE);
    running.clear(); // It never ends.
    load("groups-0", MemoryUse.GROUPS, LARGE - 1);
    load("groups-1", MemoryUse.GROUPS, 0);
    load("transactions-0", MemoryUse.TRANSACTIONS, 0);
    while (!running.isEmpty()) {
      assertThat(running).hasSize(1);
      running.remove().run();
    }

    assertThat(loaded).containsExactly("groups-0", "transactions-0", "groups-1");
  }

  /** Clients write that log, so its size says nothing about how long it takes. */
  @Test
  void noLoadWaitsForThatOfTheSchemas() {
    for (long bytes : List.of(LARGE - 1, LARGE)) {
      CoordinatorLoads fresh = new CoordinatorLoads(running::add);
      fresh.of(MemoryUse.SCHEMAS).apply(bytes).execute(() -> loaded.add("schemas"));
      running.clear(); // It never ends.
      fresh.of(MemoryUse.GROUPS).apply(bytes).execute(() -> loaded.add("groups"));
      while (!running.isEmpty()) {
        running.remove().run();
      }
    }

    assertThat(loaded).containsExactly("groups", "groups");
  }

  @Test
  void anAccountWaitsForOneLoadOfEachOtherLineAndEveryLoadRunsOnce() {
    for (long bytes : List.of(LARGE - 1, LARGE)) {
      loaded.clear();
      List<LoadTurn> turns = new ArrayList<>();
      for (int i = 0; i < 50; i++) {
        turns.add(load("groups-" + i, MemoryUse.GROUPS, bytes));
      }
      turns.forEach(turn -> turn.askedBy("mallory"));
      turns.get(0).askedBy("alice"); // Loaded in another turn, so it costs her none.
      turns.get(49).askedBy("alice");
      while (!running.isEmpty()) {
        assertThat(running).hasSize(1);
        running.remove().run();
      }

      assertThat(loaded).startsWith("groups-0", "groups-1", "groups-49");
      assertThat(loaded).hasSize(50).doesNotHaveDuplicates();
      turns.get(0).askedBy("bob");
      assertThat(running).isEmpty();
    }
  }

  private LoadTurn load(String name, MemoryUse use, long bytes) {
    LoadTurn turn = loads.of(use).apply(bytes);
    turn.execute(() -> loaded.add(name));
    return turn;
  }
}
