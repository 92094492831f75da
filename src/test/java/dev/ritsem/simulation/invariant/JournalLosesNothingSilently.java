package dev.ritsem.simulation.invariant;

import dev.ritsem.base.BrokerId;
import java.util.HashMap;
import java.util.Map;

/**
 * A replica that recovers gets each event that its journal has acknowledged, or is told that the
 * event is lost. Only a journal that has lost its checkpoint as well may not know.
 */
public final class JournalLosesNothingSilently implements Invariant {
  private record Replica(BrokerId broker, String persistenceId) {}

  private final Map<Replica, Long> acknowledged = new HashMap<>();

  @Override
  public void journalWritten(BrokerId broker, String persistenceId, long sequenceNr) {
    acknowledged.put(new Replica(broker, persistenceId), sequenceNr);
  }

  @Override
  public void journalCheckpointAltered(BrokerId broker) {
    acknowledged.keySet().removeIf(replica -> replica.broker().equals(broker));
  }

  @Override
  public void journalEndsAt(BrokerId broker, String persistenceId, long sequenceNr) {
    long expected = acknowledged.getOrDefault(new Replica(broker, persistenceId), 0L);
    if (sequenceNr < expected) {
      throw dropped(broker, persistenceId, sequenceNr + 1, expected);
    }
  }

  @Override
  public void journalReplayed(BrokerId broker, String persistenceId, long next, long sequenceNr) {
    if (sequenceNr > next) {
      throw dropped(broker, persistenceId, next, sequenceNr - 1);
    }
  }

  private static Violation dropped(BrokerId broker, String persistenceId, long first, long last) {
    return new Violation(
        JournalLosesNothingSilently.class,
        "the journal of broker %s has dropped the events %d-%d of %s"
            .formatted(broker, first, last, persistenceId));
  }
}
