package dev.ritsem.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.ritsem.testkit.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Backups to a real S3 server, of Apache Kafka, of tiered topics, and of many partitions. */
@Tag("nightly")
@Timeout(900)
class BackupStoresIT {
  private static final String TOPIC = "orders";
  private static final TopicPartition FIRST = new TopicPartition(TOPIC, 0);
  private static final Duration LIMIT = Duration.ofMinutes(2);

  @RegisterExtension final RealNodes nodes = new RealNodes();
  @TempDir Path directory;

  @Test
  void aBucketThatStandsStillDelaysOnlyTheBackup() throws IOException {
    assumeTrue(
        ExternalProgram.command("", "bash", "-c", "command -v minio").exitCode() == 0,
        "MinIO is not installed");
    int port = FreePorts.next();
    Path buckets = directory.resolve("minio");
    Files.createDirectories(buckets.resolve("backups"));
    String config =
        Files.writeString(
                directory.resolve("s3.properties"),
                """
                ritsem.tier.s3.endpoint=http://127.0.0.1:%s
                ritsem.tier.s3.access.key.id=minioadmin
                ritsem.tier.s3.secret.access.key=minioadmin
                """
                    .formatted(port))
            .toString();
    RunningProgram minio =
        ExternalProgram.start(
            "minio",
            "server",
            buckets.toString(),
            "--address",
            "127.0.0.1:" + port,
            "--console-address",
            "127.0.0.1:" + FreePorts.next());
    try {
      RealNode source = nodes.start(directory.resolve("source"));
      Clients.createTopic(source, TOPIC, 1, Map.of());
      write(source, 20_000);
      Deadline.in(LIMIT).await("MinIO runs", () -> minio.said().contains("API:"), minio::said);
      String[] options = {"--storage-config", config, "--interval", "10ms"};
      try (BackupProgram first = new BackupProgram(source, "s3://backups/a b", options)) {
        // More entries than one page of a listing has.
        Deadline.in(LIMIT.multipliedBy(2))
            .await("many points", () -> first.points().size() > 1_000, first.program()::said);
        minio.pause();
        write(source, 100);
        minio.resume();
        first.nextPoint();
        try (BackupProgram second =
            new BackupProgram(
                source,
                "s3://backups/a b",
                "--storage-config",
                config,
                "--interval",
                "200ms",
                "--full",
                "--keep",
                "2s")) {
          assertThat(first.program().awaitEnd(LIMIT)).isOne();
          assertThat(first.program().said()).contains("another backup process has taken over");
          Deadline.in(LIMIT)
              .await(
                  "the expiry",
                  () -> second.program().said().contains("Generation 1: expired"),
                  second.program()::said);
        }
      }

      assertRestores(source, "s3://backups/a b", "--storage-config", config);
    } finally {
      minio.kill();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void apacheKafkaIsBackedUpWithoutTheGuaranteeForTransactions(boolean isOldest)
      throws IOException {
    RealNode kafka = nodes.prepare(directory.resolve("kafka"), NodeOptions.defaults());
    if (isOldest) {
      kafka.installOldestKafka();
    } else {
      kafka.installKafka();
    }
    kafka.start();
    Clients.createTopic(kafka, TOPIC, 1, Map.of());
    write(kafka, 1_000);
    try (Admin admin = Clients.admin(kafka)) {
      Clients.answer(
          admin.alterConsumerGroupOffsets("g", Map.of(FIRST, new OffsetAndMetadata(7))).all());
    }

    String store = backUp(kafka, "Transactions may be torn");

    assertThat(assertRestores(kafka, store).out())
        .contains("Transactions may be torn", "offsets of 1 group");
  }

  @Test
  void tieredRecordsAreIncluded() throws IOException {
    Path tier = Files.createDirectory(directory.resolve("tier"));
    RealNode source =
        nodes.start(
            directory.resolve("source"),
            NodeOptions.defaults()
                .with("ritsem.tier", tier.toString())
                .with("remote.log.manager.task.interval.ms", "200")
                .with("log.retention.check.interval.ms", "200")
                .with("log.initial.task.delay.ms", "0"));
    Clients.createTopic(
        source,
        TOPIC,
        1,
        Map.of(
            "remote.storage.enable",
            "true",
            "segment.bytes",
            "1048576",
            "local.retention.bytes",
            "1"));
    write(source, 10_000);
    Deadline.in(LIMIT)
        .await(
            "the first segment is remote only",
            () -> !Files.exists(source.logDirectory().resolve("orders-0/%020d.log".formatted(0))));

    assertRestores(source, backUp(source, ""), "--set", "remote.storage.enable=");
  }

  /** The launcher gives the process a heap of 256 MB. */
  @Test
  void tenThousandPartitionsFitIntoTheHeap() throws IOException {
    RealNode source =
        nodes.start(directory.resolve("source"), NodeOptions.defaults().withHeap("2g"));
    for (int topic = 0; topic < 100; topic++) {
      Clients.createTopic(source, "wide-" + topic, 100, Map.of());
    }
    String store = Files.createDirectory(directory.resolve("backup")).toString();
    try (BackupProgram backup =
            new BackupProgram(source, store, "--interval", "2s", "--full-every", "5s");
        KafkaProducer<byte[], byte[]> producer = Clients.producer(source, Map.of())) {
      for (int round = 0; round < 2; round++) {
        Clients.produce(
            producer,
            IntStream.range(0, 10_000)
                .mapToObj(one ->
                    new ProducerRecord<byte[], byte[]>(
                        "wide-" + one / 100, one % 100, null, new byte[20_000]))
                .toList());
        backup.nextPoint();
      }
      Deadline.in(LIMIT)
          .await(
              "a second generation",
              () -> backup.program().said().contains("Generation 2: complete"),
              backup.program()::said);
    }

    RealNode target =
        nodes.start(directory.resolve("target"), NodeOptions.defaults().withHeap("2g"));
    assertThat(
            BackupProgram.ritsem(
                    "restore", "--from", store, "--bootstrap-server", target.bootstrap(), "--yes")
                .mustSucceed()
                .err())
        .contains("Restored 100 topics with 401 MB");
  }

  private String backUp(RealNode source, String expectedInLog) throws IOException {
    String store = Files.createDirectory(directory.resolve("backup")).toString();
    try (BackupProgram backup = new BackupProgram(source, store, "--interval", "200ms")) {
      backup.nextPoint();
      assertThat(backup.program().said()).contains(expectedInLog);
    }
    return store;
  }

  private static void write(RealNode node, int records) {
    try (KafkaProducer<byte[], byte[]> producer =
        Clients.producer(node, Map.of("transactional.id", "t"))) {
      producer.initTransactions();
      producer.beginTransaction();
      Clients.produce(
          producer,
          IntStream.range(0, records)
              .mapToObj(one ->
                  new ProducerRecord<>(
                      TOPIC,
                      Integer.toString(one).getBytes(StandardCharsets.UTF_8),
                      new byte[1_000]))
              .toList());
      producer.commitTransaction();
    }
  }

  private Verdict assertRestores(RealNode source, String location, String... options) {
    RealNode target = nodes.start(directory.resolve("target"));
    Verdict restore =
        BackupProgram.ritsem(
                Stream.concat(
                        Stream.of(
                            "restore",
                            "--from",
                            location,
                            "--bootstrap-server",
                            target.bootstrap(),
                            "--yes"),
                        Stream.of(options))
                    .toArray(String[]::new))
            .mustSucceed();
    assertThat(contents(target)).isNotEmpty().isEqualTo(contents(source));
    return restore;
  }

  private static List<String> contents(RealNode node) {
    return Clients.readAll(node, FIRST, Map.of("isolation.level", "read_committed")).stream()
        .map(record ->
            "%s %s %s"
                .formatted(
                    record.offset(),
                    record.timestamp(),
                    new String(record.key(), StandardCharsets.UTF_8)))
        .toList();
  }
}
