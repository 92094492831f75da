package dev.ritsem.broker.tier.metadata;

import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata.CustomMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.apache.kafka.server.log.remote.storage.RemotePartitionDeleteMetadata;
import org.apache.kafka.server.log.remote.storage.RemotePartitionDeleteState;

/** Metadata of remote segments, from a seed. */
final class RandomSegments {
  static final TopicIdPartition PARTITION = new TopicIdPartition(new Uuid(7, 8), 3, "orders");

  private static final long TIME_MS = 1_700_000_000_000L;
  private static final int EPOCHS = 5;

  private final Random random;

  RandomSegments(Random random) {
    this.random = random;
  }

  /** Any record. */
  RemoteLogMetadata record() {
    TopicIdPartition partition =
        new TopicIdPartition(uuid(), random.nextInt(1_000), "topic-ä-" + random.nextInt(1_000));
    return switch (random.nextInt(3)) {
      case 0 -> started(partition, RemoteLogSegmentState.forId((byte) random.nextInt(4)));
      case 1 ->
          update(
              new RemoteLogSegmentId(partition, uuid()),
              RemoteLogSegmentState.forId((byte) (1 + random.nextInt(3))));
      default ->
          new RemotePartitionDeleteMetadata(
              partition,
              RemotePartitionDeleteState.forId((byte) random.nextInt(3)),
              time(),
              random.nextInt());
    };
  }

  /** A segment whose copy begins, somewhere in the short log of {@link #PARTITION}. */
  RemoteLogSegmentMetadata started() {
    return started(PARTITION, RemoteLogSegmentState.COPY_SEGMENT_STARTED);
  }

  private RemoteLogSegmentMetadata started(
      TopicIdPartition partition, RemoteLogSegmentState state) {
    long start = 10L * random.nextInt(10);
    long end = start + 9 + 10L * random.nextInt(5);
    Map<Integer, Long> epochs = new TreeMap<>();
    int epoch = random.nextInt(EPOCHS);
    for (long next = start; next <= end && epoch < EPOCHS; next += 1 + random.nextInt(30)) {
      epochs.put(epoch, next);
      epoch += 1 + random.nextInt(2);
    }
    return new RemoteLogSegmentMetadata(
        new RemoteLogSegmentId(partition, uuid()),
        start,
        end,
        time(),
        random.nextInt(),
        time(),
        1 + random.nextInt(Integer.MAX_VALUE),
        custom(),
        state,
        epochs,
        random.nextBoolean());
  }

  RemoteLogSegmentMetadataUpdate update(RemoteLogSegmentId id, RemoteLogSegmentState state) {
    return new RemoteLogSegmentMetadataUpdate(id, time(), custom(), state, random.nextInt());
  }

  private Optional<CustomMetadata> custom() {
    byte[] bytes = new byte[random.nextInt(200)];
    random.nextBytes(bytes);
    return random.nextBoolean() ? Optional.empty() : Optional.of(new CustomMetadata(bytes));
  }

  private long time() {
    return TIME_MS + random.nextInt();
  }

  private Uuid uuid() {
    return new Uuid(random.nextLong(), random.nextLong());
  }
}
