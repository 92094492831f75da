package dev.ritsem.service.console.action;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Counts the entries that each user adds to the history of changes. Many actions need few
 * permissions and can be repeated without end, so without a limit one user could replace the whole
 * history. Thread-safe.
 */
final class ListedActions {
  /** The entries of one user and kind in an hour. */
  static final int PER_HOUR_MAX = 20;

  private static final int USERS_MAX = 1_000;

  private record Source(String user, String kind) {}

  private record Count(long hour, int entries) {}

  /** The users who have acted last. */
  private final Map<Source, Count> users =
      new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Source, Count> eldest) {
          return size() > USERS_MAX;
        }
      };

  /** The number of the next entry of a user and kind in this hour, from 1 on. */
  synchronized int next(String user, String kind, long nowMs) {
    Source source = new Source(user, kind);
    long hour = TimeUnit.MILLISECONDS.toHours(nowMs);
    Count before = users.get(source);
    int entries = before == null || before.hour() != hour ? 1 : before.entries() + 1;
    users.put(source, new Count(hour, entries));
    return entries;
  }
}
