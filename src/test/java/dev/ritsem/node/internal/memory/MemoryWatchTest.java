package dev.ritsem.node.internal.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.concurrent.Heap;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.MemoryUse;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.ReplicasInMemory;
import dev.ritsem.wire.calls.ResourceReport.MemoryShortage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class MemoryWatchTest {
  private final ManualClock clock = new ManualClock(0);
  private final MemoryBudget budget = new MemoryBudget(100 << 20);
  private final SharesOfHeap heap = new SharesOfHeap();
  private Executor collector = Runnable::run;
  private final MemoryWatch watch =
      new MemoryWatch(
          budget,
          new MetadataMemory(
              budget, new ImagePublisher(), new ReplicasInMemory(List.of()), Settings::defaults),
          heap,
          collection -> collector.execute(collection),
          clock);

  private static final class SharesOfHeap implements Heap {
    private double live;
    private double garbage;
    private double afterCollection;
    private int collections;
    private Runnable onCollect = () -> {};

    @Override
    public boolean isFullerThan(double share) {
      return afterCollection > share;
    }

    @Override
    public boolean isFullerWithGarbageThan(double share) {
      return live + garbage > share;
    }

    @Override
    public long allocatedByThisThread() {
      return -1;
    }

    @Override
    public void collect() {
      collections++;
      onCollect.run();
      garbage = 0;
      afterCollection = live;
    }
  }

  @Test
  void above85PercentNewStateIsRefusedAndTheHeaviestUsersAreNamed() {
    budget.charge("ada", MemoryUse.PRODUCERS).resize(2 << 20);
    budget.charge("eve", MemoryUse.GROUPS).resize(9 << 20);
    budget.charge("bob", MemoryUse.GROUPS).resize(1 << 20);
    var _ = budget.transients().claim("cyd", 3 << 20, () -> {});
    collectedAt(0.84);
    assertThat(admits()).isTrue();
    assertThat(watch.shortage()).isNull();

    collectedAt(0.86);

    assertThat(admits()).isFalse();
    assertThat(watch.shortage())
        .isEqualTo(
            new MemoryShortage(
                "its heap is nearly full, so it refuses all new state",
                List.of(
                    "eve: 9 MB, mostly groups and offsets",
                    "cyd: 3 MB, mostly requests and sessions",
                    "ada: 2 MB, mostly producer IDs")));
  }

  /** The JVM would not collect before the heap is full, which is too late. */
  @Test
  void aHeapThatFillsWithoutACollectionIsNoticed() {
    heap.live = 0.91;

    checkFor(1);

    assertThat(admits()).isFalse();
  }

  @Test
  void garbageRefusesNothingAndDoesNotPutOffTheNextCollection() {
    heap.live = 0.5;
    heap.garbage = 0.45;
    checkFor(5);
    assertThat(admits()).isTrue();
    assertThat(heap.collections).isEqualTo(1);

    heap.live = 0.91;
    checkFor(1);

    assertThat(admits()).isFalse();
  }

  @Test
  void slowCollectionsOfGarbageTakeATenthOfTheTime() {
    heap.live = 0.8;
    heap.onCollect = () -> clock.advanceMs(2_000);
    for (int seconds = 0; seconds < 30; seconds++) {
      heap.garbage = 0.15;
      checkFor(1);
    }

    assertThat(heap.collections).isEqualTo(2);
  }

  @Test
  void aFullHeapIsCollectedTwiceAMinuteUntilItHasRoomAgain() {
    heap.live = 0.95;
    checkFor(60);
    assertThat(heap.collections).isEqualTo(2);

    heap.live = 0.5;
    checkFor(1);

    assertThat(admits()).isTrue();
    assertThat(watch.shortage()).as("the report stays for a minute").isNotNull();
    checkFor(60);
    assertThat(watch.shortage()).isNull();
    assertThat(heap.collections).isEqualTo(3);
  }

  @Test
  void theChecksGoOnDuringAConcurrentCollection() {
    List<Runnable> requested = new ArrayList<>();
    collector = requested::add;
    heap.garbage = 0.95;
    checkFor(1);
    heap.afterCollection = 0.95;
    checkFor(60);
    assertThat(admits()).isFalse();
    assertThat(requested).hasSize(1);

    requested.get(0).run();

    assertThat(admits()).isTrue();
  }

  private void collectedAt(double live) {
    heap.live = live;
    heap.collect();
    checkFor(1);
  }

  private void checkFor(int seconds) {
    for (int i = 0; i < seconds; i++) {
      clock.advanceMs(MemoryWatch.INTERVAL.toMillis());
      watch.check();
    }
  }

  private boolean admits() {
    return budget.admit("newcomer", MemoryUse.GROUPS, 1).isEmpty();
  }
}
