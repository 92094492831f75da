package dev.ritsem.broker.metadata.producer;

import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePart;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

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

  /** No cluster counts this far, so the ids from here on are those of a random range. */
  private static final long RANDOM_MIN = 1L << 40;

  /** Leaves room below 2^53, up to which JSON numbers are exact. */
  private static final long RANDOM_MAX = 1L << 52;

  /**
   * The event that moves the ids to a random range, unless they are in one. All clusters count from
   * 0. A copied log would take the first batches of a new producer for duplicates of its
   * namesake's.
   */
  public Optional<ProducerIdsReserved> moveToRandomRange(RandomGenerator random) {
    return next >= RANDOM_MIN
        ? Optional.empty()
        : Optional.of(new ProducerIdsReserved(random.nextLong(RANDOM_MIN, RANDOM_MAX), 0));
  }

  /** Brokers give up the rest of a block below this id. */
  public long lowestUsable() {
    return next >= RANDOM_MIN ? RANDOM_MIN : 0;
  }

  public static ProducerIdsImage of(ClusterImage image) {
    return image.get(PART);
  }
}
