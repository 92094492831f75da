package dev.ritsem.broker.metadata.producer;

import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePart;
import java.util.List;

/**
 * The producer ids that are not allocated yet.
 *
 * @param next the first id that is not allocated
 */
public record ProducerIdsImage(long next) {
  /** The producer ids in an image. */
  public static final ImagePart<ProducerIdsImage> PART =
      new ImagePart<>(
          "nextProducerId",
          new ProducerIdsImage(0),
          (ids, out) -> out.writeNumber(ids.next()),
          in -> new ProducerIdsImage(in.getLongValue()),
          List.of(ProducerIdsReserved.FORMAT));

  public static ProducerIdsImage of(ClusterImage image) {
    return image.get(PART);
  }
}
