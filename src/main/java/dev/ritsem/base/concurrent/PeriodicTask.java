package dev.ritsem.base.concurrent;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A task that is repeated even after a failure. Schedulers silently drop one that throws. */
public final class PeriodicTask {
  private static final Logger logger = LoggerFactory.getLogger(PeriodicTask.class);

  private PeriodicTask() {}

  /**
   * The same task, which logs its failures.
   *
   * @param what follows "Cannot" in the log
   */
  public static Runnable of(String what, Runnable task) {
    return () -> {
      try {
        task.run();
      } catch (RuntimeException | Error fault) {
        HeapExhaustion.report(fault);
        logger.error("Cannot {}; retrying at the next interval", what, fault);
      }
    };
  }
}
