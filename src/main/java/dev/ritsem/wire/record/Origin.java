package dev.ritsem.wire.record;

/** Where batches come from; the rules for clients are stricter. */
public enum Origin {
  /** A client's produce request. */
  CLIENT,

  /**
   * This broker itself: a coordinator's records, transaction markers, delayed records, the journal.
   */
  COORDINATOR
}
