package dev.ritsem.tool.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.ritsem.testing.Patience;
import dev.ritsem.testkit.BootstrapServers;
import dev.ritsem.testkit.RitsemTest;
import dev.ritsem.tool.cli.command.ExitCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** export, plan and apply against three nodes that check permissions. */
@Tag("pre-merge")
@RitsemTest(
    nodes = 3,
    settings = {
      "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users=User:ANONYMOUS",
      "offsets.topic.num.partitions=1"
    })
@Timeout(180)
class PlanToolsTest {
  @TempDir Path directory;

  private static String servers = "";
  private static Admin admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:1"));

  @BeforeAll
  static void nodesStarted(@BootstrapServers String started) {
    servers = started;
    admin.close();
    admin = Admin.create(Map.of("bootstrap.servers", servers));
  }

  @AfterAll
  static void closeAdmin() {
    admin.close();
  }

  private static String topic(String name, String spec) {
    return "{ apiVersion: kafka.strimzi.io/v1, kind: KafkaTopic, metadata: { name: %s }, spec: { %s } }%n---%n"
        .formatted(name, spec);
  }

  private Path file(String text) {
    try {
      return Files.writeString(directory.resolve("cluster.yaml"), text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private ToolRun run(String input, String command, String... options) {
    return ToolRun.at(
        servers,
        input,
        command,
        Stream.concat(
                Stream.of("-f", directory.resolve("cluster.yaml").toString()), Stream.of(options))
            .toArray(String[]::new));
  }

  private void apply(String files, String... options) {
    file(files);
    ToolRun run = run("", "apply", ToolRun.with(options, "--yes"));
    assertThat(run.exitCode()).as(run.out() + run.err()).isEqualTo(ExitCode.OK);
  }

  @Test
  void theClusterBecomesWhatTheFilesSay() throws Exception {
    file(
        topic(
                "rides-2",
                "topicName: Rides_2, partitions: 6, replicas: 3, config: { retention.ms: 5000 }")
            + """
            apiVersion: kafka.strimzi.io/v1
            kind: KafkaUser
            metadata: { name: billing }
            spec:
              authentication: { type: scram-sha-512 }
              quotas: { producerByteRate: 5000000 }
              authorization:
                type: simple
                acls:
                  - { resource: { type: topic, name: Rides, patternType: prefix }, operations: [Read] }
            """);
    ToolRun plan = run("", "plan");
    assertThat(plan.exitCode()).as(plan.err()).isEqualTo(ExitCode.CHANGES);
    assertThat(plan.out())
        .contains("create topic Rides_2", "partitions: 6", "'ritsem apply' would make 4 changes");

    ToolRun without = run("y\n", "apply");
    assertThat(without.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(without.out()).contains("cluster.yaml:3: cannot add a password", "--passwords DIR");
    Path passwords = directory.resolve("passwords");
    String[] generated = {"--passwords", passwords.toString()};
    assertThat(run("no\n", "apply", generated).out()).endsWith("Nothing was changed.\n");
    assertThat(run("", "apply", generated).exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(admin.listTopics().names().get()).doesNotContain("Rides_2");
    assertThat(passwords).doesNotExist();
    ToolRun applied = run("y\n", "apply", generated);

    assertThat(applied.exitCode()).as(applied.out() + applied.err()).isEqualTo(ExitCode.OK);
    assertThat(applied.out()).endsWith("Applied 4 changes. The cluster matches the files.\n");
    Path password = passwords.resolve("billing.password");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(password)))
        .isEqualTo("rw-------");
    assertThat(applied.out() + applied.err()).doesNotContain(Files.readString(password));
    TopicDescription topic = describe("Rides_2");
    assertThat(topic.partitions()).hasSize(6).allMatch(one -> one.replicas().size() == 3);
    assertThat(setting("Rides_2", "retention.ms")).isEqualTo("5000");
    assertThat(admin.describeUserScramCredentials().users().get()).containsExactly("billing");
    assertThat(admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get())
        .isEqualTo(
            Map.of(
                new ClientQuotaEntity(Map.of("user", "billing")),
                Map.of("producer_byte_rate", 5_000_000.0)));
    assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get())
        .extracting(Object::toString)
        .singleElement()
        .asString()
        .contains("Rides", "PREFIXED", "User:billing", "READ", "ALLOW");
    assertThat(run("", "plan").exitCode()).isEqualTo(ExitCode.OK);
  }

  private static TopicDescription describe(String topic) throws Exception {
    return Objects.requireNonNull(
        admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic));
  }

  private static String setting(String topic, String name) throws Exception {
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    return Objects.requireNonNull(
            admin.describeConfigs(List.of(resource)).all().get().get(resource))
        .get(name)
        .value();
  }

  @Test
  void replicasAndPartitionsAreAdded() throws Exception {
    apply(topic("grown", "partitions: 3, replicas: 1"));
    apply(topic("grown", "partitions: 5, replicas: 2"));
    assertThat(describe("grown").partitions())
        .hasSize(5)
        .allMatch(one -> one.replicas().size() == 2);

    file(topic("grown", "replicas: 1"));
    ToolRun refused = run("", "apply", "--yes");
    assertThat(refused.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(refused.out()).contains("Skipped without --delete replicas", "2 -> 1");
    apply(topic("grown", "replicas: 1"), "--delete", "replicas");
    Patience.await(
        "the remaining replicas are verified, and the others removed",
        () -> describe("grown").partitions().stream().allMatch(one -> one.replicas().size() == 1));
  }

  @Test
  void anExportHasNoDifference() {
    apply(topic("exported", "partitions: 2, replicas: 2, config: { cleanup.policy: compact }"));
    Path files = directory.resolve("export");

    ToolRun export = ToolRun.at(servers, "", "export", "--to", files.toString());
    ToolRun text = ToolRun.at(servers, "", "export");

    assertThat(export.exitCode()).as(export.err()).isEqualTo(ExitCode.OK);
    assertThat(files.resolve("topics/exported.yaml"))
        .hasContent(
            """
            apiVersion: kafka.strimzi.io/v1
            kind: KafkaTopic
            metadata:
              name: exported
            spec:
              partitions: 2
              replicas: 2
              config:
                cleanup.policy: compact
            """);
    assertThat(ToolRun.at(servers, "", "plan", "-f", files.toString()).exitCode())
        .isEqualTo(ExitCode.OK);
    assertThat(ToolRun.at(servers, text.out(), "plan", "-f", "-").out())
        .endsWith("The cluster matches the files.\n");
    assertThat(ToolRun.at(servers, "", "export", "--to", files.toString()).err())
        .contains("is not empty");
  }

  /** The cluster itself checks values; the message has the line. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "config: { retention.ms: week } | cluster.yaml:1: cannot create topic wrong: Invalid value week for configuration retention.ms",
        "config: { retention.msec: 1 }  | Unknown topic config name: retention.msec",
        "replicas: 4                    | cannot create topic wrong"
      })
  void whatTheClusterRefusesIsFoundBeforeAnyChange(String spec, String problem) throws Exception {
    file(topic("right", "partitions: 1") + topic("wrong", spec));

    ToolRun plan = run("", "plan");
    ToolRun apply = run("", "apply", "--yes");

    assertThat(plan.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(plan.out()).contains(problem.replace(":1:", ":3:"));
    assertThat(apply.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(apply.out()).endsWith("Nothing was changed. Correct the files first.\n");
    assertThat(admin.listTopics().names().get()).doesNotContain("right");
  }

  @Test
  void filesWithUsersAloneNeedNoTopics() {
    apply(
        """
        apiVersion: kafka.strimzi.io/v1
        kind: KafkaUser
        metadata: { name: CN=reader }
        spec: { quotas: { requestPercentage: 50 } }
        """);
    apply(
        """
        apiVersion: kafka.strimzi.io/v1
        kind: KafkaUser
        metadata: { name: CN=reader }
        spec: { quotas: {} }
        """,
        "--delete",
        "quotas");
  }

  @Test
  void schemasAreRegisteredIfTheyFit() throws Exception {
    String document =
        """
        apiVersion: schemaregistry.jikkou.io/v1beta2
        kind: SchemaRegistrySubject
        metadata: { name: ride }
        spec:
          compatibilityLevel: FULL
          schemaType: AVRO
          schema: '{"type": "record", "name": "Ride", "fields": [ {"name": "km", "type": "int"} ]}'
        ---
        apiVersion: schemaregistry.jikkou.io/v1beta2
        kind: SchemaRegistrySubject
        metadata: { name: all-rides }
        spec:
          schemaType: AVRO
          schema: '{"type": "array", "items": "Ride"}'
          references: [ { name: Ride, subject: ride, version: 1 } ]
        """;
    apply(document);
    assertThat(run("", "plan").exitCode()).isEqualTo(ExitCode.OK);
    ToolRun export = ToolRun.at(servers, "", "export");
    assertThat(export.out()).contains("kind: SchemaRegistrySubject", "name: all-rides");
    assertThat(ToolRun.at(servers, export.out(), "plan", "-f", "-").exitCode())
        .isEqualTo(ExitCode.OK);

    file(document.replace("\"int\"", "\"string\""));
    ToolRun refused = run("", "plan");

    assertThat(refused.exitCode()).as(refused.out() + refused.err()).isEqualTo(ExitCode.FAILED);
    assertThat(refused.out())
        .contains("cluster.yaml:1: cannot register the schema of subject ride: ", "km");

    String changed =
        document.substring(0, document.indexOf("---")).replace("\"int\"", "\"string\"");
    apply(changed.replace("FULL", "NONE"));
    file(changed.replace("\"string\"", "\"boolean\""));
    assertThat(run("", "plan").exitCode())
        .as("the level of the file counts")
        .isEqualTo(ExitCode.FAILED);
  }

  /** Each of two new names is allowed, but not both. */
  @Test
  void afterAFailureTheOthersAreMadeAndTheNextRunContinues() throws Exception {
    String files = topic("half.done", "partitions: 1") + topic("other", "partitions: 1");
    file(files + topic("half", "topicName: half_done, partitions: 1"));

    ToolRun run = run("", "apply", "--yes");

    assertThat(run.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(run.out())
        .contains("Failed: cannot create topic half_done: ", "Fix the cause and run the");
    assertThat(admin.listTopics().names().get()).contains("half.done", "other");
    apply(files);
  }

  @Test
  void aDeletedTopicIsNamedWithWhatIsLost() throws Exception {
    apply(topic("owned", "partitions: 1"), "--owner", "team");
    admin.createTopics(List.of(new NewTopic("foreign", 1, (short) 1))).all().get();
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", servers), new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>("owned", 0, 1_000L, "k", "v")).get();
    }
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(
            Map.of("bootstrap.servers", servers, "group.id", "readers"),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.commitSync(
          Map.of(new TopicPartition("owned", 0), new OffsetAndMetadata(1)), Duration.ofSeconds(60));
    }
    String files = topic("left", "partitions: 1");
    apply(files);
    apply(files, "--owner", "team");
    apply(files, "--owner", "other", "--delete", "topics");
    assertThat(run("", "plan", "--owner", "team").out())
        .contains("Not in the files, but kept (remove with --delete topics):\n  owned\n");

    ToolRun run = run("", "apply", "--yes", "--owner", "team", "--delete", "topics");

    assertThat(run.exitCode()).as(run.out() + run.err()).isEqualTo(ExitCode.OK);
    assertThat(run.out())
        .contains("delete topic owned")
        .containsPattern(
            "up to 1 records and \\d+ bytes will be lost, last written at 1970-01-01T00:00:01Z; groups with offsets: readers");
    assertThat(admin.listTopics().names().get()).contains("foreign").doesNotContain("owned");
  }

  @ParameterizedTest
  @CsvSource({
    "plan --delete topics, --owner",
    "apply --delete everything, everything",
    "apply --output json, --yes",
    "plan --owner=, must not be empty"
  })
  void anUnclearCommandLineChangesNothing(String line, String message) {
    file(topic("unclear", "partitions: 1"));
    String[] words = line.split(" ", -1);

    ToolRun run = run("", words[0], Stream.of(words).skip(1).toArray(String[]::new));

    assertThat(run.exitCode()).as(run.out()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).contains(message);
  }

  @Test
  void aPlanCanBeReadByPrograms() throws Exception {
    file(topic("machine", "partitions: 2"));

    ToolRun run = run("", "plan", "--output", "json");

    assertThat(new ObjectMapper().readTree(run.out()).at("/changes/0"))
        .hasToString(
            "{\"step\":\"CREATE_TOPIC\",\"name\":\"machine\",\"file\":\"%s\",\"line\":1,\"differences\":[{\"name\":\"partitions\",\"from\":null,\"to\":\"2\"}],\"warning\":null,\"needs\":[]}"
                .formatted(directory.resolve("cluster.yaml")));
  }
}
