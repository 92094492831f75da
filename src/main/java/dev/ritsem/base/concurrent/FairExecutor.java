package dev.ritsem.base.concurrent;

import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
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

  private static final int KNOWN_OWNERS_MAX = 10_000;

  /** With each task of an owner, the earlier ones count less by this part. */
  private static final int FADING_PART = 8;

  /** A turn of {@link #inSlices} begins no further task after this time. */
  private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final Executor target;
  private final IntSupplier parallelismMax;
  private final int deferredMax;
  private final Comparator<Place> order;

  /** Null if tasks are not timed. */
  private final @Nullable LongSupplier nanos;

  /** Null if a turn is one task. */
  private final @Nullable LongSupplier sliceTime;

  /** Null unless it decides who is next. Guarded by this. */
  private final @Nullable UsedTime usedTime;

  /** By owner; none is empty. Guarded by this, like all below. */
  private final Map<Object, TreeSet<Place>> waiting = new LinkedHashMap<>();

  private final TurnOrder<Object> turns = new TurnOrder<>();

  /** See {@link TimedExecutor#recentNanos}. The owner that ran last is the last one. */
  private final Map<Object, Long> recentNanos = new LinkedHashMap<>();

  /** The calls of {@link #runNext} that the target has queued or is running. */
  private int running;

  /** The waiting tasks for which the target has no such call yet. */
  private int deferred;

  private long entered;

  /** Whether the target has queued or is running {@link #runSpare}. */
  private boolean isSpareBusy;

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
    this(target, () -> parallelismMax, Integer.MAX_VALUE, NEWEST_FIRST, null, null, null);
  }

  private FairExecutor(
      Executor target,
      IntSupplier parallelismMax,
      int deferredMax,
      Comparator<Place> order,
      @Nullable LongSupplier nanos,
      @Nullable LongSupplier sliceTime,
      @Nullable UsedTime usedTime) {
    this.usedTime = usedTime;
    this.nanos = nanos;
    this.sliceTime = sliceTime;
    this.target = target;
    this.parallelismMax = parallelismMax;
    this.deferredMax = deferredMax;
    this.order =
        Comparator.<Place, Boolean>comparing(place -> !place.continues).thenComparing(order);
  }

  /**
   * One that runs the oldest task of an owner first. It is for requests whose responses leave in
   * order: those that are ready too early would fill the memory.
   */
  public static FairExecutor inOrder(Executor target, int parallelismMax) {
    return inOrder(target, parallelismMax, Integer.MAX_VALUE);
  }

  /**
   * The same with a limit for {@link #executeOrShed} on the tasks that wait for the parallelism.
   */
  public static FairExecutor inOrder(Executor target, int parallelismMax, int deferredMax) {
    return new FairExecutor(
        target, () -> parallelismMax, deferredMax, OLDEST_FIRST, null, null, null);
  }

  /** The same, limited only by the threads and the queue of the target. */
  public static FairExecutor inOrder(Executor target) {
    return inOrder(target, Integer.MAX_VALUE);
  }

  /**
   * Like {@link #inOrder}, but the owner that has used the least time is next ({@link UsedTime}).
   * One with quick tasks then waits for one slow task, and not for one of each other owner.
   *
   * @param nanos the time by which tasks are measured, read on their thread
   */
  public static FairExecutor leastUsedFirst(
      Executor target, int parallelismMax, LongSupplier nanos) {
    return new FairExecutor(
        target, () -> parallelismMax, Integer.MAX_VALUE, OLDEST_FIRST, nanos, null, new UsedTime());
  }

  /**
   * Like {@link #inOrder}, but a turn lasts for a slice of time. An owner with many quick tasks
   * then waits for the slow task of another once for each slice, and not once for each task.
   */
  public static FairExecutor inSlices(Executor target, int parallelismMax, LongSupplier nanos) {
    return new FairExecutor(
        target, () -> parallelismMax, Integer.MAX_VALUE, OLDEST_FIRST, null, nanos, null);
  }

  /**
   * Like {@link #inOrder}, but owners whose recent tasks were cheap go first ({@link TurnOrder}).
   * It is for owners of which one user can have many, such as topics. One cheap task may run beyond
   * the parallelism, so that it need not wait until an expensive one ends.
   *
   * @param nanos the time by which tasks are measured, read on their thread
   */
  public static FairExecutor cheapFirst(Executor target, int parallelismMax, LongSupplier nanos) {
    return cheapFirst(target, () -> parallelismMax, Integer.MAX_VALUE, nanos);
  }

  /**
   * The same with a parallelism that can change.
   *
   * @param deferredMax if more tasks wait for the parallelism, {@link #executeOrShed} sheds one
   */
  public static FairExecutor cheapFirst(
      Executor target, IntSupplier parallelismMax, int deferredMax, LongSupplier nanos) {
    return new FairExecutor(target, parallelismMax, deferredMax, OLDEST_FIRST, nanos, null, null);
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
  public TimedExecutor of(Object owner) {
    return new TimedExecutor() {
      @Override
      public void execute(Runnable task) {
        place(owner).execute(task);
      }

      @Override
      public long recentNanos() {
        return FairExecutor.this.recentNanosOf(owner);
      }

      @Override
      public String topic() {
        return topicOfOwner(owner);
      }
    };
  }

  private static String topicOfOwner(Object owner) {
    return owner instanceof TopicOwner topic ? topic.name() : "";
  }

  /**
   * The same for the further steps of long work. Other owners have their turns between the steps,
   * but the owner's other tasks wait.
   */
  public Executor continuing(Object owner) {
    return task -> continuingPlace(owner).execute(task);
  }

  /** A place for one such step. */
  public Place continuingPlace(Object owner) {
    Place place = place(owner);
    place.continues = true;
    return place;
  }

  /**
   * Runs a task, or sheds load if the target rejects it: the owner, or prefix of topics, with the
   * most waiting tasks loses its last one. If the target has a bounded queue, submit all tasks this
   * way.
   *
   * @param onShed runs instead of the task if the task is shed, now or later
   */
  public void executeOrShed(Object owner, Runnable task, Runnable onShed) {
    try {
      enter(new Place(owner, onShed), task);
    } catch (RejectedExecutionException full) {
      shed().onShed.run();
    }
    Place excess = shedExcess();
    if (excess != null) {
      excess.onShed.run();
    }
  }

  /** The number of tasks that wait for the parallelism. */
  public synchronized int deferred() {
    return deferred;
  }

  private synchronized Place shed() {
    running--;
    return removeLast();
  }

  private synchronized @Nullable Place shedExcess() {
    return deferred > deferredMax ? removeLast() : null;
  }

  private synchronized Place removeLast() {
    Place last = placesOfBusiest().last();
    var _ = remove(last);
    return last;
  }

  /** Topics count together by the prefixes of their names. */
  private synchronized SortedSet<Place> placesOfBusiest() {
    PrefixTurns<TreeSet<Place>> ofTopics = new PrefixTurns<>();
    waiting.forEach((owner, places) -> {
      if (owner instanceof TopicOwner topic) {
        places.forEach(place -> ofTopics.add(topic.name(), places));
      }
    });
    return ofTopics.isEmpty()
        ? Collections.max(waiting.values(), Comparator.comparingInt(TreeSet::size))
        : ofTopics.shed();
  }

  private void enter(Place place, Runnable task) {
    Runnable runner = this::runNext;
    synchronized (this) {
      if (place.used) {
        return;
      }
      if (usedTime != null && running == 0) {
        usedTime.forget();
      }
      place.task = task;
      place.number = ++entered;
      waiting.computeIfAbsent(place.owner, owner -> new TreeSet<>(order)).add(place);
      turns.add(place.owner, topicOfOwner(place.owner), recentNanosOf(place.owner));
      if (running >= parallelismMax.getAsInt()) {
        deferred++;
        if (!claimSpare()) {
          return;
        }
        runner = this::runSpare;
      } else {
        running++;
      }
    }
    target.execute(runner);
  }

  private synchronized boolean claimSpare() {
    if (isSpareBusy || deferred == 0 || !turns.hasCheap()) {
      return false;
    }
    isSpareBusy = true;
    return true;
  }

  private void runSpare() {
    Runnable task = takeCheap();
    try {
      if (task != null) {
        task.run();
      }
    } finally {
      synchronized (this) {
        isSpareBusy = false;
      }
      if (claimSpare() && !handOn(this::runSpare)) {
        synchronized (this) {
          isSpareBusy = false;
        }
      }
    }
  }

  private synchronized @Nullable Runnable takeCheap() {
    Object owner = deferred == 0 ? null : turns.takeCheap(any -> true);
    if (owner == null) {
      return null;
    }
    deferred--;
    return takeFrom(owner);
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
    if (!waiting.containsKey(place.owner)) {
      turns.remove(place.owner);
    }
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
        more = deferred > 0 && running <= parallelismMax.getAsInt();
        if (more) {
          deferred--;
        } else {
          running--;
        }
      }
      if (more && !handOn(this::runNext)) {
        synchronized (this) {
          running--;
          deferred++;
        }
      }
    }
  }

  /** Returns false if the target is full or has stopped: a task that ends has no caller to tell. */
  private boolean handOn(Runnable runner) {
    try {
      target.execute(runner);
      return true;
    } catch (RejectedExecutionException rejected) {
      return false;
    }
  }

  /** The turn of the next owner, who then is the last one; null if none waits. */
  private synchronized @Nullable Runnable take() {
    Object owner =
        usedTime == null || waiting.isEmpty()
            ? turns.take(any -> true)
            : usedTime.next(waiting.keySet());
    if (owner == null) {
      return null;
    }
    turns.remove(owner);
    Runnable task = takeFrom(owner);
    return sliceTime == null ? task : slice(owner, task, sliceTime);
  }

  private synchronized @Nullable Runnable takeFrom(Object owner) {
    TreeSet<Place> places = Objects.requireNonNull(waiting.remove(owner));
    Place place = places.first();
    places.remove(place);
    if (!places.isEmpty()) {
      waiting.put(owner, places);
      turns.add(owner, topicOfOwner(owner), recentNanosOf(owner));
    }
    Runnable task = place.task;
    place.used = true;
    place.task = null;
    return task == null || nanos == null ? task : timed(owner, task, nanos);
  }

  private Runnable slice(Object owner, @Nullable Runnable first, LongSupplier time) {
    return () -> {
      long begun = time.getAsLong();
      Runnable task = first;
      while (task != null) {
        task.run();
        task = time.getAsLong() - begun < SLICE_NANOS ? takeFurther(owner) : null;
      }
    };
  }

  /** Null if the owner has no task, or if the target has a call for each one that waits. */
  private synchronized @Nullable Runnable takeFurther(Object owner) {
    if (deferred == 0 || !waiting.containsKey(owner)) {
      return null;
    }
    deferred--;
    turns.remove(owner);
    return takeFrom(owner);
  }

  private Runnable timed(Object owner, Runnable task, LongSupplier time) {
    return () -> {
      long begun = time.getAsLong();
      try {
        task.run();
      } finally {
        note(owner, time.getAsLong() - begun);
      }
    };
  }

  private synchronized void note(Object owner, long tookNanos) {
    if (usedTime != null) {
      usedTime.add(owner, tookNanos);
      return;
    }
    long before = recentNanosOf(owner);
    recentNanos.remove(owner);
    recentNanos.put(owner, Math.max(tookNanos, before - before / FADING_PART));
    if (recentNanos.size() > KNOWN_OWNERS_MAX) {
      recentNanos.remove(recentNanos.keySet().iterator().next());
    }
  }

  private synchronized long recentNanosOf(Object owner) {
    return recentNanos.getOrDefault(owner, TimedExecutor.UNKNOWN_NANOS);
  }
}
