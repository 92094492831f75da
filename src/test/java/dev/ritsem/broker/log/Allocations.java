package dev.ritsem.broker.log;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.Callable;

/** Measures how much heap a piece of code allocates on the test's thread. */
public final class Allocations {
  private Allocations() {}

  /** The bytes of a second run, for which the classes are loaded. */
  public static long bytesOf(Callable<?> code) throws Exception {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    var unused = code.call();
    long before = threads.getCurrentThreadAllocatedBytes();
    unused = code.call();
    return threads.getCurrentThreadAllocatedBytes() - before;
  }
}
