package dev.ritsem.broker.replication.journal;

/**
 * Replayed in place of one or more events that the journal no longer has, because they were
 * damaged, or deleted in favor of a snapshot that is gone. The state before it is out of date.
 */
public enum LostEvents {
  INSTANCE
}
