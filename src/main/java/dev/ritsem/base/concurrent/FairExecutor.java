package dev.ritsem.base.concurrent;

import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Runs a few tasks at a time on another executor. The owners of those that wait take turns, so that
 * one with many tasks does not delay the others. The newest task of an owner comes first: if more
 * come than can run, most are still done soon, while in order each would come too late.
 * Thread-safe.
 */
public final class FairExecutor {
  private static final Comparator<Place> NEWEST_FIRST =
      Comparator.comparingLong(place -> -place.number);

  private static final Comparator<Place> OLDEST_FIRST =
      Comparator.comparingLong(place -> place.number);

  private final Executor target;
  private final int parallelismMax;
  private final Comparator<Place> order;

  /** By owner, the next one first; none is empty. Guarded by this, like all below. */
  private final Map<Object, TreeSet<Place>> waiting = new LinkedHashMap<>();

  /** The calls of {@link #runNext} that the target has queued or is running. */
  private int running;

  /** The waiting tasks for which the target has no such call yet. */
  private int deferred;

  private long entered;

  /** Runs one task, when it is its turn. */
  public final class Place implements Executor {
    private final Object owner;

    /** Held only while it waits: it may keep much memory. */
    private @Nullable Runnable task;

    /** Runs instead of the task if the task is shed. */
    private final Runnable onShed;

    /** When it came, compared with others. */
    private long number;

    /** Whether the task continues one that has run. */
    private boolean continues;

    /** Whether the task has begun, or is not wanted any more. */
    private boolean used;

    private Place(Object owner, Runnable onShed) {
      this.onShed = onShed;
      this.owner = owner;
    }

    /** Without effect after {@link #leave}. */
    @Override
    public void execute(Runnable given) {
      enter(this, given);
    }

    /** Gives the task up. Returns false if it has begun. */
    public boolean leave() {
      return remove(this);
    }
  }

  /**
   * @param parallelismMax how many tasks run at the same time
   */
  public FairExecutor(Executor target, int parallelismMax) {
    this(target, parallelismMax, NEWEST_FIRST);
  }

  private FairExecutor(Executor target, int parallelismMax, Comparator<Place> order) {
    this.target = target;
    this.parallelismMax = parallelismMax;
    this.order =
        Comparator.<Place, Boolean>comparing(place -> !place.continues).thenComparing(order);
  }

  /**
   * One that runs the oldest task of an owner first. It is for requests whose responses leave in
   * order: those that are ready too early would fill the memory.
   */
  public static FairExecutor inOrder(Executor target, int parallelismMax) {
    return new FairExecutor(target, parallelismMax, OLDEST_FIRST);
  }

  /** The same, limited only by the threads and the queue of the target. */
  public static FairExecutor inOrder(Executor target) {
    return inOrder(target, Integer.MAX_VALUE);
  }

  /**
   * A place for one task.
   *
   * @param owner compared by {@code equals}
   */
  public Place place(Object owner) {
    return new Place(
        owner,
        () -> {
          throw new RejectedExecutionException("the executor is full or has stopped");
        });
  }

  /** An executor for any number of tasks of one owner. */
  public Executor of(Object owner) {
    return task -> place(owner).execute(task);
  }

  /**
   * The same for the further steps of long work. Other owners have their turns between the steps,
   * but the owner's other tasks wait.
   */
  public Executor continuing(Object owner) {
    return task -> {
      Place place = place(owner);
      place.continues = true;
      place.execute(task);
    };
  }

  /**
   * Runs a task, or sheds load if the target rejects it: the owner with the most waiting tasks
   * loses its last one. If the target has a bounded queue, submit all tasks this way.
   *
   * @param onShed runs instead of the task if the task is shed, now or later
   */
  public void executeOrShed(Object owner, Runnable task, Runnable onShed) {
    try {
      enter(new Place(owner, onShed), task);
    } catch (RejectedExecutionException full) {
      shed().onShed.run();
    }
  }

  private synchronized Place shed() {
    Place last = Collections.max(waiting.values(), Comparator.comparingInt(TreeSet::size)).last();
    running--;
    boolean unused = remove(last);
    return last;
  }

  private void enter(Place place, Runnable task) {
    synchronized (this) {
      if (place.used) {
        return;
      }
      place.task = task;
      place.number = ++entered;
      waiting.computeIfAbsent(place.owner, owner -> new TreeSet<>(order)).add(place);
      if (running == parallelismMax) {
        deferred++;
        return;
      }
      running++;
    }
    target.execute(this::runNext);
  }

  private synchronized boolean remove(Place place) {
    if (place.used) {
      return false;
    }
    if (place.task != null && deferred > 0) {
      deferred--;
    }
    place.used = true;
    place.task = null;
    waiting.computeIfPresent(
        place.owner, (owner, places) -> places.remove(place) && places.isEmpty() ? null : places);
    return true;
  }

  private void runNext() {
    Runnable task = take();
    try {
      if (task != null) {
        task.run();
      }
    } finally {
      boolean more;
      synchronized (this) {
        more = deferred > 0;
        if (more) {
          deferred--;
        } else {
          running--;
        }
      }
      if (more) {
        target.execute(this::runNext);
      }
    }
  }

  /** A task of the next owner, who then is the last one; null if none waits. */
  private synchronized @Nullable Runnable take() {
    Iterator<Map.Entry<Object, TreeSet<Place>>> owners = waiting.entrySet().iterator();
    if (!owners.hasNext()) {
      return null;
    }
    Map.Entry<Object, TreeSet<Place>> next = owners.next();
    Object owner = next.getKey();
    TreeSet<Place> places = next.getValue();
    owners.remove();
    Place place = places.first();
    places.remove(place);
    if (!places.isEmpty()) {
      waiting.put(owner, places);
    }
    Runnable task = place.task;
    place.used = true;
    place.task = null;
    return task;
  }
}
