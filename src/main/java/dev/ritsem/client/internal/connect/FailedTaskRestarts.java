package dev.ritsem.client.internal.connect;

import dev.ritsem.base.time.Backoff;
import dev.ritsem.client.internal.diagnostics.ConnectorStatus;
import dev.ritsem.client.internal.diagnostics.ConnectorStatus.Part;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides when failed connectors and tasks are started again: soon after the first failure, and
 * after twice the time for each further one. Connect itself leaves them as they are.
 */
public final class FailedTaskRestarts {
  static final Duration FIRST_PAUSE = Duration.ofSeconds(5);
  static final Duration LONGEST_PAUSE = Duration.ofMinutes(10);
  private static final Backoff BACKOFF = Backoff.of(FIRST_PAUSE, LONGEST_PAUSE);

  /** The failures of those that are not running, or have not run for long. */
  private final Map<Place, Failures> failures = new HashMap<>();

  /**
   * A connector or one of its tasks.
   *
   * @param task null for the connector itself
   */
  public record Place(String connector, @Nullable Integer task) {
    @Override
    public String toString() {
      return task == null ? "Connector " + connector : "Task %s of %s".formatted(task, connector);
    }
  }

  /**
   * Something to start again.
   *
   * @param error why it has failed
   */
  public record Restart(Place place, String error) {}

  /**
   * @param next when it is started again if it is still failed
   */
  private record Failures(int count, Instant next) {
    static Failures of(int count, Instant now) {
      return new Failures(count, now.plus(BACKOFF.pause(count)));
    }
  }

  /**
   * Takes a reading, and returns what has to be started again now.
   *
   * @param worker {@code host:port} of the worker whose connectors and tasks this is about
   */
  public List<Restart> due(List<ConnectorStatus> connectors, String worker, Instant now) {
    List<Restart> due = new ArrayList<>();
    Set<Place> present = new HashSet<>();
    for (ConnectorStatus connector : connectors) {
      for (Part part : connector.parts()) {
        if (part.worker().equals(worker)) {
          Place place = new Place(connector.name(), part.task());
          present.add(place);
          if (isDue(place, part, now)) {
            due.add(new Restart(place, part.error()));
          }
        }
      }
    }
    failures.keySet().retainAll(present);
    return due;
  }

  private boolean isDue(Place place, Part part, Instant now) {
    Failures known = failures.get(place);
    if (!part.failed()) {
      // One that fails soon after each start must not count as new each time.
      if (known != null && !now.isBefore(known.next().plus(BACKOFF.pause(known.count())))) {
        failures.remove(place);
      }
      return false;
    }
    if (known == null) {
      failures.put(place, Failures.of(1, now));
      return false;
    }
    if (now.isBefore(known.next())) {
      return false;
    }
    failures.put(place, Failures.of(known.count() + 1, now));
    return true;
  }
}
