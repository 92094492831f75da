package dev.ritsem.base.concurrent;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A queue in which the prefixes of names take turns: wherever names part, each branch gets one. So
 * the topics of a user, which its ACLs confine to a prefix, share a turn, however many they are. It
 * needs no request, so it also works on followers. Not thread-safe.
 *
 * @param <T> what waits; those of one name stay in order
 */
public final class PrefixTurns<T> {
  /** Ends every name, so that none is the prefix of another. */
  private static final char END = ' ';

  private @Nullable Branch root;

  /** A name with its items, or a prefix with at least two branches. */
  private final class Branch {
    private final String prefix;
    private final Deque<T> items = new ArrayDeque<>(1);

    /** By the character after the prefix; the first has the next turn. */
    private final Map<Character, Branch> branches = new LinkedHashMap<>(2);

    Branch(String prefix) {
      this.prefix = prefix;
    }

    int size() {
      return items.size() + branches.values().stream().mapToInt(Branch::size).sum();
    }

    Branch next() {
      return branches.values().iterator().next();
    }
  }

  /** Adds an item behind those of the same name, which must contain no space. */
  public void add(String name, T item) {
    root = with(root, name + END, item);
  }

  private Branch with(@Nullable Branch old, String name, T item) {
    Branch branch = old == null ? new Branch(name) : old;
    int shared = Arrays.mismatch(branch.prefix.toCharArray(), name.toCharArray());
    if (shared < 0) {
      branch.items.add(item);
      return branch;
    }
    if (shared < branch.prefix.length()) {
      Branch fork = new Branch(name.substring(0, shared));
      fork.branches.put(branch.prefix.charAt(shared), branch);
      branch = fork;
    }
    branch.branches.compute(name.charAt(shared), (next, below) -> with(below, name, item));
    return branch;
  }

  public boolean isEmpty() {
    return root == null;
  }

  /** Removes the item whose turn it is. There must be one. */
  public T remove() {
    return removeNext(/* endsTurn= */ true);
  }

  /** Like {@link #remove()}, but the item's prefixes keep their turn until {@link #endTurn}. */
  public T removeWithinTurn() {
    return removeNext(/* endsTurn= */ false);
  }

  /** Puts each prefix of this name behind the others. No item of the name needs to be left. */
  public void endTurn(String name) {
    String ended = name + END;
    Branch branch = root;
    while (branch != null && !branch.branches.isEmpty() && ended.startsWith(branch.prefix)) {
      char key = ended.charAt(branch.prefix.length());
      Branch served = branch.branches.remove(key);
      if (served != null) {
        branch.branches.put(key, served);
      }
      branch = served;
    }
  }

  private T removeNext(boolean endsTurn) {
    Branch top = Objects.requireNonNull(root);
    Branch leaf = top;
    while (leaf.items.isEmpty()) {
      leaf = leaf.next();
    }
    T item = leaf.items.remove();
    root = afterRemoval(top, endsTurn);
    return item;
  }

  /** The item whose turn it is among those that are ready; null if there is none. */
  @Nullable T first(Predicate<T> isReady) {
    return root == null ? null : first(root, isReady);
  }

  private @Nullable T first(Branch branch, Predicate<T> isReady) {
    for (T item : branch.items) {
      if (isReady.test(item)) {
        return item;
      }
    }
    for (Branch below : branch.branches.values()) {
      T item = first(below, isReady);
      if (item != null) {
        return item;
      }
    }
    return null;
  }

  /**
   * Removes an item that waits under this name.
   *
   * @param hadTurn if not, the other items of its prefixes keep their places
   */
  public void remove(String name, T item, boolean hadTurn) {
    root = without(Objects.requireNonNull(root), name + END, item, hadTurn);
  }

  private @Nullable Branch without(Branch branch, String name, T item, boolean hadTurn) {
    if (branch.branches.isEmpty()) {
      branch.items.remove(item);
      return branch.items.isEmpty() ? null : branch;
    }
    char key = name.charAt(branch.prefix.length());
    Branch left =
        branch.branches.computeIfPresent(key, (same, below) -> without(below, name, item, hadTurn));
    if (hadTurn && left != null) {
      branch.branches.remove(key);
      branch.branches.put(key, left);
    }
    return branch.branches.size() == 1 ? branch.next() : branch;
  }

  /**
   * Removes the newest item of the busiest prefix. There must be one. It counts all items, so it is
   * for short queues.
   */
  public T shed() {
    List<T> removed = new ArrayList<>(1);
    root = withoutNewest(Objects.requireNonNull(root), removed);
    return removed.get(0);
  }

  private @Nullable Branch withoutNewest(Branch branch, List<T> removed) {
    if (branch.branches.isEmpty()) {
      removed.add(branch.items.removeLast());
      return branch.items.isEmpty() ? null : branch;
    }
    Branch busiest =
        Collections.max(branch.branches.values(), Comparator.comparingInt(Branch::size));
    branch.branches.computeIfPresent(
        busiest.prefix.charAt(branch.prefix.length()),
        (key, below) -> withoutNewest(below, removed));
    return branch.branches.size() == 1 ? branch.next() : branch;
  }

  /** What is left of a branch whose next item was removed. */
  private @Nullable Branch afterRemoval(Branch branch, boolean endsTurn) {
    if (branch.branches.isEmpty()) {
      return branch.items.isEmpty() ? null : branch;
    }
    Branch served = branch.next();
    char key = served.prefix.charAt(branch.prefix.length());
    Branch left = afterRemoval(served, endsTurn);
    if (endsTurn || left == null) {
      branch.branches.remove(key);
    }
    if (left != null) {
      branch.branches.put(key, left);
    }
    return branch.branches.size() == 1 ? branch.next() : branch;
  }
}
