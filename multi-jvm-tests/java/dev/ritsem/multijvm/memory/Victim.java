package dev.ritsem.multijvm.memory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.multijvm.Clients;
import dev.ritsem.multijvm.Deadline;
import dev.ritsem.multijvm.ExternalProgram;
import dev.ritsem.multijvm.NodeOptions;
import dev.ritsem.multijvm.Reachable;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.multijvm.RealNodes;
import dev.ritsem.testkit.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** A node with a heap of 256 MB and default limits, and with an attacker and an honest user. */
final class Victim {
  private static final String HONEST = "honest";
  private static final String ADMIN = "admin";
  private static final String LOGIN =
      "org.apache.kafka.common.security.plain.PlainLoginModule required";
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final InetSocketAddress users = loopback();
  private final InetSocketAddress http = loopback();
  private final RealNode node;
  private final Uuid topicId;

  private record Secured(String bootstrap, Map<String, Object> login) implements Reachable {}

  Victim(RealNodes nodes, Path directory, NodeOptions options) throws IOException {
    this.node =
        nodes.start(
            directory,
            options
                .with("listeners", "USERS://127.0.0.1:" + users.getPort())
                .with("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,USERS:SASL_PLAINTEXT")
                .with("listener.name.users.sasl.enabled.mechanisms", "PLAIN")
                .with(
                    "listener.name.users.plain.sasl.jaas.config",
                    LOGIN
                        + " user_%2$s=%1$s user_%3$s=%1$s user_%4$s=%1$s;"
                            .formatted(Attacker.PASSWORD, Attacker.USER, HONEST, ADMIN))
                .with(
                    "authorizer.class.name",
                    "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
                // Only this class uses the PLAINTEXT listener.
                .with("super.users", "User:ANONYMOUS;User:" + ADMIN)
                .with("delegation.token.secret.key", Attacker.PASSWORD)
                .with("log.cleaner.backoff.ms", "500")
                .with("group.initial.rebalance.delay.ms", "0")
                .with("ritsem.http.address", "127.0.0.1:" + http.getPort()));
    Clients.createTopic(node, Attacker.TOPIC, Attacker.PARTITIONS, Map.of());
    Clients.createTopic(node, KafkaFloods.DELAY_TOPIC, Attacker.PARTITIONS, Map.of());
    Clients.createTopic(
        node,
        KafkaFloods.DELAY_TARGET,
        Attacker.PARTITIONS,
        Map.of("ritsem.delayed.delivery.enable", "true"));
    LogFloods.TOPICS.forEach((topic, configs) ->
        Clients.createTopic(
            node, topic, topic.equals(LogFloods.ROLLING) ? Attacker.PARTITIONS : 1, configs));
    Clients.createTopic(node, HONEST, 1, Map.of());
    allowUsers();
    try (Admin admin = Clients.admin(node)) {
      var described = admin.describeTopics(List.of(Attacker.TOPIC)).allTopicNames();
      this.topicId = Clients.at(Attacker.TOPIC, Clients.answer(described)).topicId();
    }
    serveHonestUser();
  }

  private static InetSocketAddress loopback() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next());
  }

  private void allowUsers() {
    try (Admin admin = Clients.admin(node)) {
      Clients.answer(
          admin
              .createAcls(
                  Stream.concat(owning(Attacker.USER, Attacker.PREFIX), owning(HONEST, HONEST))
                      .toList())
              .all());
      Clients.answer(
          admin
              .incrementalAlterConfigs(
                  Map.of(
                      new ConfigResource(ConfigResource.Type.CLIENT_METRICS, "all"),
                      List.of(
                          new AlterConfigOp(
                              new ConfigEntry("metrics", "*"), AlterConfigOp.OpType.SET))))
              .all());
    }
  }

  private static Stream<AclBinding> owning(String user, String prefix) {
    return Stream.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID)
        .map(type ->
            new AclBinding(
                new ResourcePattern(type, prefix, PatternType.PREFIXED),
                new AccessControlEntry(
                    "User:" + user, "*", AclOperation.ALL, AclPermissionType.ALLOW)));
  }

  /** Gives the attacker a permission that every client has without an authorizer. */
  void grantOnCluster(AclOperation operation) {
    AclBinding acl =
        new AclBinding(
            new ResourcePattern(ResourceType.CLUSTER, Resource.CLUSTER_NAME, PatternType.LITERAL),
            new AccessControlEntry(
                "User:" + Attacker.USER, "*", operation, AclPermissionType.ALLOW));
    try (Admin admin = Clients.admin(node)) {
      Clients.answer(admin.createAcls(List.of(acl)).all());
    }
  }

  RealNode node() {
    return node;
  }

  InetSocketAddress users() {
    return users;
  }

  InetSocketAddress http() {
    return http;
  }

  Uuid topicId() {
    return topicId;
  }

  /** With a new producer and a new group, both of which need memory. */
  void serveHonestUser() {
    Reachable honest =
        new Secured(
            "127.0.0.1:" + users.getPort(),
            Map.of(
                "security.protocol", "SASL_PLAINTEXT",
                "sasl.mechanism", "PLAIN",
                "sasl.jaas.config",
                    LOGIN + " username=%s password=%s;".formatted(HONEST, Attacker.PASSWORD)));
    try (KafkaProducer<byte[], byte[]> producer = Clients.producer(honest, Map.of());
        KafkaConsumer<byte[], byte[]> consumer =
            Clients.consumer(
                honest, Map.of("group.id", HONEST + Uuid.randomUuid(), "fetch.max.wait.ms", 20))) {
      Clients.answer(producer.send(new ProducerRecord<>(HONEST, new byte[1])));
      consumer.subscribe(List.of(HONEST));
      Deadline.in(LIMIT)
          .await(
              "the honest user gets a record",
              () -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
      consumer.commitSync(LIMIT);
    }
  }

  /** The heap in use after a full collection. */
  long retainedBytes() {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    String histogram =
        ExternalProgram.command("", jcmd, Long.toString(node.pid()), "GC.class_histogram")
            .mustSucceed()
            .out();
    return sum("Total +\\d+ +(\\d+)", histogram);
  }

  /** What the budget takes to be in use. */
  long chargedBytes() throws IOException {
    return sum("memorybudget_usedbytes\\S* (\\S+)", get("/metrics"));
  }

  /** Whether the budget has refused or shed something. */
  boolean hasReachedALimit() throws IOException {
    return sum("memorybudget_(?:refusals|evictions)_total\\S* (\\S+)", get("/metrics")) > 0;
  }

  private static long sum(String pattern, String text) {
    List<MatchResult> found =
        Pattern.compile("(?m)^[^#\\n]*?" + pattern + "$").matcher(text).results().toList();
    assertThat(found).as(pattern).isNotEmpty();
    return found.stream().mapToLong(one -> (long) Double.parseDouble(one.group(1))).sum();
  }

  /** As the administrator. */
  String get(String path) throws IOException {
    URLConnection request =
        URI.create("http://localhost:" + http.getPort() + path).toURL().openConnection();
    request.setReadTimeout((int) LIMIT.toMillis());
    request.setRequestProperty(
        "Authorization",
        "Basic "
            + Base64.getEncoder()
                .encodeToString((ADMIN + ":" + Attacker.PASSWORD).getBytes(UTF_8)));
    try (InputStream body = request.getInputStream()) {
      return new String(body.readAllBytes(), UTF_8);
    }
  }
}
