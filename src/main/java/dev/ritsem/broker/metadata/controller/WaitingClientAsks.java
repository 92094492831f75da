package dev.ritsem.broker.metadata.controller;

import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.base.limit.Limiter;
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
 * nodes' requests for elections, ISRs and producer ids. Thread-safe.
 *
 * <p>Their bytes are limited here too, because {@link ClientRequests} knows only those of one node.
 * A huge request counts as the limit, and all together get less than twice that, so only one waits.
 */
final class WaitingClientAsks {
  /** A request of this size is huge with any heap, because measuring it would take too long. */
  private static final long MEASURED_BYTES_MAX = 8 * 1024 * 1024;

  /** An account's only request always has room if it takes at most this part of the limit. */
  private static final int ORDINARY_PART = 250;

  /** The estimate for the address of the sender and the place in the queue. */
  private static final int ASK_BYTES = 512;

  private final long limit;
  private final Limiter<String> held = new Limiter<>();

  /** None is empty; the first has the next turn. Guarded by this, like all below. */
  private final Map<String, Deque<WaitingAsk>> byAccount = new LinkedHashMap<>();

  /** Counts the calls of {@link #removeOverdue}. */
  private long interval;

  private record WaitingAsk(Ask<?> ask, String account, long bytes, long sinceInterval) {}

  WaitingClientAsks(long limit) {
    this.limit = limit;
  }

  /** Returns false if there is no room. One without an account is a node's, and always has room. */
  boolean tryAdd(Ask<?> ask) {
    return tryAdd(ask, bytesOf(ask));
  }

  private synchronized boolean tryAdd(Ask<?> ask, long bytes) {
    String account = accountOf(ask);
    if (ask.account() == null || (bytes <= limit / ORDINARY_PART && held.heldBy(account) == 0)) {
      held.acquire(account, bytes);
    } else if (!held.tryAcquire(account, bytes, 2 * limit - limit / 4, limit + limit / 4)) {
      return false;
    }
    byAccount
        .computeIfAbsent(account, first -> new ArrayDeque<>())
        .add(new WaitingAsk(ask, account, bytes, interval));
    return true;
  }

  /** Counts a request that has had its turn and waits elsewhere, until the result is run. */
  Runnable hold(Ask<?> ask) {
    String account = accountOf(ask);
    long bytes = bytesOf(ask);
    held.acquire(account, bytes);
    return () -> held.release(account, bytes);
  }

  /** Empty for a request without a client. */
  static String accountOf(Ask<?> ask) {
    return ask.account() == null ? Objects.requireNonNullElse(ask.client(), "") : ask.account();
  }

  private long bytesOf(Ask<?> ask) {
    long huge = Math.min(limit, MEASURED_BYTES_MAX);
    long bytes = ASK_BYTES + HeapSize.of(ask.client()) + HeapSize.upTo(huge, ask.request());
    return bytes < huge ? bytes : limit;
  }

  private Ask<?> removeOldest(Deque<WaitingAsk> waiting) {
    WaitingAsk oldest = waiting.remove();
    held.release(oldest.account(), oldest.bytes());
    return oldest.ask();
  }

  synchronized boolean isEmpty() {
    return byAccount.isEmpty();
  }

  /** Removes the oldest one of the account whose turn it is; null if there is none. */
  synchronized @Nullable Ask<?> next() {
    if (isEmpty()) {
      return null;
    }
    String account = byAccount.keySet().iterator().next();
    Deque<WaitingAsk> waiting = Objects.requireNonNull(byAccount.remove(account));
    Ask<?> oldest = removeOldest(waiting);
    if (!waiting.isEmpty()) {
      byAccount.put(account, waiting);
    }
    return oldest;
  }

  /** Removes those that have waited since the last call. */
  synchronized List<Ask<?>> removeOverdue() {
    List<Ask<?>> overdue = new ArrayList<>();
    for (Deque<WaitingAsk> waiting : byAccount.values()) {
      while (!waiting.isEmpty() && waiting.element().sinceInterval() < interval) {
        overdue.add(removeOldest(waiting));
      }
    }
    byAccount.values().removeIf(Deque::isEmpty);
    interval++;
    return overdue;
  }
}
