package dev.ritsem.broker.registry;

import java.util.Comparator;

/**
 * Where a schema is registered.
 *
 * @param subject with its context
 */
record SubjectAndVersion(String subject, int version) implements Comparable<SubjectAndVersion> {
  private static final Comparator<SubjectAndVersion> ORDER =
      Comparator.comparing(SubjectAndVersion::subject).thenComparingInt(SubjectAndVersion::version);

  @Override
  public int compareTo(SubjectAndVersion other) {
    return ORDER.compare(this, other);
  }
}
