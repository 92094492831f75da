package dev.ritsem.base.concurrent;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A semaphore for asynchronous work, whose next place goes to the waiting owner that has used the
 * least time ({@link UsedTime}). An owner with quick work then waits for one place to become free,
 * and not for the work of each other owner. The caller must bound the requests that wait.
 * Thread-safe; does not block.
 */
public final class FairPlaces {
  private final int max;
  private final int ofOwnerMax;

  /** Guarded by this, like all below. */
  private final UsedTime usedTime = new UsedTime();

  /** By owner, the oldest first; none is empty. */
  private final Map<Object, Set<Place>> waiting = new LinkedHashMap<>();

  /** By owner; contains no zeros. */
  private final Map<Object, Integer> held = new HashMap<>();

  private int total;

  /** One request for a place. */
  public final class Place {
    private final Object owner;
    private final Runnable onAdmitted;
    private boolean isHeld;
    private boolean hasLeft;

    private Place(Object owner, Runnable onAdmitted) {
      this.owner = owner;
      this.onAdmitted = onAdmitted;
    }

    /**
     * Takes a place or begins to wait. Call it once; without effect after {@link #leave}.
     *
     * @return true if it has the place at once; then its callback does not run
     */
    public boolean enter() {
      synchronized (FairPlaces.this) {
        if (hasLeft) {
          return false;
        }
        waiting.computeIfAbsent(owner, first -> new LinkedHashSet<>()).add(this);
        // No other request can be admitted, or it would not be waiting.
        return admitNext() != null;
      }
    }

    /** Frees the place after its work, which counts against the owner for this time. */
    public void finish(long usedNanos) {
      synchronized (FairPlaces.this) {
        usedTime.add(owner, usedNanos);
      }
      leave();
    }

    /** Stops waiting, or frees the place without having used it. */
    public void leave() {
      Place admitted;
      synchronized (FairPlaces.this) {
        remove();
        admitted = admitNext();
        if (total == 0) {
          usedTime.forget();
        }
      }
      if (admitted != null) {
        admitted.onAdmitted.run();
      }
    }

    private void remove() {
      hasLeft = true;
      stopWaiting();
      if (isHeld) {
        isHeld = false;
        held.computeIfPresent(owner, (same, count) -> count == 1 ? null : count - 1);
        total--;
      }
    }

    private void stopWaiting() {
      waiting.computeIfPresent(
          owner, (same, places) -> places.remove(this) && places.isEmpty() ? null : places);
    }
  }

  public FairPlaces(int max, int ofOwnerMax) {
    this.max = max;
    this.ofOwnerMax = ofOwnerMax;
  }

  /**
   * A request that has yet to {@linkplain Place#enter enter}.
   *
   * @param owner compared by {@code equals}
   * @param onAdmitted runs after a wait, on the thread that frees a place, so it should only hand
   *     the work to another thread
   */
  public Place place(Object owner, Runnable onAdmitted) {
    return new Place(owner, onAdmitted);
  }

  private @Nullable Place admitNext() {
    if (total == max) {
      return null;
    }
    List<Object> ready =
        waiting.keySet().stream()
            .filter(owner -> held.getOrDefault(owner, 0) < ofOwnerMax)
            .toList();
    if (ready.isEmpty()) {
      return null;
    }
    Place next = Objects.requireNonNull(waiting.get(usedTime.next(ready))).iterator().next();
    next.stopWaiting();
    next.isHeld = true;
    held.merge(next.owner, 1, Integer::sum);
    total++;
    return next;
  }
}
