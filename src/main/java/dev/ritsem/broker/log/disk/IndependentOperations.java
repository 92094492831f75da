package dev.ritsem.broker.log.disk;

import org.jspecify.annotations.Nullable;

/** File operations that are all attempted, even if some fail. Not thread-safe. */
public final class IndependentOperations {
  private @Nullable LogIoException first;

  /** Runs an operation; returns whether it succeeded. */
  public boolean attempt(Runnable operation) {
    try {
      operation.run();
      return true;
    } catch (LogIoException e) {
      first = first == null ? e : first;
      return false;
    }
  }

  /**
   * Reports failures after the last operation.
   *
   * @throws LogIoException the first failure, if there was one
   */
  public void reportFailure() {
    if (first != null) {
      throw first;
    }
  }
}
