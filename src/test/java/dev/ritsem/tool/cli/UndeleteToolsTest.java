package dev.ritsem.tool.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.server.RawClient;
import dev.ritsem.testkit.BootstrapServers;
import dev.ritsem.testkit.RitsemTest;
import dev.ritsem.tool.cli.command.ExitCode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Deleting and undeleting topics on the command line, as Kafka's clients see it. */
@RitsemTest
@Timeout(120)
class UndeleteToolsTest {
  private static String servers = "";

  @BeforeAll
  static void nodeStarted(@BootstrapServers String started) {
    servers = started;
  }

  @Test
  @Tag("pre-merge")
  void recordsConfigsAndOffsetsReturnAlthoughTheNameWasReused() throws Exception {
    TopicPartition partition = new TopicPartition("orders", 0);
    topics("--create", "--topic", "orders", "--config", "retention.ms=9000000");
    ToolRun.at(servers, "one\ntwo\n", "produce", "--topic", "orders");
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
      admin.alterConsumerGroupOffsets("g", Map.of(partition, new OffsetAndMetadata(1))).all().get();
      String id =
          Objects.requireNonNull(
                  admin.describeTopics(List.of("orders")).allTopicNames().get().get("orders"))
              .topicId()
              .toString();

      assertThat(topics("--delete", "--topic", "orders").err())
          .contains("topics --undelete --topic orders");
      assertThat(admin.listTopics().names().get()).doesNotContain("orders");
      assertThat(topics("--list", "--deleted").out()).contains("orders", id);
      ToolRun.at(servers, "other\n", "produce", "--topic", "orders");
      assertThat(read("orders")).containsExactly("other");
      admin.alterConsumerGroupOffsets("g", Map.of(partition, new OffsetAndMetadata(0))).all().get();
      assertThat(topics("--undelete", "--topic", "orders").err())
          .contains("has been created since");
      assertThat(topics("--delete", "--topic", "orders").err())
          .containsPattern("topics --undelete --topic-id \\S{22} --bootstrap-server " + servers)
          .doesNotContain(id);
      ToolRun ambiguous = topics("--undelete", "--topic", "orders");
      assertThat(ambiguous.exitCode()).isEqualTo(ExitCode.FAILED);
      assertThat(ambiguous.err()).contains("2 deleted topics have this name");

      assertThat(topics("--undelete", "--topic-id", id).out())
          .isEqualTo("Undeleted topic orders.\n");

      assertThat(read("orders")).containsExactly("one", "two");
      assertThat(topics("--describe", "--topic", "orders").out())
          .contains(id, "retention.ms=9000000");
      assertThat(admin.listConsumerGroupOffsets("g").partitionsToOffsetAndMetadata().get())
          .containsExactly(Map.entry(partition, new OffsetAndMetadata(1)));
    }
  }

  @Test
  void transactionsEndAsAcknowledgedWhileTheTopicIsDeleted() throws Exception {
    topics("--create", "--topic", "payments");
    try (KafkaProducer<String, String> commits = beginWith("committed");
        KafkaProducer<String, String> aborts = beginWith("aborted");
        KafkaProducer<String, String> continues = beginWith("continued")) {
      topics("--delete", "--topic", "payments");
      commits.commitTransaction();
      aborts.abortTransaction();
      // A new producer gets its epoch only when the last transaction is complete.
      producer("committed").close();
      producer("aborted").close();

      assertThat(topics("--undelete", "--topic", "payments").err()).isEmpty();
      continues.commitTransaction();
      producer("continued").close();
    }

    assertThat(read("payments")).containsExactly("committed", "continued");
  }

  @Test
  void anOffsetInAnOpenTransactionIsUnstableOnlyWhileItsTopicExists() throws Exception {
    topics("--create", "--topic", "input");
    TopicPartition partition = new TopicPartition("input", 0);
    try (KafkaProducer<String, String> producer = producer("copier");
        KafkaConsumer<String, String> consumer =
            new KafkaConsumer<>(
                Map.of("bootstrap.servers", servers, "group.id", "copiers"),
                new StringDeserializer(),
                new StringDeserializer());
        RawClient client =
            new RawClient(Integer.parseInt(servers.substring(servers.lastIndexOf(':') + 1)))) {
      producer.beginTransaction();
      producer.sendOffsetsToTransaction(
          Map.of(partition, new OffsetAndMetadata(1)), consumer.groupMetadata());

      topics("--delete", "--topic", "input");
      assertThat(errorOfStableOffset(client)).isEqualTo(ErrorCode.NONE);
      topics("--undelete", "--topic", "input");
      assertThat(errorOfStableOffset(client)).isEqualTo(ErrorCode.UNSTABLE_OFFSET_COMMIT);
    }
  }

  private static ErrorCode errorOfStableOffset(RawClient client) throws IOException {
    OffsetFetchResponseData response =
        (OffsetFetchResponseData)
            client.ask(
                ApiKeys.OFFSET_FETCH,
                7,
                new OffsetFetchRequestData()
                    .setGroupId("copiers")
                    .setRequireStable(true)
                    .setTopics(
                        List.of(
                            new OffsetFetchRequestTopic()
                                .setName("input")
                                .setPartitionIndexes(List.of(0)))));
    return ErrorCode.of(response.topics().getFirst().partitions().getFirst().errorCode());
  }

  @Test
  @Tag("pre-merge")
  void aShareGroupContinuesWhereItWas() {
    topics("--create", "--topic", "jobs");
    ToolRun.at(servers, "done\n", "produce", "--topic", "jobs");
    ToolRun.at(
        servers,
        "",
        "configs",
        "--alter",
        "--group",
        "workers",
        "--add-config",
        "share.auto.offset.reset=earliest");
    assertThat(nextJobs()).containsExactly("done");
    ToolRun.at(servers, "waiting\n", "produce", "--topic", "jobs");

    topics("--delete", "--topic", "jobs");
    topics("--undelete", "--topic", "jobs");

    assertThat(nextJobs()).containsExactly("waiting");
  }

  private static List<String> nextJobs() {
    List<String> jobs = new ArrayList<>();
    try (KafkaShareConsumer<String, String> worker =
        new KafkaShareConsumer<>(
            Map.of("bootstrap.servers", servers, "group.id", "workers"),
            new StringDeserializer(),
            new StringDeserializer())) {
      worker.subscribe(List.of("jobs"));
      while (jobs.isEmpty()) {
        worker.poll(Duration.ofMillis(100)).forEach(record -> jobs.add(record.value()));
      }
      worker.commitSync();
    }
    return jobs;
  }

  @Test
  void aPurgedTopicIsGone() {
    topics("--create", "--topic", "later");
    topics("--create", "--topic", "now");
    topics("--delete", "--topic", "later");

    assertThat(topics("--delete", "--purge", "--topic", "now").out())
        .isEqualTo("Deleted and purged topic now.\n");
    assertThat(topics("--purge", "--topic", "later").out()).startsWith("Purged topic later");

    assertThat(topics("--list", "--deleted", "--topic", "now|later", "-o", "json").out())
        .isEqualToIgnoringWhitespace("[]");
    assertThat(topics("--undelete", "--topic", "now").err())
        .contains("no deleted topic matches 'now'");
  }

  @Test
  void hintsFitWhatWasDeleted() {
    Stream.of("b.old", "b.one", "b.two").forEach(name -> topics("--create", "--topic", name));
    topics("--delete", "--topic", "b.old");

    assertThat(topics("--undelete", "--topic", "b.one").err())
        .contains("exists, and is not deleted");
    assertThat(topics("--delete", "--purge", "--topic", "b.old").err()).contains("it was deleted");
    assertThat(topics("--delete", "--topic", "b[.].*").err()).contains("--topic 'b[.]one|b[.]two'");

    topics("--create", "--topic", "b.old");
    assertThat(topics("--delete", "--purge", "--topic", "b.old").err())
        .contains("Earlier deleted topics of this name remain");
  }

  @Test
  void aProtectedTopicStays() {
    topics("--create", "--topic", "ledger", "--config", "ritsem.deletion.protection.enable=true");

    ToolRun refused = topics("--delete", "--topic", "ledger");

    assertThat(refused.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(refused.err()).contains("first set ritsem.deletion.protection.enable=false");
  }

  @Test
  void aPatternOnATerminalAsksFirst() {
    topics("--create", "--topic", "team-a.x");
    topics("--create", "--topic", "team-a.y");
    String[] delete = {"topics", "--bootstrap-server", servers, "--delete", "--topic", "team-a.*"};

    ToolRun declined = ToolRun.typed("\n", delete);
    assertThat(declined.err())
        .contains("team-a.x", "team-a.y", "Delete 2 topics? [y/N]", "Nothing was changed");
    assertThat(declined.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(ToolRun.typed("y\n", delete).out()).hasLineCount(2);

    assertThat(topics("--undelete", "--topic", "team-a.*").out())
        .isEqualTo("Undeleted topic team-a.x.\nUndeleted topic team-a.y.\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"--empty --purge", "--delete --deleted", "--delete --topic-id x", "--if-exists"})
  void optionsThatDoNotFitAreRefused(String options) {
    assertThat(topics((options + " --topic t").split(" ")).exitCode()).isEqualTo(ExitCode.USAGE);
  }

  private static ToolRun topics(String... options) {
    return ToolRun.at(servers, "", "topics", options);
  }

  private static KafkaProducer<String, String> producer(String transactionalId) {
    KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", servers, "transactional.id", transactionalId),
            new StringSerializer(),
            new StringSerializer());
    producer.initTransactions();
    return producer;
  }

  private static KafkaProducer<String, String> beginWith(String value) throws Exception {
    KafkaProducer<String, String> producer = producer(value);
    producer.beginTransaction();
    producer.send(new ProducerRecord<>("payments", value)).get();
    return producer;
  }

  /** The committed records of partition 0. */
  private static List<String> read(String topic) {
    List<TopicPartition> partition = List.of(new TopicPartition(topic, 0));
    List<String> values = new ArrayList<>();
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(
            Map.of(
                "bootstrap.servers",
                servers,
                "isolation.level",
                "read_committed",
                "fetch.max.wait.ms",
                "50"),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.assign(partition);
      consumer.seekToBeginning(partition);
      long end = Objects.requireNonNull(consumer.endOffsets(partition).get(partition.getFirst()));
      while (consumer.position(partition.getFirst()) < end) {
        consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
      }
    }
    return values;
  }
}
