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

  private void load(String name, MemoryUse use, long bytes) {
    loads.of(use).apply(bytes).execute(() -> loaded.add(name));
  }
}
