package dev.ritsem.node.internal;

import dev.ritsem.base.concurrent.Heap;
import dev.ritsem.base.time.Clock;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.NioDisk;

/**
 * The clock, the disk and the heap of a node. Tests replace them by a clock that they set, or a
 * disk that fails on demand.
 *
 * @param clock read by many threads; the scheduler of the actor system has to agree with it
 * @param disk holds all files of the node
 */
public record SystemResources(Clock clock, Disk disk, Heap heap) {
  /** The resources of this machine. */
  public static final SystemResources REAL =
      new SystemResources(SystemClock.INSTANCE, NioDisk.INSTANCE);

  /** With the heap of this JVM. */
  public SystemResources(Clock clock, Disk disk) {
    this(clock, disk, Heap.REAL);
  }
}
