package dev.ritsem.broker.metadata.broker;

/**
 * A node's memory for the metadata and its replicas. These are totals, which include what it has,
 * so it does not matter which changes the node knew of at the time.
 *
 * @param bytes what its other state leaves for both; may be negative
 * @param replicaBytes the most that replicas may take, however little else it holds
 */
public record NodeRoom(long bytes, long replicaBytes) {
  public static final NodeRoom UNLIMITED = new NodeRoom(Long.MAX_VALUE / 2, Long.MAX_VALUE / 2);
}
