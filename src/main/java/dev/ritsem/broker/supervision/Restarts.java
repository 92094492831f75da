package dev.ritsem.broker.supervision;

import dev.ritsem.base.time.Clock;
import dev.ritsem.wire.calls.Restart;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/** The failures of a node's actors since its process has started. Thread-safe. */
public final class Restarts {
  /** The name under which failures of the controller are counted. */
  public static final String CONTROLLER = "controller";

  private static final int KEPT_MAX = 100;

  /** A node cannot recover if one actor has ended so many runs in a row, each of them short. */
  private static final int FAILED_RUNS = 3;

  private static final long SHORT_RUN_MS = Duration.ofMinutes(1).toMillis();

  /** The same for the controller, which restarts in place after at most five seconds. */
  private static final int FAILED_CONTROLLERS = 10;

  private static final long SHORT_CONTROLLER_MS = Duration.ofSeconds(15).toMillis();

  private final Clock clock;
  private final History ofActors = new History();
  private final History ofNode = new History();

  private record Failure(String actor, long nanoTime) {}

  /**
   * Each kind has its own, so that an actor that keeps failing displaces no restart of the node.
   */
  private final class History {
    final LongAdder count = new LongAdder();

    /** The newest first. */
    final AtomicReference<List<Failure>> latest = new AtomicReference<>(List.of());

    void add(String actor) {
      Failure failure = new Failure(actor, clock.nanoTime());
      latest.updateAndGet(
          before -> Stream.concat(Stream.of(failure), before.stream()).limit(KEPT_MAX).toList());
      count.increment();
    }

    Stream<Restart> restarts(boolean isOfNode) {
      List<Failure> failures = Objects.requireNonNull(latest.get());
      long now = clock.nanoTime();
      return failures.stream()
          .map(one ->
              new Restart(
                  one.actor(), isOfNode, Duration.ofNanos(now - one.nanoTime()).toMillis()));
    }
  }

  public Restarts(Clock clock) {
    this.clock = clock;
  }

  /** An actor has failed, and was resumed, restarted or replaced. */
  void ofActor(String actor) {
    ofActors.add(actor);
  }

  /** The node restarts, because an actor has stopped. */
  public void ofNode(String actor) {
    ofNode.add(actor);
  }

  public long actorCount() {
    return ofActors.count.sum();
  }

  public long nodeCount() {
    return ofNode.count.sum();
  }

  /** The latest restarts within {@link Restart#RECENT}. */
  public List<Restart> recent() {
    return Stream.concat(ofNode.restarts(true), ofActors.restarts(false))
        .filter(restart -> restart.ageMs() < Restart.RECENT.toMillis())
        .toList();
  }

  /**
   * The actor that restarts do not help: one that keeps ending the node, or the controller, whose
   * own restarts keep it from moving to another node. Empty again once the failures have ceased.
   */
  public Optional<String> keepsFailing() {
    Stream<Restart> ofController =
        ofActors.restarts(false).filter(restart -> restart.actor().equals(CONTROLLER));
    return inARow(ofNode.restarts(true), FAILED_RUNS, SHORT_RUN_MS)
        .or(() -> inARow(ofController, FAILED_CONTROLLERS, SHORT_CONTROLLER_MS));
  }

  /** The actor of the latest restarts, if it is the same and none was followed by a long run. */
  private static Optional<String> inARow(Stream<Restart> newestFirst, int count, long shortMs) {
    List<Restart> last = newestFirst.limit(count).toList();
    long laterMs = 0;
    for (Restart restart : last) {
      if (restart.ageMs() - laterMs >= shortMs || !restart.actor().equals(last.get(0).actor())) {
        return Optional.empty();
      }
      laterMs = restart.ageMs();
    }
    return last.size() < count ? Optional.empty() : Optional.of(last.get(0).actor());
  }
}
