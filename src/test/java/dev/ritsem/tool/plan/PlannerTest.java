package dev.ritsem.tool.plan;

import static dev.ritsem.tool.plan.ClusterFilesTest.read;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.log.config.KeyIndexRules;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules of plans, and the accidents that users of other tools have reported. */
class PlannerTest {
  private static final Set<Deletion> ALL = EnumSet.allOf(Deletion.class);

  private static String topic(String name, String spec) {
    return "---%n{ apiVersion: kafka.strimzi.io/v1, kind: KafkaTopic, metadata: { name: %s }, spec: { %s } }%n"
        .formatted(name, spec);
  }

  private static String user(String name, String... rules) {
    return "---%n{ apiVersion: kafka.strimzi.io/v1, kind: KafkaUser, metadata: { name: %s }, spec: { authorization: { type: simple, acls: [ %s ] } } }%n"
        .formatted(name, String.join(", ", rules));
  }

  private static String rule(String resource, String operation) {
    return "{ resource: { %s }, operations: [ %s ] }".formatted(resource, operation);
  }

  private static ModelCluster cluster(PresentTopic... topics) {
    TreeMap<String, PresentTopic> all = new TreeMap<>();
    Arrays.stream(topics).forEach(topic -> all.put(topic.name(), topic));
    return new ModelCluster(
        new PresentCluster(all, Set.of(), Map.of(), Set.of(), Map.of(), Map.of(), Map.of()));
  }

  private static PresentTopic present(String name, String... config) {
    Map<String, String> values = new TreeMap<>();
    for (String one : config) {
      values.put(one.substring(0, one.indexOf('=')), one.substring(one.indexOf('=') + 1));
    }
    return ModelCluster.topic(name, 3, 2, values);
  }

  private static Plan plan(ModelCluster cluster, String files, PlanOptions options) {
    return Planner.compare(read(files), cluster.present(), options);
  }

  private static PlanOptions allowed(@Nullable String owner, Deletion... deletions) {
    return new PlanOptions(Set.of(deletions), owner, null);
  }

  private static PlanOptions nothingAllowed() {
    return allowed(null);
  }

  private static List<String> texts(List<Change> changes) {
    return changes.stream()
        .flatMap(change ->
            change.differences().isEmpty()
                ? Stream.of(change.title())
                : change.differences().stream().map(one -> change.title() + ", " + one))
        .toList();
  }

  @Test
  void theConfigsThatAKeyIndexAddsAreNoDifference() {
    Map<String, String> stored =
        KeyIndexRules.complete("events", Map.of("ritsem.key.index", "true"));
    Plan plan =
        plan(
            cluster(ModelCluster.topic("events", 3, 2, stored)),
            topic("events", "config: { ritsem.key.index: true }"),
            allowed(null, Deletion.SETTINGS, Deletion.RECORDS));

    assertThat(plan.changes()).isEmpty();
  }

  @Test
  void whatOthersNeedComesFirst() {
    Plan plan =
        plan(
            cluster(present("grown"), present("gone", "ritsem.managed.by=a")),
            user("u", rule("type: topic, name: new", "Read"))
                + "{ apiVersion: kafka.strimzi.io/v1, kind: KafkaUser, metadata: { name: v }, spec: { authentication: { type: scram-sha-512 }, quotas: { requestPercentage: 1.5 } } }"
                    .indent(0)
                    .replaceFirst("^", "---\n")
                + topic("grown", "partitions: 4, replicas: 3, config: { retention.ms: -1 }")
                + topic("new", "partitions: 1"),
            allowed("a", Deletion.TOPICS));

    assertThat(texts(plan.changes()))
        .containsExactly(
            "add a password for user v, password: generated",
            "create topic new, partitions: 1",
            "create topic new, ritsem.managed.by: a",
            "add partitions to topic grown, partitions: 3 -> 4",
            "change the replicas of topic grown, replicas: 2 -> 3",
            "change settings of topic grown, retention.ms: -1",
            "change quotas of user v, requestPercentage: 1.5",
            "add ACLs for user u, acl: allow Read on topic new",
            "delete topic gone");
  }

