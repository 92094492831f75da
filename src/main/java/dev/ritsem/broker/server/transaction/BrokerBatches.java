package dev.ritsem.broker.server.transaction;

import dev.ritsem.base.BrokerId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/**
 * Collects items into requests. An item is sent at once while few requests to its broker are in
 * flight; after that, items wait and share the next request, for which accounts take turns. Not
 * thread-safe.
 *
 * @param <T> items
 */
final class BrokerBatches<T> {
  /** Largest sum of sizes in a request. */
  static final int SIZE_MAX = 1_000;

  /** Requests in flight to one broker. */
  static final int IN_FLIGHT_MAX = 16;

  private final ToIntFunction<T> size;
  private final Predicate<T> wanted;

  /** By broker and account, the next account first; no queue is empty. */
  private final Map<BrokerId, Map<String, Deque<T>>> waiting = new LinkedHashMap<>();

  private final Map<BrokerId, Integer> inFlight = new HashMap<>();

  /**
   * @param size of an item; an item above {@link #SIZE_MAX} is sent alone
   * @param wanted called before an item is sent; items for which it returns false are dropped
   */
  BrokerBatches(ToIntFunction<T> size, Predicate<T> wanted) {
    this.size = size;
    this.wanted = wanted;
  }

  /** The items of one request, at least one. */
  record Batch<T>(BrokerId to, List<T> items) {}

  void offer(BrokerId to, String account, T item) {
    waiting
        .computeIfAbsent(to, first -> new LinkedHashMap<>())
        .computeIfAbsent(account, first -> new ArrayDeque<>())
        .add(item);
  }

  /** Takes what can be sent now. {@link #ended} must follow for each batch. */
  List<Batch<T>> take() {
    List<Batch<T>> taken = new ArrayList<>();
    Iterator<Map.Entry<BrokerId, Map<String, Deque<T>>>> queues = waiting.entrySet().iterator();
    while (queues.hasNext()) {
      Map.Entry<BrokerId, Map<String, Deque<T>>> queue = queues.next();
      takeFrom(queue.getKey(), queue.getValue(), taken);
      if (queue.getValue().isEmpty()) {
        queues.remove();
      }
    }
    return taken;
  }

  private void takeFrom(BrokerId to, Map<String, Deque<T>> accounts, List<Batch<T>> taken) {
    while (inFlight.getOrDefault(to, 0) < IN_FLIGHT_MAX) {
      List<T> items = nextItems(accounts);
      if (items.isEmpty()) {
        return;
      }
      inFlight.merge(to, 1, Integer::sum);
      taken.add(new Batch<>(to, items));
    }
  }

  private List<T> nextItems(Map<String, Deque<T>> accounts) {
    List<T> items = new ArrayList<>();
    int sum = 0;
    while (!accounts.isEmpty()) {
      String account = accounts.keySet().iterator().next();
      Deque<T> queue = Objects.requireNonNull(accounts.get(account));
      T item = queue.element();
      if (wanted.test(item)) {
        sum += size.applyAsInt(item);
        if (sum > SIZE_MAX && !items.isEmpty()) {
          break;
        }
        items.add(item);
      }
      queue.remove();
      accounts.remove(account);
      if (!queue.isEmpty()) {
        accounts.put(account, queue);
      }
    }
    return items;
  }

  /** The request of this batch was answered, or has failed. */
  void ended(Batch<T> batch) {
    inFlight.computeIfPresent(batch.to(), (broker, count) -> count == 1 ? null : count - 1);
  }
}
