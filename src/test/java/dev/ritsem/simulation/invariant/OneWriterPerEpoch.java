package dev.ritsem.simulation.invariant;

import dev.ritsem.base.BrokerId;
import java.util.HashMap;
import java.util.Map;

/** In one controller epoch, one process of one broker commits. */
public final class OneWriterPerEpoch implements Invariant {
  private final Map<Integer, Writer> writers = new HashMap<>();

  @Override
  public void writerCommitted(BrokerId writer, int life, int epoch) {
    Writer now = new Writer(writer, life);
    Writer before = writers.putIfAbsent(epoch, now);
    if (before != null && !before.equals(now)) {
      throw new Violation(
          OneWriterPerEpoch.class,
          "%s and %s both commit in epoch %d".formatted(before, now, epoch));
    }
  }

  private record Writer(BrokerId broker, int life) {}
}
