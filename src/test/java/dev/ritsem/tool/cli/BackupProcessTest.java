package dev.ritsem.tool.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.backup.RunningBackup;
import dev.ritsem.broker.backup.write.BackupOptions;
import dev.ritsem.client.internal.admin.AdminConnection;
import dev.ritsem.testing.Patience;
import dev.ritsem.testkit.StartedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The life of a backup process, and what happens to its objects. */
@Tag("pre-merge")
class BackupProcessTest extends BackedUpNodes {
  @Test
  void aSecondProcessContinuesWhereTheFirstIsFenced() throws Exception {
    write(source, "first");
    try (RunningBackup first = backUp()) {
      first.nextPoint();
      try (RunningBackup second = backUp()) {
        assertThat(first.end())
            .failsWithin(Duration.ofSeconds(30))
            .withThrowableThat()
            .withMessageContaining("another backup process");
        write(source, "second");
        second.nextPoint();
      }
    }
    assertThat(objects("data")).hasSize(2);
  }

  @Test
  void anotherClusterMayNotUseTheLocation() {
    takePoint();

    assertThatThrownBy(() -> new RunningBackup(target.bootstrapServers(), store).close())
        .hasMessageContaining("a location of its own");
  }

  @Test
  void generationsExpireOnceALaterOneReachesBackFarEnough() throws Exception {
    write(source, "kept");
    Duration soon = Duration.ofMillis(300);
    try (RunningBackup backup =
        new RunningBackup(
            source.bootstrapServers(),
            store,
            new BackupOptions(Duration.ofMillis(50), soon, soon, false, soon))) {
      Patience.awaitAsserted(
          () -> assertThat(backup.log()).contains("Generation 1: expired and deleted"));
    }

    assertThat(backup("list").out()).contains("complete", "whole").doesNotContainPattern("(?m)^1 ");
    assertThat(restore(target, "--yes").err()).contains("Restored");
    assertThat(read(target)).containsExactly("0=kept");
  }

  @Test
  void healthShowsTheLastPointUntilTheBackupIsForgotten() {
    takePoint();

    assertThat(ToolRun.at(source.bootstrapServers(), "", "health").out())
        .contains("The last complete restore point in " + store);
    assertThat(
            ToolRun.of(
                    "backup",
                    "forget",
                    store.toString(),
                    "--bootstrap-server",
                    source.bootstrapServers())
                .out())
        .contains("no longer monitors");
    assertThat(ToolRun.at(source.bootstrapServers(), "", "health").out())
        .doesNotContain("restore point");
  }

  @ParameterizedTest
  @CsvSource({"data, true", "data, false", "entries, true", "entries, false"})
  void aMissingOrCutObjectFailsEveryPointThatNeedsIt(String folder, boolean isMissing)
      throws Exception {
    write(source, "first");
    takePoint();
    // The first entry begins the generation, and the second has its records.
    Path object = objects(folder).get(folder.equals("data") ? 0 : 1);
    if (isMissing) {
      Files.delete(object);
    } else {
      Files.write(object, Arrays.copyOf(Files.readAllBytes(object), 40));
    }

    assertThat(backup("verify").err())
        .contains(
            object.getFileName().toString(),
            "orders-0 (offsets 0)",
            "no earlier restore point is intact");
  }

  @Test
  void aDamagedLastEntryIsNeitherSkippedSilentlyNorContinued() throws Exception {
    write(source, "first");
    takePoint();
    Files.write(objects("entries").getLast(), new byte[] {1});

    assertThat(backup("list").err()).contains("Warning");
    String error = restore(target, "--yes").err();
    assertThat(error).contains("may be the wanted restore point");
    assertThat(
            restore(target, "--at", error.replaceAll("(?s).*--at (\\S+Z).*", "$1"), "--yes").err())
        .contains("Restored");

    try (RunningBackup backup = backUp()) {
      backup.nextPoint();
      assertThat(backup.log()).contains("Generation 2: beginning a full copy");
    }
    assertThat(backup("verify").out()).contains("is intact");
  }

