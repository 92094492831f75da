package dev.ritsem.broker.coordinator;

import java.util.concurrent.Executor;

/** The executor of one load of a coordinator partition. See {@link CoordinatorLoads}. */
public interface LoadTurn extends Executor {
  /**
   * Lets the load also run in a turn of the account. Call it after {@link #execute}, and once for
   * each account. Without effect once the load has begun.
   */
  default void askedBy(String account) {}
}
