package dev.ritsem.base.limit;

/** The kinds of durable state in a node's memory. */
public enum MemoryUse {
  GROUPS("groups and offsets", /* movesWithLeader= */ true),
  TRANSACTIONS("transactional IDs", /* movesWithLeader= */ true),
  SHARE_STATE("share partitions", /* movesWithLeader= */ true),
  SCHEMAS("schemas", /* movesWithLeader= */ false),
  PRODUCERS("producer IDs", /* movesWithLeader= */ false),
  SEGMENTS("log segments", /* movesWithLeader= */ false),
  METADATA("topics and other metadata", /* movesWithLeader= */ false);

  private final String text;
  private final boolean movesWithLeader;

  MemoryUse(String text, boolean movesWithLeader) {
    this.text = text;
    this.movesWithLeader = movesWithLeader;
  }

  /** For messages, in the plural. */
  public String text() {
    return text;
  }

  /** Whether a node gets more of it when it takes over the leaderships of another. */
  boolean movesWithLeader() {
    return movesWithLeader;
  }
}
