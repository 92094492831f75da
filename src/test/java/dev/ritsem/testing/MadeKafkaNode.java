package dev.ritsem.testing;

import dev.ritsem.broker.metadata.feature.FeatureLevelSet;
import dev.ritsem.broker.metadata.feature.SupportedFeatures;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.kraft.KraftRelease;
import dev.ritsem.broker.metadata.kraft.KraftSnapshotId;
import dev.ritsem.broker.metadata.kraft.KraftTakeover;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The log directory of an Apache Kafka node that was killed, made without Kafka: so a test chooses
 * what is in the metadata and in each replica, and gets thousands of partitions in seconds.
 */
public final class MadeKafkaNode {
  private static final String CLUSTER_ID = "MkU3OEVBNTcwNTJENDM2Qg";
  private static final String LOG = "00000000000000000000.log";
  private static final int TIMESTAMP = 1_000;

  private final Path directory;

  /**
   * Records of one leader epoch.
   *
   * @param values each is a batch
   */
  public record Epoch(int leaderEpoch, List<String> values) {
    public Epoch {
      values = List.copyOf(values);
    }
  }

  /**
   * @param directory that does not exist
   */
  public MadeKafkaNode(Path directory, int nodeId) throws IOException {
    this.directory = Files.createDirectories(directory);
    Files.writeString(
        directory.resolve("meta.properties"),
        "version=1\ncluster.id=%s\nnode.id=%d\n".formatted(CLUSTER_ID, nodeId));
  }

  /**
   * Writes the metadata: a snapshot, and no log behind it.
   *
   * @param epoch of the controller that has written it
   * @param endOffset how much it had written
   * @param content for example {@link dev.ritsem.broker.metadata.topic.TopicEvent.TopicCreated}
   */
  public void metadata(int epoch, long endOffset, List<? extends MetadataEvent> content)
      throws IOException {
    List<MetadataEvent> events = new ArrayList<>();
    SupportedFeatures.ALL.forEach(
        feature -> events.add(new FeatureLevelSet(feature.name(), feature.initial())));
    events.addAll(content);
    Path log = Files.createDirectories(directory.resolve(KraftTakeover.DIRECTORY));
    KraftSnapshotId id = new KraftSnapshotId(endOffset, epoch);
    Files.write(
        log.resolve(id.fileName()),
        KraftRelease.of(ClusterImage.EMPTY.applyAll(events), id, List.of(), TIMESTAMP)
            .snapshot()
            .array());
  }

  /** Writes a replica. */
  public void replica(TopicImage topic, int partition, Epoch... epochs) throws IOException {
    Path files = Files.createDirectory(directory.resolve(topic.name() + "-" + partition));
    Files.writeString(
        files.resolve("partition.metadata"), "version: 0\ntopic_id: %s".formatted(topic.id()));
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    StringBuilder begins = new StringBuilder("0\n").append(epochs.length).append('\n');
    long offset = 0;
    for (Epoch epoch : epochs) {
      begins.append(epoch.leaderEpoch()).append(' ').append(offset).append('\n');
      for (String value : epoch.values()) {
        try (BatchBuilder batch = new BatchBuilder(Compression.NONE)) {
          batch.baseOffset(offset++).partitionLeaderEpoch(epoch.leaderEpoch());
          batch.append(
              TIMESTAMP, null, ByteBuffer.wrap(value.getBytes(StandardCharsets.UTF_8)), List.of());
          log.writeBytes(bytes(batch.build()));
        }
      }
    }
    Files.write(files.resolve(LOG), log.toByteArray());
    Files.writeString(files.resolve("leader-epoch-checkpoint"), begins);
  }

  private static byte[] bytes(ByteBuffer batch) {
    return Arrays.copyOfRange(
        batch.array(), batch.arrayOffset() + batch.position(), batch.arrayOffset() + batch.limit());
  }
}
