package dev.ritsem.client.internal.diagnostics;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Limited room for groups of different sizes, which may arrive in any order. If they do not fit,
 * the prefixes of their IDs share the room, or a part of it: wherever IDs part, each branch gets an
 * equal amount, and passes on what it does not need. A prefix can lose the groups that exceed its
 * share, which shrinks with each branch on the way to it. The smallest groups get the rest, and one
 * group always stays. Thread-safe.
 */
final class GroupRoom {
  /**
   * The room is exceeded by this part before groups are left out, so that they are rarely sorted.
   */
  private static final int SLACK_PART = 8;

  private final long room;
  private final long sharedRoom;
  private final Consumer<String> leaveOut;
  private final Map<String, Long> sizes = new ConcurrentHashMap<>();

  /** The sum of {@link #sizes}. */
  private final AtomicLong used = new AtomicLong();

  private record Sized(String group, long size) {}

  /**
   * A range of groups with a common prefix. Splitting it takes a binary search for each part, so
   * that a group costs no more if its ID lies below many branches.
   *
   * @param all ordered by ID
   * @param sums at each index, the sum of the sizes before it
   * @param common the IDs in the range agree in at least so many characters
   */
  private record Branch(List<Sized> all, List<Long> sums, int from, int to, int common) {
    static Branch of(List<Sized> all) {
      List<Long> sums = new ArrayList<>(List.of(0L));
      all.forEach(one -> sums.add(sums.getLast() + one.size()));
      return new Branch(all, sums, 0, all.size(), 0);
    }

    List<Sized> groups() {
      return all.subList(from, to);
    }

    long size() {
      return sums.get(to) - sums.get(from);
    }

    /** Splits at least two groups at the first character in which IDs differ. */
    List<Branch> split() {
      int at = common;
      while (character(from, at) == character(to - 1, at)) {
        at++;
      }
      List<Branch> branches = new ArrayList<>();
      int start = from;
      while (start < to) {
        int end = endOfBranch(start, at);
        branches.add(new Branch(all, sums, start, end, at));
        start = end;
      }
      return branches;
    }

    /** The index of the next group that has another character at a position. */
    private int endOfBranch(int start, int at) {
      int low = start + 1;
      int high = to;
      while (low < high) {
        int middle = (low + high) >>> 1;
        if (character(middle, at) == character(start, at)) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      return low;
    }

    /** Negative after the end of the ID. */
    private int character(int index, int at) {
      String id = all.get(index).group();
      return at < id.length() ? id.charAt(at) : -1;
    }
  }

  /**
   * @param sharedRoom the part of the room that the prefixes share
   * @param leaveOut is told each group that loses its place
   */
  GroupRoom(long room, long sharedRoom, Consumer<String> leaveOut) {
    this.sharedRoom = sharedRoom;
    this.room = room;
    this.leaveOut = leaveOut;
  }

  /** Adds a group, unless it is there already. Call {@link #trim} after the last one. */
  void add(String group, long size) {
    if (sizes.putIfAbsent(group, size) == null && used.addAndGet(size) > room + room / SLACK_PART) {
      trim();
    }
  }

  /** Leaves out the groups that do not fit, and returns the size of the others. */
  long trim() {
    if (used.get() > room) {
      List<Sized> all = new ArrayList<>();
      sizes.forEach((group, size) -> all.add(new Sized(group, size)));
      all.sort(Comparator.comparing(Sized::group));
      Set<String> kept = new HashSet<>();
      long left = room - share(Branch.of(all), sharedRoom, kept);
      all.sort(Comparator.comparingLong(Sized::size));
      for (Sized one : all) {
        if (one.size() <= left || kept.isEmpty()) {
          left -= kept.add(one.group()) ? one.size() : 0;
        } else if (!kept.contains(one.group()) && sizes.remove(one.group(), one.size())) {
          used.addAndGet(-one.size());
          leaveOut.accept(one.group());
        }
      }
    }
    return used.get();
  }

  /** Adds the groups that fit into a share to {@code kept}, and returns their size. */
  private static long share(Branch prefix, long share, Set<String> kept) {
    if (prefix.size() <= share) {
      prefix.groups().forEach(one -> kept.add(one.group()));
      return prefix.size();
    }
    if (prefix.groups().size() == 1) {
      return 0;
    }
    // The smallest first, so that the larger branches get what it does not need.
    List<Branch> branches = prefix.split();
    branches.sort(Comparator.comparingLong(Branch::size));
    long taken = 0;
    for (int i = 0; i < branches.size(); i++) {
      taken += share(branches.get(i), (share - taken) / (branches.size() - i), kept);
    }
    return taken;
  }
}
