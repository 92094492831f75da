package dev.ritsem.base.concurrent;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Which of the waiting owners is next. Those whose recent work was cheap go first, so they do not
 * wait longer if the others are many. After a slice of cheap work one of the others has a turn, so
 * none starves. Within each kind, owners go in the order in which they came. Not thread-safe.
 *
 * @param <K> the owners
 */
public final class TurnOrder<K> {
  private static final long CHEAP_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);
  private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /** Every turn counts as this much at least, so that a slice ends. */
  private static final long TURN_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(1);

  /** With what their turns are expected to take, the next one first. */
  private final Map<K, Long> cheap = new LinkedHashMap<>();

  private final Map<K, Long> others = new LinkedHashMap<>();
  private long sliceLeftNanos = SLICE_NANOS;

  /**
   * An owner that waits already keeps its place.
   *
   * @param recentNanos see {@link TimedExecutor#recentNanos}
   */
  public void add(K owner, long recentNanos) {
    if (!cheap.containsKey(owner) && !others.containsKey(owner)) {
      (recentNanos <= CHEAP_NANOS_MAX ? cheap : others).put(owner, recentNanos);
    }
  }

  /** The owner waits no longer. */
  public void remove(K owner) {
    cheap.remove(owner);
    others.remove(owner);
  }

  /** Removes the next owner among those that are ready; null if there is none. */
  public @Nullable K take(Predicate<K> isReady) {
    K owner = sliceLeftNanos > 0 ? first(cheap, isReady) : null;
    if (owner == null) {
      sliceLeftNanos = SLICE_NANOS;
      owner = first(others, isReady);
    }
    if (owner == null) {
      owner = first(cheap, isReady);
    }
    if (owner != null) {
      sliceLeftNanos -= Math.max(TURN_NANOS_MIN, cheap.getOrDefault(owner, 0L));
      remove(owner);
    }
    return owner;
  }

  /** The same among the cheap ones, for a turn that is kept for them. */
  public @Nullable K takeCheap(Predicate<K> isReady) {
    K owner = first(cheap, isReady);
    cheap.remove(owner);
    return owner;
  }

  boolean hasCheap() {
    return !cheap.isEmpty();
  }

  private @Nullable K first(Map<K, Long> owners, Predicate<K> isReady) {
    for (K owner : owners.keySet()) {
      if (isReady.test(owner)) {
        return owner;
      }
    }
    return null;
  }
}