  @Test
  void aWholeClusterNeedsAnEmptyOne() {
    takePoint();
    topics(target, "--create", "--topic", "other");

    assertThat(restore(target, "--yes").err()).contains("the cluster has topics, such as other");
    assertThat(restore(target, "--at", "2020-01-01T00:00Z").err())
        .contains("no complete restore point at or before");
    assertThat(restore(target, "--at", "2020-01-01T00:00").err())
        .contains("is not a time with a zone");
  }

  @Test
  void aDamagedFullCopyLetsNoOlderGenerationExpire() throws Exception {
    write(source, "kept");
    takePoint();
    Duration day = Duration.ofDays(1);
    Duration soon = Duration.ofMillis(50);
    try (RunningBackup full =
        new RunningBackup(
            source.bootstrapServers(), store, new BackupOptions(soon, day, day, true, day))) {
      Patience.await(
          () -> full.log().stream().anyMatch(line -> line.startsWith("Generation 2: complete")));
    }
    try (Stream<Path> data = Files.list(store.resolve("generation-000002/data"))) {
      Files.delete(data.findFirst().orElseThrow());
    }

    try (RunningBackup backup =
        new RunningBackup(
            source.bootstrapServers(), store, new BackupOptions(soon, day, soon, false, day))) {
      Patience.await(
          () -> backup.log().stream().anyMatch(line -> line.contains("older ones are kept")));
    }
    assertThat(objects("data")).isNotEmpty();
  }

  @Test
  void aTopicThatWasFinishedByItselfIsNotTakenForTheRestOfARestore() throws Exception {
    topics(source, "--create", "--topic", "urgent");
    write(source, "first");
    takePoint();
    Path data = objects("data").getFirst();
    Path aside = Files.move(data, directory.resolve("aside"));
    assertThat(restore(target, "--yes").err()).contains("The restore is incomplete");
    assertThat(restore(target, "--topic", "urgent", "--yes").err()).contains("Restored 1 topic");
    Files.move(aside, data);

    assertThat(restore(target, "--yes").err())
        .contains("topic urgent exists, and is already a copy");
  }

  @Test
  void theProtocolTypeOfAClassicGroupDoesNotHideItsOffsets() throws Exception {
    try (Admin admin = admin(source)) {
      admin.alterConsumerGroupOffsets("g", Map.of(ORDERS, new OffsetAndMetadata(0))).all().get();
    }
    AdminConnection connection =
        AdminConnection.open(Map.of("bootstrap.servers", source.bootstrapServers()));
    JoinGroupRequestData join =
        new JoinGroupRequestData()
            .setGroupId("g")
            .setProtocolType("share")
            .setSessionTimeoutMs(60_000)
            .setGroupInstanceId("i");
    join.protocols().add(new JoinGroupRequestData.JoinGroupRequestProtocol().setName("p"));
    assertThat(
            connection
                .cluster()
                .atAny(ApiKeys.JOIN_GROUP, join, JoinGroupResponseData.class)
                .toCompletableFuture()
                .get()
                .errorCode())
        .isZero();
    connection.close().toCompletableFuture().get();
    takePoint();

    assertThat(backup("verify").out()).contains("1 group");
  }

  @Test
  void theBackupAclsAreEnoughAndAreRequired() {
    source.close();
    source =
        StartedNode.with(
            "log.dirs=" + directory.resolve("source"),
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "allow.everyone.if.no.acl.found=true");
    String servers = source.bootstrapServers();
    assertThat(
            ToolRun.of(
                    "acls",
                    "allow",
                    "--user",
                    "ANONYMOUS",
                    "--backup",
                    "--bootstrap-server",
                    servers)
                .exitCode())
        .isZero();
    takePoint();
    assertThat(backup("verify").out()).contains("1 topic");

    assertThat(
            ToolRun.of(
                    "acls",
                    "deny",
                    "--user",
                    "ANONYMOUS",
                    "--cluster",
                    "alter",
                    "--bootstrap-server",
                    servers)
                .exitCode())
        .isZero();
    assertThatThrownBy(() -> backUp().close()).hasMessageContaining("--backup");
  }

