package dev.ritsem.multijvm.group;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.multijvm.Checkout;
import dev.ritsem.multijvm.Clients;
import dev.ritsem.multijvm.Deadline;
import dev.ritsem.multijvm.ExternalProgram;
import dev.ritsem.multijvm.NodeOptions;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.multijvm.RealNodes;
import dev.ritsem.multijvm.RunningProgram;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.admin.StreamsGroupMemberDescription;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ClassicGroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compatibility with Kafka Streams 4.3.1 and 4.4.0 in streams groups, while instances, topics,
 * topologies and protocols change. The program is {@code
 * multi-jvm-tests/external/StreamsApplication.java}.
 */
@Tag("nightly")
@Timeout(600)
class StreamsApplicationsIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final long HOUR_MS = Duration.ofHours(1).toMillis();
  private static final List<String> KEYS = List.of("a", "b", "c", "d", "e", "f", "g", "h");
  private static final String[] CLASSIC = {
    "group.protocol=classic", "session.timeout.ms=6000", "heartbeat.interval.ms=500"
  };

  @RegisterExtension static final RealNodes NODES = new RealNodes();
  @TempDir static Path directory;
  private static RealNode node;

  /** The middle of an hour, so that all records are in one window. */
  private final long timeMs = System.currentTimeMillis() / HOUR_MS * HOUR_MS - HOUR_MS / 2;

  private final List<RunningProgram> programs = new ArrayList<>();

  @BeforeAll
  static void startNode() {
    node =
        NODES.start(
            directory,
            NodeOptions.defaults()
                .with("group.initial.rebalance.delay.ms", "0")
                .with("group.streams.min.session.timeout.ms", "6000")
                .with("group.streams.session.timeout.ms", "6000")
                .with("group.streams.max.session.timeout.ms", "600000")
                .with("group.streams.min.heartbeat.interval.ms", "1000")
                .with("group.streams.heartbeat.interval.ms", "2000"));
  }

  @AfterEach
  void killPrograms() {
    programs.forEach(RunningProgram::kill);
  }

  @Test
  void aStandbyTaskTakesOverTheWindowsOfAKilledInstance() {
    createTopics("windows", 4);
    RunningProgram first = start("windows", "windows");
    start("windows", "windows");
    programs.forEach(program -> program.awaitLine("RUNNING", LIMIT));
    produce("windows", "x");
    produce("windows", "x");
    awaitValues("windows", KEYS, "2");

    configure("windows", "streams.num.standby.replicas", "1");
    await(
        "both instances have standby tasks",
        () ->
            describe("windows").members().stream()
                    .filter(member -> !member.assignment().standbyTasks().isEmpty())
                    .count()
                == 2);
    first.kill();
    produce("windows", "x");
    awaitValues("windows", KEYS, "3");
  }

  @Test
  void aStaticInstanceReturnsToItsTasksWithoutARebalance() {
    ExternalProgram streams = ExternalProgram.of("kafka-streams-4.4.0");
    createTopics("static", 4);
    configure("static", "streams.session.timeout.ms", "600000"); // however long a start takes
    RunningProgram first = start(streams, "static", "copy", "group.instance.id=one");
    start(streams, "static", "copy", "group.instance.id=two");
    programs.forEach(program -> program.awaitLine("RUNNING", LIMIT));
    await(
        "both have two tasks",
        () -> tasks("static").values().stream().allMatch(n -> n.size() == 2));
    StreamsGroupDescription before = describe("static");
    Map<String, List<Integer>> tasks = tasks("static");

    first.finish();
    produce("static", "x");
    start(streams, "static", "copy", "group.instance.id=one").awaitLine("RUNNING", LIMIT);
    awaitValues("static", KEYS, "x");
    assertThat(tasks("static")).isEqualTo(tasks);
    assertThat(describe("static").groupEpoch()).isEqualTo(before.groupEpoch());
  }

  /** The partitions of the only subtopology, by instance id. */
  private static Map<String, List<Integer>> tasks(String group) {
    Map<String, List<Integer>> tasks = new HashMap<>();
    for (StreamsGroupMemberDescription member : describe(group).members()) {
      tasks.put(
          member.instanceId().orElseThrow(),
          member.assignment().activeTasks().stream()
              .flatMap(some -> some.partitions().stream())
              .toList());
    }
    return tasks;
  }

  @Test
  void aChangedTopologyNeedsADeletedGroup() {
    createTopics("changed", 2);
    RunningProgram copy = start("changed", "copy");
    copy.awaitLine("RUNNING", LIMIT);
    produce("changed", "x");
    awaitValues("changed", KEYS, "x");
    copy.finish();

    assertThat(failure(start("changed", "count"))).contains("Topology updates are not supported");
    try (Admin admin = Clients.admin(node)) {
      Clients.answer(admin.deleteStreamsGroups(List.of("changed")).all());
    }
    start("changed", "count").awaitLine("RUNNING", LIMIT);
    awaitValues("changed", Set.of("x"), Integer.toString(KEYS.size()));
  }

  @Test
  void anApplicationChangesTheProtocolWhileItIsStopped() {
    createTopics("moved", 2);
    RunningProgram classic = start("moved", "copy", CLASSIC);
    classic.awaitLine("RUNNING", LIMIT);
    produce("moved", "classic");
    awaitValues("moved", KEYS, "classic");
    assertThat(failure(start("moved", "copy"))).contains("is not a streams group");
    classic.finish();
    awaitNoMembers("moved");

    RunningProgram streams = start("moved", "copy");
    streams.awaitLine("RUNNING", LIMIT);
    produce("moved", "streams");
    awaitValues("moved", KEYS, "streams");
    assertThat(failure(start("moved", "copy", CLASSIC)))
        .contains("InconsistentGroupProtocolException");
    streams.finish();

    start("moved", "copy", CLASSIC).awaitLine("RUNNING", LIMIT);
    produce("moved", "classic again");
    awaitValues("moved", KEYS, "classic again");
  }

  @Test
  void aSourceTopicThatWasMadeAnewIsReadFromItsBeginning() {
    createTopics("anew", 2);
    RunningProgram first = start("anew", "copy");
    first.awaitLine("RUNNING", LIMIT);
    produce("anew", "old");
    awaitValues("anew", KEYS, "old");

    try (Admin admin = Clients.admin(node)) {
      Clients.answer(admin.deleteTopics(List.of("anew-in")).all());
    }
    assertThat(failure(first)).contains("MissingSourceTopicException", "anew-in");
    Clients.createTopic(node, "anew-in", 2, Map.of());
    produce("anew", "new");
    start("anew", "copy").awaitLine("RUNNING", LIMIT);
    awaitValues("anew", KEYS, "new");
  }

  @Test
  void anInternalTopicWithTooFewPartitionsIsNamed() {
    createTopics("narrow", 4);
    String internal = "narrow-KSTREAM-AGGREGATE-STATE-STORE-0000000002-repartition";
    Clients.createTopic(node, internal, 1, Map.of());

    assertThat(failure(start("narrow", "count")))
        .contains(internal + " has different number of partitions: expected 4, found 1");
  }

  @Test
  void theToolResetsAndDeletesAnApplicationThatHasStopped() {
    createTopics("reset", 1);
    RunningProgram program = start("reset", "count");
    program.awaitLine("RUNNING", LIMIT);
    produce("reset", "x");
    awaitValues("reset", Set.of("x"), Integer.toString(KEYS.size()));
    assertThat(tool("reset", "--delete")).contains("is not EMPTY");
    program.finish();

    assertThat(reset("--dry-run").lines())
        .anySatisfy(
            line -> assertThat(line.split("\\s+")).containsExactly("reset", "reset-in", "0", "0"));
    assertThat(committed("reset")).as("after a dry run").isEqualTo(KEYS.size());
    assertThat(topics()).anyMatch(topic -> topic.startsWith("reset-KSTREAM"));
    reset("--execute", "--delete-all-internal-topics");
    assertThat(committed("reset")).isEqualTo(0);
    assertThat(topics()).noneMatch(topic -> topic.startsWith("reset-KSTREAM"));

    assertThat(tool("reset", "--delete-offsets", "--all-input-topics")).contains("Successful");
    assertThat(tool("reset", "--delete")).contains("was successful");
  }

  private static String reset(String... how) {
    List<String> all =
        new ArrayList<>(List.of("--reset-offsets", "--input-topic", "reset-in", "--to-earliest"));
    all.addAll(List.of(how));
    return tool("reset", all.toArray(String[]::new));
  }

  /** What kafka-streams-groups says. */
  private static String tool(String group, String... options) {
    List<String> all =
        new ArrayList<>(List.of("--bootstrap-server", node.bootstrap(), "--group", group));
    all.addAll(List.of(options));
    return ExternalProgram.of("kafka-tools-4.4.0")
        .run("org.apache.kafka.tools.streams.StreamsGroupCommand", all.toArray(String[]::new))
        .mustSucceed()
        .out();
  }

  private static long committed(String application) {
    TopicPartition partition = new TopicPartition(application + "-in", 0);
    try (Admin admin = Clients.admin(node)) {
      return Clients.answerFor(
              partition,
              admin.listConsumerGroupOffsets(application).partitionsToOffsetAndMetadata())
          .offset();
    }
  }

  private static Set<String> topics() {
    try (Admin admin = Clients.admin(node)) {
      return Clients.answer(admin.listTopics().names());
    }
  }

  private static void createTopics(String application, int partitions) {
    Clients.createTopic(node, application + "-in", partitions, Map.of());
    Clients.createTopic(node, application + "-out", 1, Map.of());
  }

  private RunningProgram start(String application, String topology, String... options) {
    return start(ExternalProgram.of("kafka-streams-4.3.1"), application, topology, options);
  }

  private RunningProgram start(
      ExternalProgram streams, String application, String topology, String... options) {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                node.bootstrap(),
                directory.resolve(application + "-" + programs.size()).toString(),
                application,
                topology));
    arguments.addAll(List.of(options));
    RunningProgram program =
        streams.startSource(
            Checkout.root().resolve("multi-jvm-tests/external/StreamsApplication.java"),
            arguments.toArray(String[]::new));
    programs.add(program);
    return program;
  }

  /** What a program says when it has failed. */
  private static String failure(RunningProgram program) {
    program.awaitLine("ERROR", LIMIT);
    return program.said();
  }

  /** Writes the value for each key. */
  private void produce(String application, String value) {
    List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
    for (String key : KEYS) {
      records.add(
          new ProducerRecord<>(
              application + "-in", null, timeMs, key.getBytes(UTF_8), value.getBytes(UTF_8)));
    }
    try (KafkaProducer<byte[], byte[]> producer = Clients.producer(node, Map.of())) {
      Clients.produce(producer, records);
    }
  }

  private void awaitValues(String application, Collection<String> keys, String value) {
    await(
        "the last value of " + keys + " is " + value,
        () -> {
          Map<String, String> last = new HashMap<>();
          Clients.readAll(node, new TopicPartition(application + "-out", 0))
              .forEach(
                  one -> last.put(new String(one.key(), UTF_8), new String(one.value(), UTF_8)));
          return keys.stream().allMatch(key -> value.equals(last.get(key)));
        });
  }

  private static void awaitNoMembers(String group) {
    try (Admin admin = Clients.admin(node)) {
      Deadline.in(LIMIT)
          .await(
              group + " is empty",
              () ->
                  Clients.answerFor(group, admin.describeClassicGroups(List.of(group)).all())
                          .state()
                      == ClassicGroupState.EMPTY);
    }
  }

  private void await(String what, Callable<Boolean> condition) {
    Deadline.in(LIMIT)
        .await(
            what, condition, () -> programs.stream().map(RunningProgram::said).toList().toString());
  }

  private static StreamsGroupDescription describe(String group) {
    try (Admin admin = Clients.admin(node)) {
      return Clients.answerFor(group, admin.describeStreamsGroups(List.of(group)).all());
    }
  }

  private static void configure(String group, String name, String value) {
    ConfigResource resource = new ConfigResource(ConfigResource.Type.GROUP, group);
    AlterConfigOp set = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
    try (Admin admin = Clients.admin(node)) {
      Clients.answer(admin.incrementalAlterConfigs(Map.of(resource, List.of(set))).all());
    }
  }
}
