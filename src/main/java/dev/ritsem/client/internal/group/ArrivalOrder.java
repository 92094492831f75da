package dev.ritsem.client.internal.group;

import dev.ritsem.client.UncommittedRecordException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Restores the order of delivery for elements that overtook each other in a stream. An element is
 * released when all earlier ones of its partition are, so the released ones can be committed at any
 * time.
 *
 * @param <E> type of the elements
 */
public final class ArrivalOrder<E> {
  private final boolean gapsAllowed;
  private final int waitingMax;
  private final Map<AssignedPartition, Line<E>> lines = new HashMap<>();
  private final Queue<E> ready = new ArrayDeque<>();
  private int waiting;

  /** The elements of one assignment. */
  private static final class Line<E> {
    final TreeMap<Long, Waiting<E>> waiting = new TreeMap<>();
    long nextOrdinal;
  }

  private record Waiting<E>(DeliveredRecord place, E element) {}

  /**
   * An empty order.
   *
   * @param gapsAllowed whether a later element releases those before it ({@code CUMULATIVE})
   * @param waitingMax most elements that wait for earlier ones
   */
  public ArrivalOrder(boolean gapsAllowed, int waitingMax) {
    this.gapsAllowed = gapsAllowed;
    this.waitingMax = waitingMax;
  }

  /**
   * Takes an element from the stream.
   *
   * @throws IllegalStateException if it was released before, or came twice
   * @throws UncommittedRecordException if too many elements wait for a missing one
   */
  public void arrived(DeliveredRecord place, E element) {
    Line<E> line = lines.computeIfAbsent(place.from(), from -> new Line<>());
    if (place.ordinal() < line.nextOrdinal || line.waiting.containsKey(place.ordinal())) {
      throw new IllegalStateException(
          "offset %s of %s arrived twice or out of order; put all records derived from one input record in a single message"
              .formatted(place.offset(), place.from().partition()));
    }
    if (gapsAllowed || place.ordinal() == line.nextOrdinal) {
      pass(line, place, element);
      return;
    }
    line.waiting.put(place.ordinal(), new Waiting<>(place, element));
    waiting++;
    if (waiting > waitingMax) {
      throw missing(line);
    }
  }

  private void pass(Line<E> line, DeliveredRecord place, E element) {
    ready.add(element);
    line.nextOrdinal = place.ordinal() + 1;
    Map.Entry<Long, Waiting<E>> next = line.waiting.firstEntry();
    while (next != null && next.getKey() == line.nextOrdinal) {
      line.waiting.remove(next.getKey());
      waiting--;
      ready.add(next.getValue().element());
      line.nextOrdinal++;
      next = line.waiting.firstEntry();
    }
  }

  /** The next element in order; null if there is none. */
  public @Nullable E next() {
    return ready.poll();
  }

  public boolean hasNext() {
    return !ready.isEmpty();
  }

  /** The number of released elements that were not taken. */
  public int readyCount() {
    return ready.size();
  }

  /** Forgets assignments that are revoked, with the elements that wait in them. */
  public void forget(Collection<AssignedPartition> over) {
    for (AssignedPartition partition : over) {
      Line<E> line = lines.remove(partition);
      waiting -= line == null ? 0 : line.waiting.size();
    }
  }

  /** The assignments of all elements so far. */
  public Collection<AssignedPartition> assignments() {
    return new ArrayList<>(lines.keySet());
  }

  /**
   * Checks the end of the stream.
   *
   * @throws UncommittedRecordException if an element still waits for an earlier one
   */
  public void ended() {
    for (Line<E> line : lines.values()) {
      if (!line.waiting.isEmpty()) {
        throw missing(line);
      }
    }
  }

  private static <E> UncommittedRecordException missing(Line<E> line) {
    DeliveredRecord first = line.waiting.firstEntry().getValue().place();
    return new UncommittedRecordException(
        "a record of %s before offset %s was delivered but never reached the transaction, and is blocking %s records"
            .formatted(first.from().partition(), first.offset(), line.waiting.size()));
  }
}
