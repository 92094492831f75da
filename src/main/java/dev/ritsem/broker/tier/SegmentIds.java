package dev.ritsem.broker.tier;

import dev.ritsem.broker.metadata.topic.TopicImage;
import java.util.UUID;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/**
 * The id of a remote segment carries two facts that no storage or metadata plugin can lose:
 *
 * <ul>
 *   <li>in which {@linkplain TopicImage#tieredEpoch tiered epoch} of its topic it was copied, so no
 *       reader of the metadata takes it for one of another epoch, however late its deletion is
 *       written;
 *   <li>whether it has a transaction index, so a lost one is not taken for an empty one.
 * </ul>
 *
 * <p>Ids of epoch 0 without such an index are random, as Kafka's are. Others are of UUID version 8:
 * their first 32 bits are the epoch, and the bit after the version stands for the index.
 */
final class SegmentIds {
  private static final int EPOCH_SHIFT = 32;
  private static final long RANDOM_MASK = 0xffff_07ffL;
  private static final long TRANSACTION_INDEX = 0x0800;
  private static final long VERSION_MASK = 0xf000;
  private static final long VERSION = 0x8000;
  private static final long VARIANT_MASK = 0xc000_0000_0000_0000L;
  private static final long VARIANT = 0x8000_0000_0000_0000L;

  private SegmentIds() {}

  /** The id of a new segment. */
  static Uuid of(UUID random, int tieredEpoch, boolean hasTransactionIndex) {
    long most = random.getMostSignificantBits();
    long least = random.getLeastSignificantBits();
    long facts = (long) tieredEpoch << EPOCH_SHIFT | (hasTransactionIndex ? TRANSACTION_INDEX : 0);
    return facts == 0
        ? new Uuid(most, least)
        : new Uuid(facts | VERSION | (most & RANDOM_MASK), (least & ~VARIANT_MASK) | VARIANT);
  }

  /** The tiered epoch in which a segment was copied. */
  static int tieredEpoch(RemoteLogSegmentMetadata segment) {
    return (int) (facts(segment) >>> EPOCH_SHIFT);
  }

  /** Whether a segment was copied with a transaction index; false for all of Apache Kafka's. */
  static boolean hasTransactionIndex(RemoteLogSegmentMetadata segment) {
    return (facts(segment) & TRANSACTION_INDEX) != 0;
  }

  private static long facts(RemoteLogSegmentMetadata segment) {
    Uuid id = segment.remoteLogSegmentId().id();
    boolean hasFacts =
        (id.getMostSignificantBits() & VERSION_MASK) == VERSION
            && (id.getLeastSignificantBits() & VARIANT_MASK) == VARIANT;
    return hasFacts ? id.getMostSignificantBits() : 0;
  }
}
