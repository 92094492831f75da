package dev.ritsem.broker.metadata.quorum;

/**
 * The size limits of entries and messages, equal on all voters of a cluster.
 *
 * @param entryBytes of an entry's payload; a larger command spans several entries
 * @param messageBytes of the payloads in one message, which has at least one entry
 * @param keptBytes of committed entries that a writer caches for lagging voters
 */
record QuorumLimits(int entryBytes, int messageBytes, int keptBytes) {
  /** Several entries of the maximum size fit into a remoting frame. */
  static final QuorumLimits DEFAULT = new QuorumLimits(512 * 1024, 512 * 1024, 4 * 1024 * 1024);
}
