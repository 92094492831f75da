package dev.ritsem.node.internal.cluster;

/**
 * The end of the metadata log of the Kafka node that this node takes over. Of two nodes, the one
 * with the higher epoch, then the higher end offset, has the newer metadata, as in Raft.
 *
 * @param epoch of the last record
 */
public record KafkaMetadataEnd(int epoch, long endOffset) {
  /** Without a takeover. */
  public static final KafkaMetadataEnd NONE = new KafkaMetadataEnd(0, 0);
}
