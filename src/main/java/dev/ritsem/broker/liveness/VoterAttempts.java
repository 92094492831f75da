package dev.ritsem.broker.liveness;

import dev.ritsem.base.BrokerId;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the node that is to become a voter. A node that has not caught up in time gives way to
 * the next one, and rests for as long as its attempt took. Its next attempt takes twice as long, so
 * large metadata reach a slow node in the end.
 */
final class VoterAttempts {
  private static final Duration FIRST = Duration.ofMinutes(1);

  /** The longest attempts take half an hour. */
  private static final int DOUBLINGS_MAX = 5;

  private final Map<BrokerId, Attempt> attempts = new HashMap<>();
  private @Nullable BrokerId current;

  /**
   * The last attempt with a node.
   *
   * @param number of attempts, with this one
   */
  private record Attempt(int number, long beganAt) {
    static final Attempt NONE = new Attempt(0, 0);

    private long lengthNanos() {
      return FIRST.toNanos() << Math.min(number - 1, DOUBLINGS_MAX);
    }

    boolean lasts(long nanoTime) {
      return nanoTime - beganAt < lengthNanos();
    }

    boolean rests(long nanoTime) {
      return number > 0 && nanoTime - beganAt < 2 * lengthNanos();
    }
  }

  /** Forgets all attempts: the voters are complete. */
  void clear() {
    attempts.clear();
    current = null;
  }

  /**
   * The node to add now.
   *
   * @param candidates the best one first
   * @return empty if all of them rest
   */
  Optional<BrokerId> next(List<BrokerId> candidates, long nanoTime) {
    BrokerId last = current;
    if (last != null && candidates.contains(last) && last(last).lasts(nanoTime)) {
      return Optional.of(last);
    }
    Optional<BrokerId> next =
        candidates.stream()
            .filter(one -> !last(one).rests(nanoTime))
            .min(Comparator.comparingInt(one -> last(one).number()));
    current = next.orElse(null);
    next.ifPresent(one -> attempts.put(one, new Attempt(last(one).number() + 1, nanoTime)));
    return next;
  }

  private Attempt last(BrokerId candidate) {
    return attempts.getOrDefault(candidate, Attempt.NONE);
  }
}
