package dev.ritsem.broker.metadata.kraft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.broker.metadata.access.AclsImage;
import dev.ritsem.broker.metadata.access.ScramImage;
import dev.ritsem.broker.metadata.config.BrokerConfigsImage;
import dev.ritsem.broker.metadata.config.DynamicBrokerSettings;
import dev.ritsem.broker.metadata.config.GroupConfigsImage;
import dev.ritsem.broker.metadata.feature.FeaturesImage;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.kraft.KraftTakeover.Finding;
import dev.ritsem.broker.metadata.producer.ProducerIdsImage;
import dev.ritsem.broker.metadata.quota.ClientQuotasImage;
import dev.ritsem.broker.metadata.topic.LogConfigRules;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.testing.KafkaData;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.BatchIterator;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class KraftTakeoverTest {
  private static final String LOG = "a/" + KraftTakeover.DIRECTORY + "/00000000000000000000.log";
  private static final String SNAPSHOT =
      "a/" + KraftTakeover.DIRECTORY + "/00000000000000000385-0000000003.checkpoint";

  private static final long SNAPSHOT_END = 385;

  @TempDir Path data;

  @ParameterizedTest
  @EnumSource
  void takesTopicsConfigsUsersAclsAndQuotas(KafkaData kafka) throws IOException {
    kafka.unpackTo(data);

    KraftTakeover takeover = read();

    assertThat(takeover.possible()).isTrue();
    assertThat(takeover.findings())
        .extracting(Finding::text)
        .singleElement()
        .asString()
        .contains("log.cleaner.io.max.bytes.per.second");
    ClusterImage image = takeover.image();
    List<String> topics = new ArrayList<>();
    for (TopicImage topic : TopicsImage.of(image).all()) {
      topics.add(
          "topic %s id=%s partitions=%d replicas=%d"
              .formatted(
                  topic.name(), topic.id(), topic.partitions().size(), topic.replicationFactor()));
      topic
          .configs()
          .forEach(
              (key, value) -> topics.add("config TOPIC " + topic.name() + " " + key + "=" + value));
    }
    assertThat(topics)
        .containsExactlyInAnyOrderElementsOf(
            kafka.contents().stream()
                .filter(line -> line.startsWith("topic ") || line.startsWith("config TOPIC "))
                .toList());
    assertThat(BrokerConfigsImage.of(image).ofAll())
        .containsEntry("log.retention.ms", "864000000")
        .containsEntry("min.insync.replicas", "1");
    assertThat(GroupConfigsImage.of(image).configs("group-consumer"))
        .containsEntry("consumer.session.timeout.ms", "50000");
    assertThat(AclsImage.of(image).all()).hasSize(5);
    assertThat(ClientQuotasImage.of(image).all()).hasSize(5);
    assertThat(ScramImage.of(image).find("anna", "SCRAM-SHA-256")).isNotNull();
    assertThat(ProducerIdsImage.of(image).next()).isGreaterThan(1002);
    assertThat(FeaturesImage.of(image).finalized())
        .containsEntry("metadata.version", (short) 30)
        .containsEntry("share.version", (short) 1);
  }

  @Test
  void afterAnOrderlyStopTheEligibleLeadersAreInSync() throws IOException {
    KafkaData.STOPPED.unpackTo(data);

    PartitionRegistration partition = partition(read().image(), "orders");

    assertThat(partition.isr()).containsExactly(new BrokerId(1));
    assertThat(partition.leader()).isNull();
    assertThat(partition.leaderEpoch()).isGreaterThan(7);
  }

  /** Both the snapshot and the log have the cluster, so each alone must give the same. */
  @Test
  void theLogWithoutTheSnapshotGivesTheSame() throws IOException {
    KafkaData.STOPPED.unpackTo(data);
    KraftTakeover with = read();

    Files.delete(data.resolve(SNAPSHOT));

    KraftTakeover without = read();
    assertThat(without.endOffset()).isEqualTo(with.endOffset());
    assertThat(without.image().equals(with.image())).isTrue();
  }

  /** The log behind the snapshot: to read the whole log as often takes half a minute. */
  @Test
  @Tag("pre-merge")
  void aLogThatIsCutAtAnyByteGivesItsWholeBatches() throws IOException {
    KafkaData.STOPPED.unpackTo(data);
    byte[] whole = Files.readAllBytes(data.resolve(LOG));
    List<RecordBatch> batches = new ArrayList<>();
    BatchIterator.over(ByteBuffer.wrap(whole)).forEach(batches::add);
    batches.removeIf(batch -> batch.baseOffset() < SNAPSHOT_END);
    int bytes = batches.stream().mapToInt(RecordBatch::sizeInBytes).sum();
    Files.delete(data.resolve(LOG));
    Path directory = data.resolve("a").resolve(KraftTakeover.DIRECTORY);
    Path segment = directory.resolve("%020d.log".formatted(SNAPSHOT_END));
    Files.write(segment, Arrays.copyOfRange(whole, whole.length - bytes, whole.length));

    try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
      for (int last = batches.size() - 1; last >= 0; last--) {
        int begin = bytes - batches.get(last).sizeInBytes();
        while (--bytes >= begin) {
          file.truncate(bytes);
          assertThat(KraftLog.read(NioDisk.INSTANCE, directory).endOffset())
              .as("%d bytes", bytes)
              .isEqualTo(batches.get(last).baseOffset());
        }
        bytes = begin;
      }
    }
    assertThat(bytes).isZero();
  }

  /** It must not pass for the end of the log, or for one that is newer than the others. */
  @ParameterizedTest
  @ValueSource(
      ints = {
        RecordBatch.BASE_OFFSET_AT + 4,
        RecordBatch.LENGTH_AT,
        RecordBatch.PARTITION_LEADER_EPOCH_AT,
        RecordBatch.CRC_AT
      })
  void aCorruptBatchWithinTheLogIsRefused(int field) throws IOException {
    KafkaData.STOPPED.unpackTo(data);
    byte[] bytes = Files.readAllBytes(data.resolve(LOG));
    for (RecordBatch batch : BatchIterator.over(ByteBuffer.wrap(bytes))) {
      if (batch.baseOffset() == SNAPSHOT_END) {
        bytes[batch.position() + field] ^= 1;
      }
    }
    Files.write(data.resolve(LOG), bytes);

    assertThatThrownBy(this::read)
        .isInstanceOf(KraftFormatException.class)
        .hasMessageContaining("the batch at offset 385 is corrupt");
  }

  @Test
  void aLogBehindAMissingSnapshotIsRefused() throws IOException {
    KafkaData.STOPPED.unpackTo(data);
    Files.delete(data.resolve(SNAPSHOT));
    Files.move(data.resolve(LOG), data.resolve(LOG).resolveSibling("00000000000000000100.log"));

    assertThatThrownBy(this::read)
        .isInstanceOf(KraftFormatException.class)
        .hasMessageContaining("the records starting at offset 0 are missing");
  }

  @Test
  void theOperatorOfAnOldClusterIsToldWhatToDoFirst() throws IOException {
    Files.createDirectories(data.resolve("a").resolve(KraftTakeover.DIRECTORY));
    try (BatchBuilder batch = new BatchBuilder(Compression.NONE)) {
      KraftRecord kafka36 = new KraftRecord.FeatureLevel("metadata.version", (short) 14);
      batch.append(1, null, KraftRecordWriter.write(kafka36), List.of());
      Files.write(data.resolve(LOG), batch.baseOffset(0).build().array());
    }

    assertThat(read().findings())
        .singleElement()
        .satisfies(finding -> {
          assertThat(finding.prevents()).isTrue();
          assertThat(finding.text()).contains("kafka-features upgrade --release-version 4.0");
        });
  }

  private KraftTakeover read() throws IOException {
    return KraftTakeover.read(
        NioDisk.INSTANCE,
        data.resolve("a"),
        new KraftTakeover.Rules(
            new LogConfigRules(Settings::defaults),
            new DynamicBrokerSettings(LogSettings.all()),
            overrides -> {},
            null));
  }

  private static PartitionRegistration partition(ClusterImage image, String topic) {
    return java.util.Objects.requireNonNull(TopicsImage.of(image).find(topic)).partitions().get(0);
  }
}