  /** Each line: settings of the topic, those of the files, and whether records can be lost. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "retention.ms=1000     | retention.ms: 1001        | false",
        "retention.ms=1000     | retention.ms: 999         | true",
        "retention.ms=-1       | retention.ms: 999         | true",
        "retention.ms=999      | retention.ms: -1          | false",
        "max.message.bytes=1   | retention.ms: 604799999   | true",
        "max.message.bytes=1   | retention.ms: 604800001   | false",
        "max.message.bytes=1   | retention.bytes: 10       | true",
        "max.message.bytes=9   | max.message.bytes: 1      | false",
        "cleanup.policy=compact | cleanup.policy: delete   | true",
        "cleanup.policy=compact | retention.ms: 1          | false",
        "cleanup.policy=delete | 'cleanup.policy: compact, retention.ms: 1' | true",
        "cleanup.policy=compact | 'cleanup.policy: [compact, delete]' | true",
        "'cleanup.policy=compact,delete' | cleanup.policy: compact | false"
      })
  void recordsAreOnlyDeletedWithPermission(String before, String after, boolean lost) {
    ModelCluster cluster = cluster(present("t", before));
    String files = topic("t", "config: { " + after + " }");

    Plan plan = plan(cluster, files, nothingAllowed());

    assertThat(plan.refused()).hasSize(lost ? 1 : 0);
    assertThat(texts(plan.changes())).hasSize(lost ? 0 : 1);
    assertThat(plan.isFulfilled()).isFalse();
    assertThat(plan(cluster, files, allowed(null, Deletion.RECORDS)).changes()).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "retention.ms=5 | retention.ms: '\"5\"'",
        "min.cleanable.dirty.ratio=0.5 | min.cleanable.dirty.ratio: 0.50",
        "'cleanup.policy=compact,delete' | 'cleanup.policy: \"delete, compact\"'"
      })
  void equalValuesAreNoDifference(String before, String after) {
    String files = topic("t", "config: { " + after.replace("'", "") + " }");

    assertThat(plan(cluster(present("t", before)), files, nothingAllowed()).isFulfilled()).isTrue();
  }

  @Test
  void retentionShrinksInTheSameChangeThatRemovesTheDeletePolicy() {
    ModelCluster cluster = cluster(present("t", "cleanup.policy=compact,delete"));
    String files = topic("t", "config: { cleanup.policy: compact, retention.ms: 1 }");

    Plan plan = plan(cluster, files, nothingAllowed());

    assertThat(plan.refused()).isEmpty();
    assertThat(plan.changes()).hasSize(1);
  }

  @Test
  void partitionsAreNeverRemoved() {
    Plan plan =
        plan(cluster(present("t")), topic("t", "partitions: 2"), new PlanOptions(ALL, "a", null));

    assertThat(plan.changes()).isEmpty();
    assertThat(plan.problems())
        .singleElement()
        .asString()
        .startsWith("standard input:2: topic t has 3 partitions, but the file specifies 2");
  }

  @Test
  void fewerReplicasNeedPermission() {
    String files = topic("t", "replicas: 1");

    assertThat(plan(cluster(present("t")), files, nothingAllowed()).refused()).hasSize(1);
    assertThat(plan(cluster(present("t")), files, allowed(null, Deletion.REPLICAS)).changes())
        .hasSize(1);
  }

  /** The first try of a tool emptied a cluster. */
  @Test
  void anExistingClusterKeepsItsTopics() {
    Plan plan =
        plan(
            cluster(present("a"), present("b")),
            topic("first", "partitions: 1"),
            new PlanOptions(ALL, "team", null));

    assertThat(texts(plan.changes()))
        .containsExactly(
            "create topic first, partitions: 1", "create topic first, ritsem.managed.by: team");
    assertThat(plan.extras()).isEmpty();
  }

