package dev.ritsem.broker.log.disk;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The number of closed segments that logs keep open between two reads. A file that is not admitted
 * is opened for each read. Active segments are not limited: only an open file shows that another
 * process has replaced it, and can be written back. Thread-safe.
 */
public final class KeptFiles {
  /** Connections get half of the descriptors, and unread responses an eighth. */
  private static final int KEPT_PART = 8;

  static final KeptFiles OF_PROCESS = new KeptFiles(descriptorsMax());

  private final AtomicInteger count = new AtomicInteger();
  private final int countMax;

  public KeptFiles(int descriptorsMax) {
    this.countMax = descriptorsMax / KEPT_PART;
  }

  /** How many files and sockets the process may have open. */
  public static int descriptorsMax() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
        ? (int) Math.min(Integer.MAX_VALUE, system.getMaxFileDescriptorCount())
        : Integer.MAX_VALUE;
  }

  /** Whether another file may stay open. If so, {@link #remove} must follow. */
  public boolean tryAdd() {
    return count.getAndUpdate(kept -> Math.min(kept + 1, countMax)) < countMax;
  }

  public void remove() {
    count.decrementAndGet();
  }
}
