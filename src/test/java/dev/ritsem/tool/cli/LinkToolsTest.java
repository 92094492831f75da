package dev.ritsem.tool.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.testing.Patience;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Copying, switching and promoting. */
class LinkToolsTest extends LinkedNodes {
  @Test
  @Tag("pre-merge")
  void aSwitchKeepsOffsetsIdsTransactionsAndGroups() throws Exception {
    try (KafkaProducer<String, String> producer =
            producer(source, Map.of("transactional.id", "t"));
        Admin from = admin(source);
        Admin to = admin(target)) {
      producer.initTransactions();
      send(producer, "deleted").commitTransaction();
      send(producer, "aborted").abortTransaction();
      from.deleteRecords(Map.of(ORDERS, RecordsToDelete.beforeOffset(2))).all().get();
      assertThat(create().err()).isEmpty();
      send(producer, "kept").commitTransaction();
      topics(source, "--alter", "--topic", "orders", "--partitions", "2");
      topics(source, "--create", "--topic", "later");
      from.alterConsumerGroupOffsets("g", Map.of(ORDERS, new OffsetAndMetadata(4, "note")))
          .all()
          .get();

      ToolRun switched = link("switch", "east", "--verify");
      assertThat(switched.out())
          .startsWith("Switched link east.")
          .contains("of 3 partitions", "1 group");
      assertThat(switched.err()).contains("equal in every byte: 4 in 3 partitions.");

      assertThat(read(target)).containsExactly("4=kept");
      assertThat(topics(target, "--describe", "--topic", "orders").out())
          .contains(
              Objects.requireNonNull(
                      from.describeTopics(List.of("orders")).allTopicNames().get().get("orders"))
                  .topicId()
                  .toString(),
              "segment.ms=9000000")
          .doesNotContain("ritsem.mirror.link");
      assertThat(to.listConsumerGroupOffsets("g").partitionsToOffsetAndMetadata().get())
          .containsExactly(Map.entry(ORDERS, new OffsetAndMetadata(4, "note")));
    }
    // The first producers of both clusters would otherwise have the same ID.
    write(target, "new");
    assertThat(read(target)).containsExactly("4=kept", "6=new");
    assertThat(link("switch", "east").out()).contains("promoted already");
    assertThat(link("delete", "east").out()).isEqualTo("Deleted link east.\n");
  }

  @Test
  void aNewProducerIsNotTakenForOneOfTheSource() throws Exception {
    topics(target, "--create", "--topic", "own");
    ToolRun.at(
        target.bootstrapServers(), "gets the first block of IDs\n", "produce", "--topic", "own");
    write(source, "first producer");
    write(source, "second producer");
    create();
    link("switch", "east");

    write(target, "new");

    assertThat(read(target)).containsExactly("0=first producer", "1=second producer", "2=new");
  }

  @Test
  void aProducerThatRanHereBeforeTheLinkIsNotTakenForOneOfTheSource() throws Exception {
    topics(target, "--create", "--topic", "own");
    try (KafkaProducer<String, String> early = producer(target, Map.of())) {
      early.send(new ProducerRecord<>("own", "gets the first ID")).get();
      write(source, "old");
      create();
      link("switch", "east");

      early.send(new ProducerRecord<>("orders", 0, null, "new")).get();
    }

    assertThat(read(target)).containsExactly("0=old", "1=new");
  }

  @Test
  void aSwitchReplacesTheOffsetsOfAConsumerOfTheMirror() throws Exception {
    write(source, "one");
    write(source, "two");
    try (Admin from = admin(source);
        Admin to = admin(target)) {
      from.alterConsumerGroupOffsets("g", Map.of(ORDERS, new OffsetAndMetadata(1))).all().get();
      create();
      Patience.awaitAsserted(() ->
          assertThat(to.listConsumerGroupOffsets("g").partitionsToOffsetAndMetadata().get())
              .isNotEmpty());
      to.alterConsumerGroupOffsets("g", Map.of(ORDERS, new OffsetAndMetadata(2))).all().get();

      link("switch", "east");

      assertThat(to.listConsumerGroupOffsets("g").partitionsToOffsetAndMetadata().get())
          .containsEntry(ORDERS, new OffsetAndMetadata(1));
    }
  }

