package dev.ritsem.broker.metadata.topic;

/** The type of a requested leader election (KIP-460). */
public enum ElectionType {
  /** Elects the preferred replica if it is in sync. */
  PREFERRED,
  /** Elects any available replica of a partition without a leader, which can lose records. */
  UNCLEAN
}
