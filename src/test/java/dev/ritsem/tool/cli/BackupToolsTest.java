package dev.ritsem.tool.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.broker.backup.RunningBackup;
import dev.ritsem.wire.routing.ConfigRequests;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Backing up and restoring. */
class BackupToolsTest extends BackedUpNodes {
  private static final AclBinding ACL =
      new AclBinding(
          new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL),
          new AccessControlEntry("User:billing", "*", AclOperation.READ, AclPermissionType.ALLOW));
  private static final ClientQuotaEntity BILLING =
      new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "billing"));
  private static final ConfigResource GROUP = new ConfigResource(ConfigResource.Type.GROUP, "g");
  private static final ConfigResource BROKERS = new ConfigResource(ConfigResource.Type.BROKER, "");

  @Test
  @Tag("pre-merge")
  void aClusterReturnsAsItWasAtThePoint() throws Exception {
    try (KafkaProducer<String, String> producer =
            producer(source, Map.of("transactional.id", "t"));
        Admin from = admin(source);
        Admin to = admin(target)) {
      producer.initTransactions();
      send(producer, "deleted").commitTransaction();
      send(producer, "aborted").abortTransaction();
      send(producer, "kept").commitTransaction();
      from.deleteRecords(Map.of(ORDERS, RecordsToDelete.beforeOffset(2))).all().get();
      from.alterConsumerGroupOffsets("g", Map.of(ORDERS, new OffsetAndMetadata(4, "note")))
          .all()
          .get();
      addRules(from);
      send(producer, "open");
      String point = takePoint();
      producer.commitTransaction();
      takePoint();

      ToolRun plan = restore(target, "--at", point);
      assertThat(plan.out())
          .contains("every transaction whole", "orders", "1 group; 1 ACL; 1 user; 1 quota");
      assertThat(plan.err()).contains("nothing was changed", "--at " + point + " --yes");
      assertThat(to.listTopics().names().get()).isEmpty();

      assertThat(restore(target, "--at", point, "--yes").err()).contains("Restored 1 topic");
      write(target, "new");

      assertThat(read(target)).containsExactly("4=kept", "8=new");
      assertThat(to.describeTopics(List.of("orders")).allTopicNames().get().get("orders"))
          .extracting(org.apache.kafka.clients.admin.TopicDescription::topicId)
          .isEqualTo(
              Objects.requireNonNull(
                      from.describeTopics(List.of("orders")).allTopicNames().get().get("orders"))
                  .topicId());
      assertThat(topics(target, "--describe", "--topic", "orders").out())
          .contains("segment.ms=9000000")
          .doesNotContain("ritsem.mirror.link");
      assertThat(to.listConsumerGroupOffsets("g").partitionsToOffsetAndMetadata().get())
          .containsExactly(Map.entry(ORDERS, new OffsetAndMetadata(4, "note")));
      assertThat(rules(to)).isEqualTo(rules(from));
    }
  }

  private static void addRules(Admin admin) throws Exception {
    admin.createAcls(List.of(ACL)).all().get();
    admin
        .alterUserScramCredentials(
            List.of(
                new UserScramCredentialUpsertion(
                    "billing",
                    new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096),
                    "secret")))
        .all()
        .get();
    admin
        .alterClientQuotas(
            List.of(
                new ClientQuotaAlteration(
                    BILLING, List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1e6)))))
        .all()
        .get();
    admin
        .incrementalAlterConfigs(
            Map.of(
                GROUP, List.of(ConfigRequests.setOrDelete("consumer.session.timeout.ms", "50000")),
                BROKERS, List.of(ConfigRequests.setOrDelete("log.segment.bytes", "5000000"))))
        .all()
        .get();
  }

  private static List<Object> rules(Admin admin) throws Exception {
    return List.of(
        List.copyOf(admin.describeAcls(AclBindingFilter.ANY).values().get()),
        admin.describeUserScramCredentials().all().get(),
        admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get(),
        admin.describeConfigs(List.of(GROUP, BROKERS)).all().get());
  }

  @Test
  void aRunningProducerLosesNothingInItsRestoredTopic() throws Exception {
    try (KafkaProducer<String, String> producer = producer(source, Map.of())) {
      producer.send(new ProducerRecord<>("orders", 0, null, "old")).get();
      takePoint();

      assertThat(restore(source, "--topic", "orders", "--yes").err())
          .contains("topic orders exists");
      assertThat(restore(source, "--topic", "orders", "--as", "copy", "--yes").err())
          .contains("Restored 1 topic");

      // It has the same ID and sequence number as the restored batch.
      assertThat(producer.send(new ProducerRecord<>("copy", 0, null, "new")).get().offset())
          .isEqualTo(1);
    }
  }

  @Test
  void aDeletedTopicReturnsUnderItsOwnName() throws Exception {
    write(source, "old");
    String point = takePoint();
    topics(source, "--delete", "--topic", "orders", "--purge");
    takePoint();

    assertThat(restore(source, "--topic", "orders", "--yes").err())
        .contains("has no topic orders", "earlier time");
    assertThat(restore(source, "--topic", "orders", "--at", point, "--yes").err())
        .contains("Restored 1 topic");
    assertThat(read(source)).containsExactly("0=old");
  }

  @Test
  void oldRecordsDoNotExpireBySurprise() throws Exception {
    try (KafkaProducer<String, String> producer = producer(source, Map.of())) {
      producer
          .send(
              new ProducerRecord<>(
                  "orders",
                  0,
                  System.currentTimeMillis() - Duration.ofMinutes(7 * 24 * 60 - 30).toMillis(),
                  null,
                  "old"))
          .get();
    }
    takePoint();

    ToolRun refused = restore(target, "--yes");
    assertThat(refused.out()).contains("records expire by retention.ms");
    assertThat(refused.err()).contains("--set retention.ms=-1", "--allow-expiry");

    assertThat(restore(target, "--set", "retention.ms=-1", "--yes", "-o", "json").out())
        .startsWith("{")
        .contains("\"restored\"");
    assertThat(topics(target, "--describe", "--topic", "orders").out()).contains("retention.ms=-1");
  }

  @Test
  @Tag("pre-merge")
  void damageNamesWhatIsAffectedAndTheLastIntactPoint() throws Exception {
    write(source, "first");
    takePoint();
    String intact = backup("verify").out().replaceAll("(?s)Restore point (\\S+).*", "$1");
    write(source, "second");
    takePoint();
    Path second = objects("data").getLast();
    byte[] original = Files.readAllBytes(second);
    byte[] altered = original.clone();
    // The batch's own checksum does not cover its offset.
    altered[7] ^= 2;
    Files.write(second, altered);

    String[] expected = {
      second.getFileName() + " has a wrong checksum",
      "orders-0 (offsets 1)",
      "last intact restore point is --at " + intact
    };
    assertThat(backup("verify").err()).contains(expected);
    assertThat(restore(target, "--yes").err())
        .contains(expected)
        .contains("The restore is incomplete");
    assertThatThrownBy(() -> write(target, "too early")).hasMessageContaining("read-only");
    assertThat(ToolRun.at(target.bootstrapServers(), "", "health").out())
        .contains("A restore has not finished");
    Path other = Files.createDirectory(directory.resolve("other"));
    try (RunningBackup ofTarget = new RunningBackup(target.bootstrapServers(), other)) {
      ofTarget.nextPoint();
    }
    assertThat(ToolRun.of("backup", "verify", "--from", other.toString()).out())
        .as("half a topic is no part of a point")
        .contains("every transaction whole", "0 topics");
    assertThat(restore(target, "--at", intact, "--yes").err())
        .contains("is being restored from another point");

    Files.write(second, original);
    assertThat(restore(target, "--yes").out()).contains("resumes an interrupted restore");
    assertThat(read(target)).containsExactly("0=first", "1=second");
  }
}
