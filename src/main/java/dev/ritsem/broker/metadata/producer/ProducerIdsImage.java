package dev.ritsem.broker.metadata.producer;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePart;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The producer ids that are not allocated yet. They are in a random range, because a log that a
 * link has copied would take the first batches of a new producer for duplicates of its namesake's.
 * Apache Kafka counts from 0, and so does a cluster that was taken over from it, until it gets a
 * link.
 *
 * @param next the first id that is not allocated
 * @param lowestUsable where the cluster has stopped counting; 0 if it has never counted, or still
 *     does. A link's source may have allocated the ids below it too
 */
public record ProducerIdsImage(long next, long lowestUsable) {
  /** The producer ids in an image. */
  public static final ImagePart<ProducerIdsImage> PART =
      new ImagePart<>(
          "nextProducerId",
          new ProducerIdsImage(0, 0),
          ProducerIdsImage::write,
          ProducerIdsImage::read,
          List.of(ProducerIdsReserved.FORMAT));

  /** No cluster counts this far, so the ids from here on are those of a random range. */
  private static final long RANDOM_MIN = 1L << 40;

  /** Leaves room below 2^53, up to which JSON numbers are exact. */
  private static final long RANDOM_MAX = 1L << 52;

  public static ProducerIdsImage of(ClusterImage image) {
    return image.get(PART);
  }

  /** The event that moves the ids to a random range, unless they are in one. */
  public Optional<ProducerIdsReserved> moveToRandomRange(RandomGenerator random) {
    return next >= RANDOM_MIN
        ? Optional.empty()
        : Optional.of(new ProducerIdsReserved(randomStart(random), 0));
  }

  /** The first id of the next block. */
  long nextBlock(RandomGenerator random) {
    return next == 0 ? randomStart(random) : next;
  }

  private static long randomStart(RandomGenerator random) {
    return random.nextLong(RANDOM_MIN, RANDOM_MAX);
  }

  ProducerIdsImage after(ProducerIdsReserved block) {
    boolean moves = next < RANDOM_MIN && block.firstProducerId() >= RANDOM_MIN;
    return new ProducerIdsImage(
        block.firstProducerId() + block.size(), moves ? next : lowestUsable);
  }

  /** A number, or an array of both. */
  private void write(JsonGenerator out) throws IOException {
    if (lowestUsable == 0) {
      out.writeNumber(next);
    } else {
      out.writeArray(new long[] {next, lowestUsable}, 0, 2);
    }
  }

  private static ProducerIdsImage read(JsonParser in) throws IOException {
    if (!in.isExpectedStartArrayToken()) {
      return new ProducerIdsImage(in.getLongValue(), 0);
    }
    ProducerIdsImage ids = new ProducerIdsImage(nextNumber(in), nextNumber(in));
    in.nextToken();
    return ids;
  }

  private static long nextNumber(JsonParser in) throws IOException {
    in.nextToken();
    return in.getLongValue();
  }
}
