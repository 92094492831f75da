package dev.ritsem.base.limit;

import dev.ritsem.base.concurrent.Heap;

/** A heap whose figures a test sets. */
public final class FakeHeap implements Heap {
  public long allocated;
  public long allocatedPerReading;

  /** Shares of the heap. */
  public double live;

  public double garbage;
  public int collections;
  public Runnable duringCollection = () -> {};
  private double afterCollection;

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
    allocated += allocatedPerReading;
    return allocated;
  }

  @Override
  public void collect() {
    collections++;
    garbage = 0;
    afterCollection = live;
    duringCollection.run();
  }
}
