package dev.ritsem.broker.metadata.producer;

import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.EventFormat;
import dev.ritsem.broker.metadata.image.MetadataEvent;

/**
 * A block of producer ids was allocated to a broker (KIP-730). Ids are never allocated twice.
 *
 * @param firstProducerId first id of the block
 * @param size number of ids
 */
public record ProducerIdsReserved(long firstProducerId, int size) implements MetadataEvent {
  static final EventFormat<ProducerIdsReserved> FORMAT =
      new EventFormat<>("producer-ids-reserved-1", ProducerIdsReserved.class);

  @Override
  public ClusterImage applyTo(ClusterImage image) {
    if (firstProducerId < ProducerIdsImage.of(image).next()) {
      throw new IllegalStateException(
          "producer ids from %s are already allocated".formatted(firstProducerId));
    }
    return image.with(ProducerIdsImage.PART, ProducerIdsImage.of(image).after(this));
  }
}
