package dev.ritsem.broker.tier.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.LogSegmentData;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata.CustomMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;

/** A segment with random bytes, as a leader copies it. */
public final class CopiedSegment {
  private final Random random;
  private final LogSegmentData data;
  private RemoteLogSegmentMetadata metadata;

  private CopiedSegment(Random random, LogSegmentData data, RemoteLogSegmentMetadata metadata) {
    this.random = random;
    this.data = data;
    this.metadata = metadata;
  }

  /**
   * Writes the files of a new segment.
   *
   * @param baseOffset which also selects the bytes
   */
  public static CopiedSegment write(
      Path directory, String topic, long baseOffset, int logBytes, boolean aborted)
      throws IOException {
    Random random = new Random(baseOffset);
    Path files = Files.createDirectories(directory.resolve("segment-" + baseOffset));
    LogSegmentData data =
        new LogSegmentData(
            write(files.resolve("%020d.log".formatted(baseOffset)), random, logBytes),
            write(files.resolve("%020d.index".formatted(baseOffset)), random, 800),
            write(files.resolve("%020d.timeindex".formatted(baseOffset)), random, 1200),
            aborted
                ? Optional.of(
                    write(files.resolve("%020d.txnindex".formatted(baseOffset)), random, 34))
                : Optional.empty(),
            write(files.resolve("%020d.snapshot".formatted(baseOffset + 100)), random, 77),
            ByteBuffer.wrap("0\n1\n0 0\n".getBytes(StandardCharsets.UTF_8)));
    TopicIdPartition partition = new TopicIdPartition(new Uuid(5, 7), new TopicPartition(topic, 3));
    return new CopiedSegment(
        random,
        data,
        new RemoteLogSegmentMetadata(
            new RemoteLogSegmentId(partition, new Uuid(baseOffset + 1, 9)),
            baseOffset,
            baseOffset + 99,
            1_700_000_000_000L,
            1,
            1_700_000_000_001L,
            logBytes,
            Map.of(0, baseOffset),
            !aborted));
  }

  private static Path write(Path file, Random random, int length) throws IOException {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return Files.write(file, bytes);
  }

  public LogSegmentData data() {
    return data;
  }

  public RemoteLogSegmentMetadata metadata() {
    return metadata;
  }

  public byte[] log() throws IOException {
    return Files.readAllBytes(data.logSegment());
  }

  /** Other records in the same segment. */
  public void rewrite() throws IOException {
    write(data.logSegment(), random, metadata.segmentSizeInBytes());
  }

  /** Copies it, and keeps what the storage adds to its metadata, as a broker does. */
  public void copyTo(RemoteStorageManager storage) throws RemoteStorageException {
    Optional<CustomMetadata> custom = storage.copyLogSegmentData(metadata, data);
    metadata =
        metadata.createWithUpdates(
            new RemoteLogSegmentMetadataUpdate(
                metadata.remoteLogSegmentId(),
                1_700_000_000_002L,
                custom,
                RemoteLogSegmentState.COPY_SEGMENT_FINISHED,
                1));
  }
}
