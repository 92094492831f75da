package dev.ritsem.wire.transport;

import dev.ritsem.base.concurrent.UnorderedTask;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Gives a simulated event loop the {@link LoopBacklog} of a real one. */
public final class LoopBacklogs {
  private LoopBacklogs() {}

  public static Consumer<UnorderedTask> of(
      Executor loop, BooleanSupplier isOnLoop, LongSupplier nanos, long turnNanos) {
    return new LoopBacklog(loop, isOnLoop, nanos, turnNanos)::execute;
  }
}
