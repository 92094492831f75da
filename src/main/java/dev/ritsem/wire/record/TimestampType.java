package dev.ritsem.wire.record;

/** The source of a batch's timestamps: the topic's {@code message.timestamp.type}. */
public enum TimestampType {
  /** The producer's: each record has its own. */
  CREATE_TIME,

  /** The leader's at the moment of the append: one for the whole batch. */
  LOG_APPEND_TIME
}