  /** One team's files removed the topics of another, and the permissions of the tool itself. */
  @Test
  void teamsDoNotTouchEachOther() {
    ModelCluster cluster =
        cluster(present("own", "ritsem.managed.by=a"), present("other", "ritsem.managed.by=b"));
    apply(
        cluster,
        user("tool", rule("type: topic, name: x", "All"))
            + user("admin", rule("type: cluster", "Alter"), rule("type: topic, name: x", "Read"))
            + user("b", rule("type: topic, name: x", "Read")));
    String files = user("tool") + user("admin");

    Plan plan = plan(cluster, files, new PlanOptions(ALL, "a", "tool"));

    assertThat(texts(plan.changes()))
        .containsExactly(
            "remove ACLs of user admin, acl: allow Read on topic x -> none", "delete topic own");
    assertThat(plan(cluster, topic("other", "partitions: 9"), allowed("a")).problems())
        .singleElement()
        .asString()
        .contains("is owned by 'b'", "--owner b");
    assertThat(plan(cluster, topic("other", "partitions: 9"), allowed("b")).changes()).hasSize(1);
  }

  private static void apply(ModelCluster cluster, String files) {
    plan(cluster, files, nothingAllowed()).changes().forEach(cluster::make);
  }

  /** To manage ACLs alone, a tool wanted to delete all topics. */
  @Test
  void filesWithUsersAloneLeaveTopicsAlone() {
    ModelCluster cluster = cluster(present("a", "ritsem.managed.by=team"));
    String files = user("u", rule("type: group, name: g", "Read"));

    assertThat(texts(plan(cluster, files, allowed(null, Deletion.ACLS)).changes()))
        .containsExactly("add ACLs for user u, acl: allow Read on group g");
  }

  /** Internal topics were deleted, and those of a control centre. */
  @Test
  void topicsOfTheSystemAreNeverDeleted() {
    List<PresentTopic> topics = new ArrayList<>();
    for (String name :
        List.of(
            "__consumer_offsets",
            "_schemas",
            "connect-configs",
            "connect-offsets",
            "connect-status",
            "app-store-changelog",
            "app-store-repartition")) {
      topics.add(present(name, "ritsem.managed.by=a"));
    }
    ModelCluster cluster = cluster(topics.toArray(PresentTopic[]::new));

    Plan plan =
        plan(
            cluster,
            topic("consumer-offsets", "topicName: __consumer_offsets, partitions: 50"),
            new PlanOptions(ALL, "a", null));

    assertThat(plan.changes()).isEmpty();
    assertThat(plan.notices())
        .containsExactly("Not compared: __consumer_offsets, which is an internal topic");
  }

  /** A second file was applied, and the topics of the first were deleted. */
  @Test
  void aSecondFileLeavesTheTopicsOfTheFirst() {
    ModelCluster cluster = cluster();
    apply(cluster, topic("one", "partitions: 1"));

    Plan plan = plan(cluster, topic("two", "partitions: 1"), new PlanOptions(ALL, null, null));

    assertThat(texts(plan.changes())).containsExactly("create topic two, partitions: 1");
  }

  /** Settings that another tool had made were removed. */
  @Test
  void settingsOfOthersStay() {
    ModelCluster cluster =
        cluster(
            present(
                "t",
                "max.message.bytes=5",
                "retention.ms=5",
                "follower.replication.throttled.replicas=*"));
    String files = topic("t", "config: { segment.ms: 7 }");

    Plan plan = plan(cluster, files, nothingAllowed());

    assertThat(texts(plan.changes())).containsExactly("change settings of topic t, segment.ms: 7");
    assertThat(texts(plan.extras()))
        .containsExactly(
            "change settings of topic t, max.message.bytes: 5 -> none",
            "change settings of topic t, retention.ms: 5 -> none");
    assertThat(texts(plan(cluster, files, allowed(null, Deletion.SETTINGS)).refused()))
        .as("a default can be shorter")
        .containsExactly("change settings of topic t, retention.ms: 5 -> none");
  }

  @Test
  void aTopicThatStrimziLeavesAloneIsLeftAlone() {
    String files =
        """
        apiVersion: kafka.strimzi.io/v1
        kind: KafkaTopic
        metadata: { name: t, annotations: { strimzi.io/managed: "false" } }
        spec: { partitions: 9 }
        """;

    assertThat(
            plan(
                    cluster(present("t", "ritsem.managed.by=a")),
                    files,
                    new PlanOptions(ALL, "a", null))
                .isFulfilled())
        .isTrue();
    assertThat(plan(cluster(), files, nothingAllowed()).isFulfilled()).isTrue();
  }

