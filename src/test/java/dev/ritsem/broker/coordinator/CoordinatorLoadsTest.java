package dev.ritsem.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.limit.MemoryUse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class CoordinatorLoadsTest {
  @Test
  void onePartitionIsLoadedAtATimeAndTheKindsTakeTurns() {
    Queue<Runnable> running = new ArrayDeque<>();
    List<String> loaded = new ArrayList<>();
    CoordinatorLoads loads = new CoordinatorLoads(running::add);

    loads.of(MemoryUse.GROUPS).execute(() -> loaded.add("groups-0"));
    loads.of(MemoryUse.GROUPS).execute(() -> loaded.add("groups-1"));
    loads.of(MemoryUse.TRANSACTIONS).execute(() -> loaded.add("transactions-0"));
    while (!running.isEmpty()) {
      assertThat(running).hasSize(1);
      running.remove().run();
    }

    assertThat(loaded).containsExactly("groups-0", "transactions-0", "groups-1");
  }
}
