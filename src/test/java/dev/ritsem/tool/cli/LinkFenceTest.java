package dev.ritsem.tool.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.client.AdminSettings;
import dev.ritsem.client.admin.LinkBacklog;
import dev.ritsem.testing.Patience;
import dev.ritsem.testkit.StartedNode;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The fence that a switch sets at a Ritsem source. */
class LinkFenceTest extends LinkedNodes {
  @Test
  @Tag("pre-merge")
  void afterASwitchTheSourceTakesNeitherRecordsNorOffsets() throws Exception {
    write(source, "one");
    create();
    assertThat(link("switch", "east", "--dry-run").out()).contains("will fence the source");

    assertThat(link("switch", "east").out()).contains("The source is fenced");

    try (KafkaProducer<String, String> producer =
            producer(source, Map.of("retries", 0, "enable.idempotence", false));
        Admin from = admin(source)) {
      assertThatThrownBy(() -> producer.send(new ProducerRecord<>("orders", "late")).get())
          .hasCauseInstanceOf(NotEnoughReplicasException.class)
          .hasMessageContaining("fenced");
      assertThatThrownBy(() ->
              from.alterConsumerGroupOffsets(
                      "g",
                      Map.of(ORDERS, new OffsetAndMetadata(1)),
                      new AlterConsumerGroupOffsetsOptions().timeoutMs(500))
                  .all()
                  .get())
          .hasCauseInstanceOf(TimeoutException.class);
    }
    write(target, "two");
    assertThat(read(source)).containsExactly("0=one");
  }

  @Test
  @Tag("pre-merge")
  void aSwitchThatGivesUpLiftsTheFence() throws Exception {
    create();
    try (KafkaProducer<String, String> producer =
        producer(source, Map.of("transactional.id", "t"))) {
      producer.initTransactions();
      send(producer, "open");

      assertThat(link("switch", "east", "--wait", "1").err())
          .contains("open transactions", "The fence is lifted.");

      producer.commitTransaction();
    }
    write(source, "two");
    assertThat(read(source)).containsExactly("0=open", "2=two");
  }

  @Test
  void anOpenTransactionCanEndAndOthersAddNothing() throws Exception {
    try (KafkaProducer<String, String> producer =
            producer(source, Map.of("transactional.id", "t"));
        Admin from = admin(source)) {
      producer.initTransactions();
      send(producer, "open");
      create();
      fenceUntilConfirmed();
      producer.commitTransaction();

      assertThatThrownBy(() -> send(producer, "late"))
          .hasCauseInstanceOf(PolicyViolationException.class);
      producer.abortTransaction();
      // It waits for the markers of the abort.
      assertThatThrownBy(() -> send(producer, "later")).hasMessageContaining("fenced");
      producer.abortTransaction();

      assertThat(
              from.listOffsets(Map.of(ORDERS, OffsetSpec.latest()))
                  .partitionResult(ORDERS)
                  .get()
                  .offset())
          .isEqualTo(2);
    }
    link("switch", "east", "--cancel");
    write(source, "two");
    assertThat(read(source)).hasSize(2).first().isEqualTo("0=open");
  }

  @Test
  @Tag("pre-merge")
  void theFenceBelongsToItsLink() throws Exception {
    try (StartedNode third = node("third")) {
      link(third, "create", "east", "--from", source.bootstrapServers());
      create();
      link("switch", "east");

      assertThat(link(third, "switch", "east").err()).contains("another cluster has the service");
      link(third, "switch", "east", "--cancel");
    }

    assertThat(topics(source, "--describe", "--topic", "orders").out()).contains("ritsem.fenced");
  }

  @Test
  void aMirrorOfAMirrorCannotTakeOver() {
    create();
    try (StartedNode third = node("third")) {
      assertThat(link(third, "create", "east", "--from", target.bootstrapServers()).exitCode())
          .isZero();

      assertThat(link(third, "switch", "east").err()).contains("another cluster has the service");
    }
  }

  @Test
  @Tag("pre-merge")
  void aRehearsalDoesNotFence() throws Exception {
    link("create", "test", "--from", source.bootstrapServers(), "--prefix", "test.");

    assertThat(link("switch", "test").exitCode()).isZero();

    write(source, "one");
  }

  private void fenceUntilConfirmed() {
    try (dev.ritsem.client.Admin admin =
        dev.ritsem.client.Admin.create(
            AdminSettings.create().withBootstrapServers(target.bootstrapServers()))) {
      admin.fenceLinkSource("east").toCompletableFuture().join();
      Patience.awaitAsserted(() ->
          assertThat(admin.compareLink("east").toCompletableFuture().join().fence())
              .isEqualTo(LinkBacklog.Fence.CLOSED));
    }
  }
}