  @Test
  void aSchemaComesAfterThoseThatItUses() {
    ModelCluster cluster = cluster();
    String files =
        schema("a", "b", "c") + schema("b", "c") + schema("c") + schema("d", "elsewhere", "d");

    Plan plan = plan(cluster, files, nothingAllowed());
    plan.changes().stream().filter(change -> !change.name().equals("d")).forEach(cluster::make);

    assertThat(plan.changes())
        .extracting(Change::title)
        .startsWith("change the compatibility of subject a")
        .endsWith(
            "register the schema of subject c",
            "register the schema of subject d",
            "register the schema of subject b",
            "register the schema of subject a");
    assertThat(plan(cluster, files, nothingAllowed()).changes())
        .extracting(Change::name)
        .containsExactly("d", "d");
  }

  private static String schema(String subject, String... references) {
    return """
    ---
    apiVersion: schemaregistry.jikkou.io/v1beta2
    kind: SchemaRegistrySubject
    metadata: { name: %s }
    spec:
      compatibilityLevel: FULL
      schemaType: JSON
      schema: "{}"
      references: [ %s ]
    """
        .formatted(
            subject,
            Stream.of(references)
                .map(one -> "{ name: %s, subject: %1$s, version: 1 }".formatted(one))
                .collect(Collectors.joining(", ")));
  }

  @Test
  void aConnectorIsCreatedThenChangedAndStopped() {
    ModelCluster cluster = cluster();
    plan(cluster, connector("running", "rides"), nothingAllowed()).changes().forEach(cluster::make);

    Plan plan = plan(cluster, connector("stopped", "tickets"), nothingAllowed());

    assertThat(texts(plan.changes()))
        .containsExactly(
            "change settings of connector shop, table: rides -> tickets",
            "change the state of connector shop, state: running -> stopped");
  }

  @Test
  void anExportedConnectorHasNoPasswordAndMakesNoDifference() {
    ModelCluster cluster = cluster();
    plan(cluster, connector("paused", "rides"), nothingAllowed()).changes().forEach(cluster::make);

    DocumentWriter.Documents exported = DocumentWriter.write(cluster.present(), Map.of());

    String document = exported.documents().get("connectors/shop.yaml");
    assertThat(document).contains("table: rides").doesNotContain("hunter2");
    assertThat(exported.notices()).containsExactly("Omitted from connector shop: db.password");
    assertThat(plan(cluster, Objects.requireNonNull(document), nothingAllowed()).isFulfilled())
        .isTrue();
  }

  private static String connector(String state, String table) {
    return """
    apiVersion: kafka.strimzi.io/v1
    kind: KafkaConnector
    metadata: { name: shop }
    spec: { class: a.Source, state: %s, config: { table: %s, db.password: hunter2 } }
    """
        .formatted(state, table);
  }

  @Test
  void whatAClusterDoesNotHaveIsNotCompared() {
    PresentCluster open =
        new PresentCluster(new TreeMap<>(), Set.of(), Map.of(), null, null, null, null);

    Plan plan =
        Planner.compare(
            read(user("u", rule("type: group, name: g", "Read"))), open, nothingAllowed());

    assertThat(plan.isFulfilled()).isTrue();
    assertThat(plan.notices())
        .containsExactly(
            "Not compared: schemas, because this cluster has no built-in schema registry",
            "Not compared: ACLs, because this cluster has no authorizer (authorizer.class.name)");
  }

  @Test
  void aConnectorWithoutAWorkerIsAProblem() {
    PresentCluster alone =
        new PresentCluster(new TreeMap<>(), Set.of(), Map.of(), null, null, null, null);

    Plan plan = Planner.compare(read(connector("running", "rides")), alone, nothingAllowed());

    assertThat(plan.problems())
        .singleElement()
        .asString()
        .contains("no Kafka Connect worker is reachable");
  }
}