  @Test
  void shareGroupsKeepTheirStartOffsets() throws Exception {
    write(source, "done");
    write(source, "waiting");
    try (Admin from = admin(source);
        Admin to = admin(target)) {
      from.alterShareGroupOffsets("workers", Map.of(ORDERS, 1L)).all().get();
      create();

      assertThat(link("switch", "east").out()).contains("1 group");

      assertThat(
              to.listShareGroupOffsets(Map.of("workers", new ListShareGroupOffsetsSpec()))
                  .partitionsToOffsetInfo("workers")
                  .get())
          .hasEntrySatisfying(ORDERS, info -> assertThat(info.startOffset()).isOne());
    }
  }

  @Test
  void aclsAndQuotasFollowTheSource() throws Exception {
    AclBinding read =
        new AclBinding(
            new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL),
            new AccessControlEntry("User:ada", "*", AclOperation.READ, AclPermissionType.ALLOW));
    ClientQuotaEntity anyUser = new ClientQuotaEntity(Collections.singletonMap("user", null));
    try (Admin from = admin(source);
        Admin to = admin(target)) {
      from.createAcls(List.of(read)).all().get();
      from.alterClientQuotas(
              List.of(
                  new ClientQuotaAlteration(
                      anyUser, List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1e9)))))
          .all()
          .get();

      assertThat(link("create", "east", "--from", source.bootstrapServers(), "--access").err())
          .isEmpty();

      Patience.awaitAsserted(() -> {
        assertThat(to.describeAcls(AclBindingFilter.ANY).values().get()).containsExactly(read);
        assertThat(to.describeClientQuotas(ClientQuotaFilter.all()).entities().get())
            .isEqualTo(Map.of(anyUser, Map.of("producer_byte_rate", 1e9)));
      });
      from.deleteAcls(List.of(AclBindingFilter.ANY)).all().get();
      Patience.awaitAsserted(
          () -> assertThat(to.describeAcls(AclBindingFilter.ANY).values().get()).isEmpty());
    }
    assertThat(link("create", "test", "--from", "h:1", "--access", "--prefix", "t.").err())
        .contains("with a prefix cannot copy ACLs");
  }

  @Test
  void verifyFindsASourceThatHasReplacedRecordsInTheSameEpoch() throws Exception {
    write(source, "one");
    write(source, "two");
    create();
    Patience.awaitAsserted(() -> assertThat(read(target)).hasSize(2));
    assertThat(link("verify", "east").out())
        .isEqualTo("Batches that are equal in every byte: 2 in 1 partition.\n");

    Path segment = directory.resolve("source/orders-0/00000000000000000000.log");
    ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(segment));
    RecordBatch second = RecordBatch.at(bytes, RecordBatch.at(bytes, 0).sizeInBytes());
    bytes.put(second.position() + second.sizeInBytes() - 2, (byte) 'x');
    bytes.putInt(second.position() + RecordBatch.CRC_AT, (int) second.computedCrc());
    Files.write(segment, bytes.array(), StandardOpenOption.WRITE);

    ToolRun verified = link("verify", "east");
    assertThat(verified.out()).contains("orders-0 differs from its source at offset 1.");
    assertThat(verified.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(link("switch", "east", "--verify").err())
        .contains("not promoted, because it is not known to equal");
  }

  @Test
  void aMirrorIsReadOnly() throws Exception {
    write(source, "one");
    create();
    Patience.awaitAsserted(() -> assertThat(read(target)).containsExactly("0=one"));

    assertThatThrownBy(() -> write(target, "two"))
        .hasCauseInstanceOf(PolicyViolationException.class)
        .hasMessageContaining("read-only mirror");
    assertThat(topics(target, "--empty", "--topic", "orders").exitCode())
        .isEqualTo(ExitCode.FAILED);
    assertThat(topics(target, "--alter", "--topic", "orders", "--partitions", "2").err())
        .contains("it is a mirror");
    assertThat(
            topics(target, "--create", "--topic", "x", "--config", "ritsem.mirror.link=east").err())
        .contains("cannot be set or changed");
    assertThat(
            ToolRun.at(
                    target.bootstrapServers(),
                    "",
                    "configs",
                    "--alter",
                    "--topic",
                    "orders",
                    "--delete-config",
                    "ritsem.mirror.link")
                .err())
        .contains("cannot be set or changed");
    assertThat(link("delete", "east").err()).contains("still has mirror topics");
  }

  @Test
  @Tag("pre-merge")
  void aPromotionWithoutTheSourceAbortsOpenTransactions() throws Exception {
    write(source, "one");
    create();
    KafkaProducer<String, String> producer = producer(source, Map.of("transactional.id", "t"));
    producer.initTransactions();
    send(producer, "open");
    producer.close(Duration.ZERO);
    assertThat(link("switch", "east", "--wait", "1").err())
        .contains("not promoted, because the source has open transactions");
    source.close();

    Patience.awaitAsserted(() ->
        assertThat(link("status", "east").out()).contains("orders-0: cannot read the source"));
    assertThat(ToolRun.at(target.bootstrapServers(), "", "health").out())
        .contains("Link east does not copy 1 partition");
    assertThat(link("promote", "east").err()).contains("may be missing", "nothing was changed");
    assertThat(link("promote", "east", "--yes").exitCode()).isZero();

    write(target, "two");
    assertThat(read(target)).containsExactly("0=one", "3=two");
  }

  @Test
  void aMirrorOutlastsItsSourceTopicUntilItIsDeleted() throws Exception {
    write(source, "old");
    create();
    Patience.awaitAsserted(() -> assertThat(read(target)).containsExactly("0=old"));

    topics(source, "--delete", "--topic", "orders");
    topics(source, "--create", "--topic", "orders");
    write(source, "new");

    Patience.awaitAsserted(
        () -> assertThat(link("status").out()).contains("has deleted it and created it again"));
    assertThat(link("verify", "east").out())
        .contains("orders cannot be compared: Topic orders was deleted");
    assertThat(link("switch", "east").exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(read(target)).containsExactly("0=old");
    topics(target, "--delete", "--topic", "orders");
    Patience.awaitAsserted(() -> assertThat(read(target)).containsExactly("0=new"));
  }

  @Test
  void commandsAtTheWrongClusterOrTimeSaySo() {
    assertThat(link(source, "create", "self", "--from", source.bootstrapServers()).err())
        .contains("has this cluster's ID")
        .doesNotContain("Delete it");
    create();

    Patience.awaitAsserted(
        () -> assertThat(link("promote", "east").err()).contains("The source still responds"));
  }

  @Test
  void aFenceThatFailsPromotesNothing() throws IOException {
    create();
    Path fence =
        Files.writeString(directory.resolve("fence"), "#!/bin/sh\necho no firewall\nexit 3\n");
    assertThat(fence.toFile().setExecutable(true)).isTrue();

    assertThat(link("switch", "east", "--dry-run", "--fence", fence.toString()).out())
        .startsWith("The switch is possible");
    assertThat(link("switch", "east", "--fence", fence.toString()).err())
        .contains("no firewall", "has exited with 3");
    assertThat(link("status").out()).contains("is following");
  }

  @Test
  void aMissingProfileCanBeAddedLater() throws Exception {
    write(source, "one");
    assertThat(link("create", "east", "--profile", "../east").err()).contains("name of a profile");
    assertThat(link("create", "east", "--profile", "east", "--prefix", "").err())
        .contains("Cannot read the profile", "east.properties");

    Files.writeString(
        directory.resolve("east.properties"), "bootstrap.servers=" + source.bootstrapServers());

    Patience.awaitAsserted(() -> assertThat(read(target)).containsExactly("0=one"));
  }
}
