package dev.ritsem.broker.log.directory;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The deleted directories that still exist. A topic's owner chooses for how long, so if there are
 * too many, those with the longest wait go early. Thread-safe.
 */
final class PendingDeletions {
  private final int countMax;
  private final List<Pending> waiting = new ArrayList<>();

  private record Pending(Path directory, long dueMs) {}

  PendingDeletions(int countMax) {
    this.countMax = countMax;
  }

  synchronized void add(Path directory, long dueMs) {
    waiting.add(new Pending(directory, dueMs));
  }

  /** Forgets and returns the directories to remove now. */
  synchronized List<Path> takeDue(long nowMs) {
    waiting.sort(Comparator.comparingLong(Pending::dueMs));
    List<Path> due = new ArrayList<>();
    List<Pending> first =
        waiting.subList(0, (int) waiting.stream().filter(one -> one.dueMs() <= nowMs).count());
    moveAll(first, due);
    moveAll(waiting.subList(Math.min(countMax, waiting.size()), waiting.size()), due);
    return due;
  }

  private static void moveAll(List<Pending> from, List<Path> to) {
    from.forEach(one -> to.add(one.directory()));
    from.clear();
  }
}
