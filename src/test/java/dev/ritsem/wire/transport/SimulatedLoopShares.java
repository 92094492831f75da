package dev.ritsem.wire.transport;

import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/** Gives a simulated event loop the {@link LoopShares} of a real one. */
public final class SimulatedLoopShares {
  private SimulatedLoopShares() {}

  public static LoopShares of(
      Executor afterRound, LongSupplier nanos, Iterable<? extends Executor> loopsOfNode) {
    return new LoopShares(afterRound, nanos, loopsOfNode);
  }
}
