package dev.ritsem.broker.replication.journal;

import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.testing.Replaced;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/** Stops before each force of a file on the machine's disk: counts it, holds it or lets it fail. */
final class GatedDisk {
  private final AtomicInteger forces = new AtomicInteger();
  private volatile CountDownLatch gate = new CountDownLatch(0);
  private volatile boolean failing;

  Disk disk() {
    return Replaced.methods(
        Disk.class,
        NioDisk.INSTANCE,
        Map.of("open", file -> gated(NioDisk.INSTANCE.open((Path) file[0]))));
  }

  private DiskFile gated(DiskFile file) {
    return Replaced.methods(DiskFile.class, file, Map.of("force", none -> force(file)));
  }

  private int force(DiskFile file) throws IOException {
    int number = forces.incrementAndGet();
    try {
      gate.await();
    } catch (InterruptedException e) {
      throw new IOException("interrupted at the gate", e);
    }
    if (failing) {
      throw new IOException("the disk is gone");
    }
    file.force();
    return number;
  }

  int forces() {
    return forces.get();
  }

  /** From now on a force waits for {@link #letThrough}. */
  void hold() {
    gate = new CountDownLatch(1);
  }

  void letThrough() {
    gate.countDown();
  }

  void failForces() {
    failing = true;
  }
}
