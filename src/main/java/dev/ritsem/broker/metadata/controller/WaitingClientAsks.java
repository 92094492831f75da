package dev.ritsem.broker.metadata.controller;

import dev.ritsem.broker.metadata.controller.ControllerActor.Ask;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The requests of clients that wait for the controller. Accounts take turns, and the requests of
 * each stay in order. They wait outside of the controller's mailbox, where they would delay the
 * nodes' requests for elections, ISRs and producer ids. Not thread-safe.
 */
final class WaitingClientAsks {
  /** None is empty; the first has the next turn. */
  private final Map<String, Deque<WaitingAsk>> byAccount = new LinkedHashMap<>();

  /** Counts the calls of {@link #removeOverdue}. */
  private long interval;

  private record WaitingAsk(Ask<?> ask, long sinceInterval) {}

  void add(Ask<?> ask) {
    String account = ask.account() == null ? Objects.requireNonNull(ask.client()) : ask.account();
    byAccount
        .computeIfAbsent(account, first -> new ArrayDeque<>())
        .add(new WaitingAsk(ask, interval));
  }

  boolean isEmpty() {
    return byAccount.isEmpty();
  }

  /** Removes the oldest one of the account whose turn it is; null if there is none. */
  @Nullable Ask<?> next() {
    if (isEmpty()) {
      return null;
    }
    String account = byAccount.keySet().iterator().next();
    Deque<WaitingAsk> waiting = Objects.requireNonNull(byAccount.remove(account));
    Ask<?> oldest = waiting.remove().ask();
    if (!waiting.isEmpty()) {
      byAccount.put(account, waiting);
    }
    return oldest;
  }

  /** Removes those that have waited since the last call. */
  List<Ask<?>> removeOverdue() {
    List<Ask<?>> overdue = new ArrayList<>();
    for (Deque<WaitingAsk> waiting : byAccount.values()) {
      while (!waiting.isEmpty() && waiting.element().sinceInterval() < interval) {
        overdue.add(waiting.remove().ask());
      }
    }
    byAccount.values().removeIf(Deque::isEmpty);
    interval++;
    return overdue;
  }
}
