package dev.ritsem.broker.replication.replica;

import dev.ritsem.base.concurrent.Waiter;
import dev.ritsem.broker.replication.Partition;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Listeners that wait for one partition's progress, like Kafka's fetch purgatory. Any thread
 * registers and cancels them; the owner of the log calls them. Registering sends no message, so a
 * waiting fetch request costs the owner's event loop nothing.
 *
 * <p>No wake-up is lost: a waiter is first added to the set and then reads the state; the owner
 * first publishes the state and then reads the set. Adding is atomic, and the state and the count
 * that is read before the set are volatile, so in every interleaving at least one side sees the
 * other.
 */
final class ProgressWaiters {
  /** How many may wait at one partition; see {@link Partition#awaitProgress}. */
  static final int MAX_WAITERS = 10_000;

  private static final Comparator<Registration> OLDEST_FIRST =
      Comparator.comparingLong(registration -> registration.number);

  /** Not a hash set, whose table would never shrink. */
  private final Set<Registration> registrations = new ConcurrentSkipListSet<>(OLDEST_FIRST);

  private final AtomicInteger count = new AtomicInteger();
  private final AtomicLong lastNumber = new AtomicLong();

  /**
   * Registers a listener; runs it at once if there is news already.
   *
   * @param hasNews compares what the owner published last with what the waiter saw
   */
  Waiter register(BooleanSupplier hasNews, Runnable listener) {
    Registration registration = new Registration(hasNews, listener);
    if (count.incrementAndGet() > MAX_WAITERS) {
      count.decrementAndGet();
      return registration;
    }
    registrations.add(registration);
    registration.fireIfNews();
    return registration;
  }

  boolean isEmpty() {
    return count.get() == 0;
  }

  int size() {
    return count.get();
  }

  /** Runs the listeners whose condition holds. */
  void fireNews() {
    forEachSoFar(Registration::fireIfNews);
  }

  /** Runs all listeners: the replica changed its role, or went away. */
  void fireAll() {
    forEachSoFar(Registration::fire);
  }

  /**
   * Leaves out those that register meanwhile, as a listener may; they read the state themselves.
   */
  private void forEachSoFar(Consumer<Registration> action) {
    if (isEmpty()) {
      return;
    }
    long last = lastNumber.get();
    for (Registration registration : registrations) {
      if (registration.number > last) {
        return;
      }
      action.accept(registration);
    }
  }

  /** Ordered by number, so that equal runs notify in the same order. */
  private final class Registration implements Waiter {
    private final long number = lastNumber.incrementAndGet();
    private final BooleanSupplier hasNews;
    private final Runnable listener;

    Registration(BooleanSupplier hasNews, Runnable listener) {
      this.hasNews = hasNews;
      this.listener = listener;
    }

    @Override
    public void cancel() {
      take();
    }

    void fireIfNews() {
      if (hasNews.getAsBoolean()) {
        fire();
      }
    }

    void fire() {
      if (take()) {
        listener.run();
      }
    }

    /** True for one caller only, which then runs or drops the listener. */
    private boolean take() {
      boolean taken = registrations.remove(this);
      if (taken) {
        count.decrementAndGet();
      }
      return taken;
    }
  }
}
