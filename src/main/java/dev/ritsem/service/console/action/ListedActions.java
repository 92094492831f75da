package dev.ritsem.service.console.action;

import dev.ritsem.base.limit.LruCache;
import dev.ritsem.broker.security.access.RequestAccess;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Counts the entries that each user adds to the history of changes. Many actions need few
 * permissions and can be repeated without end, so without a limit one user could replace the whole
 * history. Thread-safe.
 */
final class ListedActions {
  /** The entries of one user and kind in an hour. */
  static final int PER_HOUR_MAX = 20;

  private static final int USERS_MAX = 1_000;

  private record Source(String account, String kind, long hour) {}

  /** The users who have acted last. */
  private final LruCache<Source, AtomicInteger> users = new LruCache<>(USERS_MAX);

  /** The number of the next entry of a user and kind in this hour, from 1 on. */
  int next(RequestAccess user, String kind, long nowMs) {
    Source source = new Source(user.account(), kind, TimeUnit.MILLISECONDS.toHours(nowMs));
    return users.findOrAdd(source, AtomicInteger::new).incrementAndGet();
  }
}
