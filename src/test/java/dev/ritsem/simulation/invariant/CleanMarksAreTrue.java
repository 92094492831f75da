package dev.ritsem.simulation.invariant;

import dev.ritsem.base.BrokerId;
import java.nio.file.Path;
import java.util.List;

/** A log directory is marked as cleanly shut down only if its logs need no recovery. */
public final class CleanMarksAreTrue implements Invariant {
  @Override
  public void markedClean(BrokerId broker, List<Path> unflushedSegments) {
    if (!unflushedSegments.isEmpty()) {
      throw new Violation(
          CleanMarksAreTrue.class,
          "broker %s has marked its logs as clean, but %s are not flushed"
              .formatted(broker, unflushedSegments));
    }
  }
}
