package dev.ritsem.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.broker.metadata.access.AclEvent.AclCreated;
import dev.ritsem.broker.metadata.access.AclRecord;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.kraft.KraftTakeover;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicCreated;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.node.internal.takeover.KafkaTakeover;
import dev.ritsem.testing.KafkaData;
import dev.ritsem.testing.MadeKafkaNode;
import dev.ritsem.testing.OldMessages;
import dev.ritsem.testkit.StartedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A node on the directories of an Apache Kafka node has all that Kafka had. */
@Tag("pre-merge")
@Timeout(120)
class KafkaTakeoverTest {
  @TempDir Path data;

  @ParameterizedTest
  @EnumSource
  void hasWhatKafkaHad(KafkaData kafka) throws Exception {
    kafka.unpackTo(data);
    Map<String, String> settings = settings();
    new KafkaTakeover(NioDisk.INSTANCE, NodeSettings.of(settings)).approve();

    try (StartedNode node = StartedNode.with(settings)) {
      assertThat(ClusterContents.afterAbort(node.bootstrapServers()))
          .containsExactlyElementsOf(kafka.contents());
    }
  }

  @Test
  void oldMessagesThatArriveAfterTheApprovalPreventTheStart() throws Exception {
    KafkaData.STOPPED.unpackTo(data);
    KafkaTakeover takeover = new KafkaTakeover(NioDisk.INSTANCE, NodeSettings.of(settings()));
    assertThat(takeover.messageFormats().search(line -> {})).isEmpty();
    takeover.approve();
    Path partition = Files.createDirectory(data.resolve("b/legacy-0"));
    Files.write(partition.resolve("00000000000000000000.log"), OldMessages.of(1, 0, 100, 10));
    Map<Path, FileTime> before = modificationTimes();

    assertThatThrownBy(() -> StartedNode.with(settings()))
        .isInstanceOf(NodeStartException.class)
        .hasMessageContaining("partition legacy-0 (offsets 0-99)");
    assertThat(modificationTimes()).isEqualTo(before);
  }

  private Map<Path, FileTime> modificationTimes() throws IOException {
    Map<Path, FileTime> times = new LinkedHashMap<>();
    try (Stream<Path> files = Files.walk(data)) {
      for (Path file : files.toList()) {
        times.put(file, Files.getLastModifiedTime(file));
      }
    }
    return times;
  }

  @Test
  void aLogDirectoryThatIsNotThereIsNamed() throws Exception {
    KafkaData.STOPPED.unpackTo(data);
    Files.move(data.resolve("b"), data.resolve("not-mounted"));
    KafkaTakeover takeover = new KafkaTakeover(NioDisk.INSTANCE, NodeSettings.of(settings()));

    assertThat(takeover.groups()).isNotEmpty();
    assertThat(takeover.read().findings())
        .filteredOn(KraftTakeover.Finding::prevents)
        .extracting(KraftTakeover.Finding::subject)
        .containsExactly("log directory " + data.resolve("b"));
  }

  @Test
  void aNodeIdOfAnotherNodeIsNamed() {
    KafkaData.STOPPED.unpackTo(data);
    Map<String, String> settings = settings();
    assertThat(new KafkaTakeover(NioDisk.INSTANCE, NodeSettings.of(settings)).clusterId())
        .isEqualTo("MkU3OEVBNTcwNTJENDM2Qg");

    settings.put("node.id", "7");
    KafkaTakeover takeover = new KafkaTakeover(NioDisk.INSTANCE, NodeSettings.of(settings));
    assertThatThrownBy(takeover::clusterId)
        .hasMessageContaining("it belongs to node 1, but node.id is 7");
  }

  /** The controller would try the write again and again. */
  @Test
  void metadataThatDoNotFitIntoOneWriteAreNamed() throws Exception {
    List<MetadataEvent> acls = new ArrayList<>();
    for (int i = 0; i < 600; i++) {
      String principal = "User:" + i + "x".repeat(30_000);
      acls.add(new AclCreated(new AclRecord(2, 3, "orders", principal, "*", 3, 3)));
    }
    new MadeKafkaNode(data.resolve("a"), 1).metadata(1, 10, acls);
    Files.createDirectory(data.resolve("b"));

    assertThat(new KafkaTakeover(NioDisk.INSTANCE, NodeSettings.of(settings())).read().findings())
        .singleElement()
        .satisfies(finding -> {
          assertThat(finding.prevents()).isTrue();
          assertThat(finding.text()).contains("limit of 16,777,216 bytes", "MirrorMaker 2");
        });
  }

  /** Otherwise the node would begin without the old records, and Kafka could not start again. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          | add remote.log.storage.system.enable=true and, on brokers
          remote.log.storage.system.enable=true | which cannot be used
          remote.log.storage.system.enable=true;remote.log.storage.manager.class.name=a.B | class a.B not found
          ritsem.tier=/tier | remove ritsem.tier and keep Kafka's
          process.roles=controller;remote.log.storage.system.enable=true |
          """)
  void tieredTopicsNeedKafkasStorage(@Nullable String more, @Nullable String refused)
      throws Exception {
    TopicImage topic =
        new TopicImage(
            "orders",
            new TopicId(1, 2),
            List.of(
                PartitionRegistration.initial(List.of(new BrokerId(2)), List.of(new BrokerId(2)))),
            Map.of("remote.storage.enable", "true", "local.retention.ms", "1000"));
    new MadeKafkaNode(data.resolve("a"), 1).metadata(1, 10, List.of(new TopicCreated(topic)));
    Files.createFile(data.resolve("a/__cluster_metadata-0/00000000000000000010.log"));
    Files.createDirectory(data.resolve("b"));
    Map<String, String> settings = settings();
    for (String setting : more == null ? new String[0] : more.split(";", -1)) {
      settings.put(setting.split("=", 2)[0], setting.split("=", 2)[1]);
    }

    KraftTakeover taken = new KafkaTakeover(NioDisk.INSTANCE, NodeSettings.of(settings)).read();

    if (refused == null) {
      assertThat(taken.findings()).isEmpty();
      assertThat(TopicsImage.of(taken.image()).all())
          .extracting(TopicImage::configs)
          .containsExactly(topic.configs());
    } else {
      assertThat(taken.findings())
          .singleElement()
          .satisfies(finding -> {
            assertThat(finding.prevents()).isTrue();
            assertThat(finding.subject()).isEqualTo("topic orders");
            assertThat(finding.text()).contains(refused);
          });
    }
  }

  /** Kafka's settings, and retentions that keep data of any age. */
  private Map<String, String> settings() {
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put("node.id", "1");
    settings.put("log.dirs", data.resolve("a") + "," + data.resolve("b"));
    settings.put(
        "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    settings.put("super.users", "User:ANONYMOUS");
    settings.put("offsets.retention.minutes", "5000000");
    settings.put("transactional.id.expiration.ms", "2147483647");
    settings.put("log.retention.hours", "-1");
    return settings;
  }
}
