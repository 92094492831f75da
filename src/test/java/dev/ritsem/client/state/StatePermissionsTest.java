package dev.ritsem.client.state;

import static dev.ritsem.client.state.StateTestApplication.SUMS;
import static dev.ritsem.client.state.StateTestApplication.TIMEOUT;
import static dev.ritsem.client.state.StateTestApplication.assertFails;
import static dev.ritsem.client.state.StateTestApplication.awaitTasks;
import static dev.ritsem.client.state.StateTestApplication.get;
import static dev.ritsem.client.state.TaskStatus.Phase.RUNNING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import akka.actor.ActorSystem;
import akka.testkit.javadsl.TestKit;
import dev.ritsem.testkit.StartedNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The guide's table of permissions: all of them, and each one missing. */
@Tag("nightly")
class StatePermissionsTest {
  private static final AtomicInteger IDS = new AtomicInteger();
  private static final String READ_QUERIES = "READ TOPIC -state-queries";
  private static final String WRITE_QUERIES = "WRITE TOPIC -state-queries";
  private static final String PURGE = "DELETE TOPIC -keys-repartition";

  private static ActorSystem system;
  private static StartedNode node;
  private static Admin admin;

  private final String id = "shop" + IDS.incrementAndGet();

  @BeforeAll
  static void startNode(@TempDir Path directory) {
    system = ActorSystem.create();
    node =
        StartedNode.withLogin(
            Map.of("shop", "secret"),
            "log.dirs=" + directory,
            "offsets.topic.num.partitions=1",
            "transaction.state.log.num.partitions=1",
            "group.streams.initial.rebalance.delay.ms=0",
            "group.streams.assignment.interval.ms=0");
    admin = Admin.create(Map.of("bootstrap.servers", node.bootstrapServers()));
  }

  @AfterAll
  static void stopNode() {
    TestKit.shutdownActorSystem(system);
    admin.close();
    node.close();
  }

  /**
   * The operation, the resource type, and what follows the application id in the resource's name.
   */
  static Stream<String> essential() {
    return Stream.of(
        "READ GROUP ",
        "WRITE TRANSACTIONAL_ID -task-",
        "READ TOPIC -in",
        "READ TOPIC -table",
        "WRITE TOPIC -out",
        "CREATE TOPIC -state-changelog",
        "READ TOPIC -state-changelog",
        "WRITE TOPIC -state-changelog",
        "CREATE TOPIC -state-queries",
        "CREATE TOPIC -keys-repartition",
        "READ TOPIC -keys-repartition",
        "WRITE TOPIC -keys-repartition");
  }

  @ParameterizedTest
  @ValueSource(strings = {"nothing", PURGE})
  void recordsAndRemoteQueriesWorkWithout(String missing) throws Exception {
    prepare(missing);
    List<StatefulApplication> instances = startTwo();

    for (StatefulApplication instance : instances) {
      await()
          .atMost(TIMEOUT)
          .untilAsserted(() -> assertThat(get(instance.state().get(SUMS, "a"))).contains(1L));
    }
    instances.forEach(instance -> get(instance.shutdown()));
  }

  @ParameterizedTest
  @ValueSource(strings = {READ_QUERIES, WRITE_QUERIES})
  void onlyRemoteQueriesFailWithout(String missing) throws Exception {
    prepare(missing);
    List<StatefulApplication> instances = startTwo();

    assertThat(instances)
        .satisfiesOnlyOnce(instance ->
            assertThatThrownBy(() -> get(instance.state().get(SUMS, "a")))
                .rootCause()
                .hasMessageContaining("uthoriz"));
    instances.forEach(instance -> get(instance.shutdown()));
  }

  @ParameterizedTest
  @MethodSource("essential")
  void theFailureNamesTheResourceWithout(String missing) throws Exception {
    prepare(missing);

    assertFails(
        start(missing.startsWith("CREATE") ? 3_000 : 30_000),
        "uthoriz",
        acl(missing).pattern().name());
  }

  private void prepare(String missing) throws Exception {
    admin
        .createAcls(
            Stream.concat(essential(), Stream.of(READ_QUERIES, WRITE_QUERIES, PURGE))
                .filter(permission -> !permission.equals(missing))
                .map(this::acl)
                .toList())
        .all()
        .get();
    admin
        .createTopics(
            Stream.of("-in", "-table", "-out")
                .map(name -> new NewTopic(id + name, 2, (short) 1))
                .toList())
        .all()
        .get();
    try (var producer =
        new KafkaProducer<>(
            Map.<String, Object>of("bootstrap.servers", node.bootstrapServers()),
            new StringSerializer(),
            new StringSerializer())) {
      producer.send(new ProducerRecord<>(id + "-in", "a", "1")).get();
    }
  }

  private AclBinding acl(String permission) {
    String[] parts = permission.split(" ", -1);
    return new AclBinding(
        new ResourcePattern(
            ResourceType.valueOf(parts[1]),
            id + parts[2],
            parts[2].endsWith("-") ? PatternType.PREFIXED : PatternType.LITERAL),
        new AccessControlEntry(
            "User:shop", "*", AclOperation.valueOf(parts[0]), AclPermissionType.ALLOW));
  }

  private List<StatefulApplication> startTwo() {
    List<StatefulApplication> instances = List.of(start(30_000), start(30_000));
    instances.forEach(instance -> awaitTasks(instance, RUNNING));
    return instances;
  }

  private StatefulApplication start(long maxBlockMs) {
    Topic<String, Long> in = Topic.json(id + "-in", Long.class);
    return StatefulApplication.start(
        StateSettings.create(
            id,
            Map.of(
                "bootstrap.servers",
                "localhost:" + node.port("CLIENTS"),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"shop\" password=\"secret\";",
                "heartbeat.interval.ms",
                "100",
                "query.timeout.ms",
                "3000",
                "max.block.ms",
                Long.toString(maxBlockMs))),
        app ->
            app.add(
                app.source(in)
                    .via(
                        app.joinGlobalTable(
                            Topic.json(id + "-table", Long.class),
                            (key, value) -> key,
                            (value, row) -> value))
                    .via(app.repartition("keys", in.keys(), in.values()))
                    .via(app.aggregate(SUMS, () -> 0L, Long::sum))
                    .to(app.sink(Topic.json(id + "-out", Long.class)))),
        system);
  }
}
