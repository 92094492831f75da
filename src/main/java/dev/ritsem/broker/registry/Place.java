package dev.ritsem.broker.registry;

import java.util.Comparator;

/**
 * Where a schema is registered.
 *
 * @param subject with its context
 */
record Place(String subject, int version) implements Comparable<Place> {
  private static final Comparator<Place> ORDER =
      Comparator.comparing(Place::subject).thenComparing(Place::version);

  @Override
  public int compareTo(Place other) {
    return ORDER.compare(this, other);
  }
}
