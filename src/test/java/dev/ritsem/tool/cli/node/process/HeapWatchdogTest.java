package dev.ritsem.tool.cli.node.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.concurrent.Heap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HeapWatchdogTest {
  private static final class FullHeap implements Heap {
    private final boolean isGarbage;
    private boolean isFull = true;

    FullHeap(boolean isGarbage) {
      this.isGarbage = isGarbage;
    }

    @Override
    public boolean isFullerThan(double share) {
      return isFull;
    }

    @Override
    public boolean isFullerWithGarbageThan(double share) {
      return isFull;
    }

    @Override
    public long allocatedByThisThread() {
      return -1;
    }

    @Override
    public void collect() {
      isFull = !isGarbage;
    }
  }

  private static Stream<Boolean> checks(Heap heap) {
    return Stream.generate(new HeapWatchdog(heap)::isExhausted)
        .limit(HeapWatchdog.CHECKS_UNTIL_EXIT);
  }

  @Test
  void onlyAHeapThatStaysFullIsExhausted() {
    assertThat(checks(new FullHeap(/* isGarbage= */ false))).containsExactly(false, false, true);
    assertThat(checks(new FullHeap(/* isGarbage= */ true))).containsOnly(false);
  }
}
