package dev.ritsem.broker.security;

import static dev.ritsem.testing.Patience.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.server.RawClient;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.testkit.FreePorts;
import dev.ritsem.testkit.StartedNode;
import dev.ritsem.tool.cli.ToolRun;
import dev.ritsem.tool.cli.command.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The schema registry of three nodes with TLS, logins and ACLs. Alice may write to the topic {@code
 * rides}; the operator uses a listener without a login.
 */
@Tag("pre-merge")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SecuredRegistryTest {
  private static final long LIMIT_S = 120;
  private static final int NODES = 3;
  private static final String TOPIC = "_schemas";

  private Path directory;
  private List<StartedNode> nodes = List.of();
  private TestCertificate certificate;

  @BeforeAll
  void start(@TempDir Path parent) throws Exception {
    directory = parent;
    certificate = TestCertificate.make(directory, "CN=broker", "ip:127.0.0.1");
    List<Integer> ports = List.of(FreePorts.next(), FreePorts.next(), FreePorts.next());
    List<Settings> settings = new ArrayList<>();
    for (int id = 1; id <= NODES; id++) {
      settings.add(settings(id, ports));
    }
    nodes = StartedNode.together(settings);
    try (Admin admin = admin()) {
      admin
          .createAcls(
              List.of(
                  new AclBinding(
                      new ResourcePattern(ResourceType.TOPIC, "rides", PatternType.LITERAL),
                      new AccessControlEntry(
                          "User:alice", "*", AclOperation.WRITE, AclPermissionType.ALLOW))))
          .all()
          .get(LIMIT_S, TimeUnit.SECONDS);
    }
  }

  @AfterAll
  void stop() {
    StartedNode.closeAll(nodes);
  }

  /** A broker asks for the schemas with its own permissions: the user has none on the subjects. */
  @Test
  void eachBrokerValidatesTheRecordsOfUsers() throws Exception {
    byte id = (byte) register("rides-com.acme.Ride", "\"int\"");
    try (Admin admin = admin();
        KafkaProducer<byte[], byte[]> alice = producer(alice())) {
      admin
          .createTopics(
              List.of(
                  new NewTopic("rides", Map.of(0, List.of(1), 1, List.of(2), 2, List.of(3)))
                      .configs(
                          Map.of(
                              "ritsem.value.schema.validation",
                              "full",
                              "confluent.value.subject.name.strategy",
                              "io.confluent.kafka.serializers.subject.TopicRecordNameStrategy"))))
          .all()
          .get(LIMIT_S, TimeUnit.SECONDS);
      // As in Kafka, a broker that does not know the topic yet would refuse to create it for Alice.
      for (StartedNode node : nodes) {
        await("each broker knows the topic", () -> knows(node, "rides"));
      }
      for (int partition = 0; partition < NODES; partition++) {
        int target = partition;
        send(alice, new ProducerRecord<>("rides", target, null, new byte[] {0, 0, 0, 0, id, 10}));
        assertThatThrownBy(
                () -> send(alice, new ProducerRecord<>("rides", target, null, new byte[6])))
            .hasCauseInstanceOf(InvalidRecordException.class);
      }
    }
  }

  @Test
  void recordsOfClientsDoNotStopTheRegistry() throws Exception {
    register("trips-value", "\"long\"");
    try (KafkaProducer<byte[], byte[]> alice = producer(alice())) {
      assertThatThrownBy(() -> send(alice, new ProducerRecord<>(TOPIC, new byte[1], new byte[1])))
          .hasCauseInstanceOf(TopicAuthorizationException.class);
    }
    try (Admin admin = admin();
        KafkaProducer<byte[], byte[]> operator =
            producer(
                Map.of(
                    "compression.type",
                    "gzip",
                    "max.request.size",
                    100_000_000,
                    "buffer.memory",
                    200_000_000L))) {
      ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, TOPIC);
      admin
          .incrementalAlterConfigs(
              Map.of(
                  topic,
                  Stream.of(
                          new ConfigEntry("cleanup.policy", "delete"),
                          new ConfigEntry("retention.ms", "-1"),
                          new ConfigEntry("retention.bytes", "-1"))
                      .map(entry -> new AlterConfigOp(entry, AlterConfigOp.OpType.SET))
                      .toList()))
          .all()
          .get(LIMIT_S, TimeUnit.SECONDS);
      String key = "{\"keytype\":\"SCHEMA\",\"subject\":\"a\",\"version\":1,\"magic\":1}";
      String bomb = "{\"id\":1,\"schema\":\"\",\"more\":[" + "{},".repeat(5_000_000) + "{}]}";
      send(operator, new ProducerRecord<>(TOPIC, key.getBytes(UTF_8), bomb.getBytes(UTF_8)));
      send(operator, new ProducerRecord<>(TOPIC, new byte[] {1, 2, 3}, new byte[] {4}));
      send(operator, new ProducerRecord<>(TOPIC, null, new byte[] {4}));
    }

    register("trips-key", "\"string\"");
    assertThat(schemas("list").out()).contains("trips-key", "trips-value").doesNotContain(" a ");
  }

  private static boolean knows(StartedNode node, String topic) throws IOException {
    try (RawClient client = new RawClient(node.port("OPEN"))) {
      MetadataResponseData metadata =
          (MetadataResponseData)
              client.ask(ApiKeys.METADATA, 12, new MetadataRequestData().setTopics(null));
      return metadata.topics().find(topic) != null;
    }
  }

  private int register(String subject, String schema) throws IOException {
    Path file = Files.writeString(directory.resolve(subject), schema);
    ToolRun run = schemas("register", subject, file.toString(), "--output", "json");
    assertThat(run.exitCode()).as(run.err()).isEqualTo(ExitCode.OK);
    return Integer.parseInt(run.out().replaceAll("(?s).*\"id\" : (\\d+).*", "$1"));
  }

  private ToolRun schemas(String command, String... arguments) {
    List<String> all =
        new ArrayList<>(List.of("schemas", command, "--bootstrap-server", servers("OPEN")));
    all.addAll(List.of(arguments));
    return ToolRun.of(all.toArray(String[]::new));
  }

  private static void send(
      KafkaProducer<byte[], byte[]> producer, ProducerRecord<byte[], byte[]> record)
      throws Exception {
    producer.send(record).get(LIMIT_S, TimeUnit.SECONDS);
  }

  private String servers(String listener) {
    return nodes.stream()
        .map(node -> "127.0.0.1:" + node.port(listener))
        .collect(Collectors.joining(","));
  }

  private Admin admin() {
    return Admin.create(Map.of("bootstrap.servers", servers("OPEN")));
  }

  private KafkaProducer<byte[], byte[]> producer(Map<String, Object> settings) {
    Map<String, Object> all = new HashMap<>(Map.of("bootstrap.servers", servers("OPEN")));
    all.putAll(settings);
    return new KafkaProducer<>(all, new ByteArraySerializer(), new ByteArraySerializer());
  }

  private Map<String, Object> alice() throws Exception {
    return Map.of(
        "bootstrap.servers",
        servers("BROKERS"),
        "security.protocol",
        "SASL_SSL",
        "ssl.truststore.type",
        "PEM",
        "ssl.truststore.certificates",
        certificate.certificateText(),
        "sasl.mechanism",
        "PLAIN",
        "sasl.jaas.config",
        "org.apache.kafka.common.security.plain.PlainLoginModule required"
            + " username=\"alice\" password=\"hers\";");
  }

  private Settings settings(int id, List<Integer> ports) throws Exception {
    Map<String, String> settings = new HashMap<>();
    settings.put("node.id", "" + id);
    settings.put("log.dirs", directory.resolve("data-" + id).toString());
    settings.put("listeners", "OPEN://127.0.0.1:0,BROKERS://127.0.0.1:0");
    settings.put("listener.security.protocol.map", "OPEN:PLAINTEXT,BROKERS:SASL_SSL");
    settings.put("inter.broker.listener.name", "BROKERS");
    settings.put(
        "controller.quorum.voters",
        "1@127.0.0.1:%d,2@127.0.0.1:%d,3@127.0.0.1:%d".formatted(ports.toArray()));
    settings.put("ritsem.cluster.address", "127.0.0.1:" + ports.get(id - 1));
    settings.put("ritsem.cluster.profile", "fast");
    settings.put("ssl.keystore.type", "PEM");
    settings.put("ssl.keystore.location", certificate.pemFile().toString());
    settings.put("ssl.truststore.type", "PEM");
    settings.put("ssl.truststore.certificates", certificate.certificateText());
    settings.put("sasl.enabled.mechanisms", "PLAIN");
    settings.put("sasl.mechanism.inter.broker.protocol", "PLAIN");
    settings.put(
        "listener.name.brokers.plain.sasl.jaas.config",
        "org.apache.kafka.common.security.plain.PlainLoginModule required"
            + " username=\"node\" password=\"its secret\" user_node=\"its secret\""
            + " user_alice=\"hers\";");
    settings.put(
        "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    settings.put("super.users", "User:node;User:ANONYMOUS");
    return NodeSettings.of(settings);
  }
}
