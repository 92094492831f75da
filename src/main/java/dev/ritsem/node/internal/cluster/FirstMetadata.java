package dev.ritsem.node.internal.cluster;

import dev.ritsem.broker.metadata.image.MetadataEvent;
import java.util.List;

/**
 * What this node would begin a new cluster with.
 *
 * @param events of the Kafka cluster that it takes over; empty without a takeover
 * @param end how new they are
 */
public record FirstMetadata(List<MetadataEvent> events, KafkaMetadataEnd end) {
  /** A cluster without topics and users. */
  public static final FirstMetadata NONE = new FirstMetadata(List.of(), KafkaMetadataEnd.NONE);

  public FirstMetadata {
    events = List.copyOf(events);
  }
}
