package dev.ritsem.wire.calls;

/** What a link does. */
public enum LinkState {
  /** It copies. */
  FOLLOWING,
  /** It does not contact its source. */
  PAUSED,
  /** Its mirrors have become ordinary topics. */
  PROMOTED
}
