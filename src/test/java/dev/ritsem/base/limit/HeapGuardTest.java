package dev.ritsem.base.limit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.concurrent.Heap;
import dev.ritsem.testing.ManualClock;
import org.junit.jupiter.api.Test;

class HeapGuardTest {
  private final FakeHeap heap = new FakeHeap();
  private final ManualClock clock = new ManualClock(0);
  private final PeakMemory memory =
      new MemoryBudget(100_000_000, new HeapGuard(heap, clock)).newPeakMemory("eve");

  @Test
  void anOrdinaryOperationIsNeverRefused() {
    heap.live = 0.99;

    assertThat(completes(1, HeapGuard.ORDINARY_BYTES - 1, () -> {})).isTrue();
    assertThat(heap.collections).isZero();
  }

  @Test
  void manyOrdinaryPartsThatRetainNothingAreNeverRefused() {
    heap.live = 0.99;

    assertThat(completesParts(HeapGuard.ORDINARY_BYTES - 1)).isTrue();
    assertThat(heap.collections).isZero();
    assertThat(completesParts(HeapGuard.ORDINARY_BYTES)).isFalse();
  }

  @Test
  void anOperationThatHasBeenLargeGetsNoNewAllowance() {
    heap.live = 0.5;

    assertThat(
            completes(
                1,
                HeapGuard.ORDINARY_BYTES,
                () -> {
                  HeapGuard.checkpoint();
                  HeapGuard.beginPart();
                  heap.live = 0.99;
                  heap.allocated += HeapGuard.STEP_BYTES;
                  HeapGuard.checkpoint();
                  heap.live = 0.5;
                }))
        .isFalse();
  }

  private boolean completesParts(long bytesEach) {
    return completes(
        100,
        0,
        () -> {
          HeapGuard.beginPart();
          heap.allocated += bytesEach;
        });
  }

  @Test
  void garbageIsNoReasonToRefuse() {
    heap.live = 0.5;

    assertThat(completes(100, HeapGuard.STEP_BYTES, () -> heap.garbage += 0.01)).isTrue();
    assertThat(heap.collections).isEqualTo(2);
  }

  @Test
  void anOperationThatFillsTheHeapEndsAndLeavesNoSignOfAFullHeap() {
    assertThat(completes(100, HeapGuard.STEP_BYTES, () -> heap.live += 0.01)).isFalse();
    assertThat(heap.isFullerThan(0.1)).isFalse();
    HeapGuard.checkpoint();
  }

  @Test
  void collectionsTakeATenthOfTheTimeAtMost() {
    heap.duringCollection = () -> clock.advanceMs(1_000);
    assertThat(completes(1, HeapGuard.ORDINARY_BYTES, () -> heap.garbage = 0.9)).isTrue();

    clock.advanceMs(8_000);
    assertThat(completes(1, HeapGuard.ORDINARY_BYTES, () -> heap.garbage = 0.9)).isFalse();
    clock.advanceMs(1_000);
    assertThat(completes(1, HeapGuard.ORDINARY_BYTES, () -> heap.garbage = 0.9)).isTrue();
  }

  @Test
  void aJvmThatDoesNotCountRefusesNothing() {
    heap.allocated = -1;
    heap.live = 0.99;

    assertThat(completes(100, 0, () -> {})).isTrue();
  }

  @Test
  void thisJvmCounts() {
    long before = Heap.REAL.allocatedByThisThread();
    byte[] bytes = new byte[100_000];

    assertThat(Heap.REAL.allocatedByThisThread() - before).isGreaterThan(bytes.length);
    assertThat(Heap.REAL.isFullerWithGarbageThan(1)).isFalse();
  }

  /** What the steps hold becomes garbage at the end. */
  private boolean completes(int steps, long bytesEach, Runnable step) {
    double before = heap.live;
    return memory.guarded(() -> {
      try {
        for (int i = 0; i < steps; i++) {
          heap.allocated += bytesEach;
          step.run();
          HeapGuard.checkpoint();
        }
        return true;
      } catch (PeakMemory.NoMemoryNow e) {
        return false;
      } finally {
        heap.garbage += heap.live - before;
        heap.live = before;
      }
    });
  }
}
