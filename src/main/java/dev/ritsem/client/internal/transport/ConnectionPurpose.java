package dev.ritsem.client.internal.transport;

/**
 * What a connection is for. Requests for one purpose to one broker share a connection, so they are
 * answered in the order in which they were sent. Those for different purposes do not wait for each
 * other: a fetch that waits at the broker for new records delays nothing else.
 */
public enum ConnectionPurpose {
  /** Everything that is answered at once. */
  REQUESTS,
  /** Fetches that wait at the broker until there are records. */
  LONG_POLL,
  /** Fetches for partitions that became able to take more while a long poll is out. */
  CATCH_UP,
  /** Reads by key, which must not wait for the replication of earlier appends. */
  LOOKUPS
}
