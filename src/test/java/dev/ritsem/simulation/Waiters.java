package dev.ritsem.simulation;

import dev.ritsem.model.Waiter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Listeners that wait until something is true of a replica. */
final class Waiters {
  private final List<Waiting> all = new ArrayList<>();

  private record Waiting(BooleanSupplier condition, Runnable listener) {}

  /** Calls the listener once, when the condition holds; immediately if it does. */
  Waiter await(BooleanSupplier condition, Runnable listener) {
    if (condition.getAsBoolean()) {
      listener.run();
      return () -> {};
    }
    Waiting waiting = new Waiting(condition, listener);
    all.add(waiting);
    return () -> all.remove(waiting);
  }

  /** Something may have changed. */
  void look() {
    List<Waiting> fulfilled =
        all.stream().filter(waiting -> waiting.condition().getAsBoolean()).toList();
    all.removeAll(fulfilled);
    fulfilled.forEach(waiting -> waiting.listener().run());
  }
}
