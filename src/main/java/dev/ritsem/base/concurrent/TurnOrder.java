package dev.ritsem.base.concurrent;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Which of the waiting owners is next. Those whose recent work was cheap go first, so they do not
 * wait longer if the others are many. After a slice of cheap work one of the others has a turn, so
 * none starves. Within each kind, the prefixes of topic names take turns, and owners that are not
 * topics go in the order in which they came. Not thread-safe.
 *
 * @param <K> the owners
 */
public final class TurnOrder<K> {
  private static final long CHEAP_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);
  private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /** Every turn counts as this much at least, so that a slice ends. */
  private static final long TURN_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(1);

  private final Map<K, Waiting<K>> waiting = new HashMap<>();
  private final PrefixTurns<K> cheap = new PrefixTurns<>();
  private final PrefixTurns<K> others = new PrefixTurns<>();
  private long sliceLeftNanos = SLICE_NANOS;

  /**
   * Where an owner waits.
   *
   * @param cheapNanos what its turn is expected to take if it is cheap, otherwise 0
   */
  private record Waiting<K>(PrefixTurns<K> kind, String topic, long cheapNanos) {}

  /**
   * An owner that waits already keeps its place.
   *
   * @param topic see {@link TimedExecutor#topic}
   * @param recentNanos see {@link TimedExecutor#recentNanos}
   */
  public void add(K owner, String topic, long recentNanos) {
    if (!waiting.containsKey(owner)) {
      Waiting<K> place =
          recentNanos <= CHEAP_NANOS_MAX
              ? new Waiting<>(cheap, topic, recentNanos)
              : new Waiting<>(others, topic, 0);
      waiting.put(owner, place);
      place.kind().add(topic, owner);
    }
  }

  /** The owner waits no longer. */
  public void remove(K owner) {
    remove(owner, /* hadTurn= */ false);
  }

  private void remove(K owner, boolean hadTurn) {
    Waiting<K> place = waiting.remove(owner);
    if (place != null) {
      place.kind().remove(place.topic(), owner, hadTurn);
    }
  }

  /** Removes the next owner among those that are ready; null if there is none. */
  public @Nullable K take(Predicate<K> isReady) {
    K owner = sliceLeftNanos > 0 ? cheap.first(isReady) : null;
    if (owner == null) {
      sliceLeftNanos = SLICE_NANOS;
      owner = others.first(isReady);
    }
    if (owner == null) {
      owner = cheap.first(isReady);
    }
    if (owner != null) {
      sliceLeftNanos -=
          Math.max(TURN_NANOS_MIN, Objects.requireNonNull(waiting.get(owner)).cheapNanos());
      remove(owner, /* hadTurn= */ true);
    }
    return owner;
  }

  /** The same among the cheap ones, for a turn that is kept for them. */
  public @Nullable K takeCheap(Predicate<K> isReady) {
    K owner = cheap.first(isReady);
    if (owner != null) {
      remove(owner, /* hadTurn= */ true);
    }
    return owner;
  }

  boolean hasCheap() {
    return !cheap.isEmpty();
  }
}