  @Test
  void aClockThatWasAheadHidesNoLaterPoint() throws Exception {
    Clock ahead =
        new Clock() {
          @Override
          public long nowMs() {
            return System.currentTimeMillis() + Duration.ofDays(1).toMillis() / 2;
          }

          @Override
          public long nanoTime() {
            return System.nanoTime();
          }
        };
    write(source, "first");
    try (RunningBackup wrong =
        new RunningBackup(source.bootstrapServers(), store, RunningBackup.FAST, ahead)) {
      wrong.nextPoint();
    }

    try (RunningBackup right = backUp()) {
      Patience.await(
          () -> right.log().stream().anyMatch(line -> line.startsWith("Generation 2: complete")));
      write(source, "second");
      right.nextPoint();
      right.nextPoint();
    }

    assertThat(restore(target, "--at", Instant.now().toString(), "--yes").err())
        .contains("Restored");
    assertThat(read(target)).containsExactly("0=first", "1=second");
  }

  @Test
  void aShareGroupContinuesAtItsStartOffset() throws Exception {
    write(source, "done");
    write(source, "open");
    try (Admin from = admin(source);
        Admin to = admin(target)) {
      from.alterShareGroupOffsets("workers", Map.of(ORDERS, 1L)).all().get();
      takePoint();

      assertThat(restore(target, "--yes").err()).contains("Restored");

      assertThat(
              to.listShareGroupOffsets(Map.of("workers", new ListShareGroupOffsetsSpec()))
                  .partitionsToOffsetInfo("workers")
                  .get()
                  .values())
          .map(SharePartitionOffsetInfo::startOffset)
          .containsExactly(1L);
    }
  }

  @Test
  void aRestoredDelayTopicDeliversNothingTwice() throws Exception {
    ToolRun.at(
        source.bootstrapServers(),
        "",
        "configs",
        "--alter",
        "--topic",
        "orders",
        "--add-config",
        "ritsem.delayed.delivery.enable=true");
    topics(source, "--create", "--topic", "orders.delayed");
    deliver(source, "before");
    takePoint();

    assertThat(restore(target, "--yes").err()).contains("Restored 2 topics");
    deliver(target, "after");

    assertThat(read(target)).containsExactly("0=before", "1=after");
  }

  private static void deliver(StartedNode node, String value) throws Exception {
    try (KafkaProducer<String, String> producer = producer(node, Map.of())) {
      producer.send(new ProducerRecord<>("orders.delayed", 0, null, value)).get();
    }
    Patience.await(() -> read(node).stream().anyMatch(record -> record.endsWith(value)));
  }

  @Test
  void onlyAnAdministratorRestoresASecuredCluster() throws Exception {
    write(source, "first");
    takePoint();
    target.close();
    target =
        StartedNode.withLogin(
            Map.of("admin", "admin", "guest", "guest"), "super.users=User:ANONYMOUS;User:admin");

    assertThat(restoreAs("guest").exitCode()).isNotZero();
    assertThat(topics(target, "--list").out()).doesNotContain("orders");
    assertThat(restoreAs("admin").err()).contains("Restored 1 topic");
    assertThat(read(target)).containsExactly("0=first");
  }

  private ToolRun restoreAs(String user) throws IOException {
    Path login =
        Files.writeString(
            directory.resolve(user + ".properties"),
            """
            security.protocol=SASL_PLAINTEXT
            sasl.mechanism=PLAIN
            sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="%s" password="%s";
            """
                .formatted(user, user));
    return ToolRun.at(
        "localhost:" + target.port("CLIENTS"),
        "",
        "restore",
        "--from",
        store.toString(),
        "--command-config",
        login.toString(),
        "--yes");
  }
}
