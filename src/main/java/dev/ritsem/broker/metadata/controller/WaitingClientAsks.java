package dev.ritsem.broker.metadata.controller;

import dev.ritsem.broker.metadata.controller.ControllerActor.Ask;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The requests of clients that wait for the controller, in order. They wait outside of its mailbox,
 * where they would delay the nodes' requests for elections, ISRs and producer ids. Not thread-safe.
 */
final class WaitingClientAsks {
  private final Deque<Ask<?>> waiting = new ArrayDeque<>();

  /** How many of them were there at the last call of {@link #removeOverdue}. */
  private int old;

  void add(Ask<?> ask) {
    waiting.add(ask);
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /** Removes the oldest one; null if there is none. */
  @Nullable Ask<?> next() {
    old = Math.max(0, old - 1);
    return waiting.poll();
  }

  /** Removes those that have waited since the last call. */
  List<Ask<?>> removeOverdue() {
    List<Ask<?>> overdue = new ArrayList<>();
    while (overdue.size() < old) {
      overdue.add(waiting.remove());
    }
    old = waiting.size();
    return overdue;
  }
}
