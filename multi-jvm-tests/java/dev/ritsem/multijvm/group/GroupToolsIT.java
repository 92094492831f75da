package dev.ritsem.multijvm.group;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.multijvm.Checkout;
import dev.ritsem.multijvm.Clients;
import dev.ritsem.multijvm.Deadline;
import dev.ritsem.multijvm.ExternalProgram;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.multijvm.RealNodes;
import dev.ritsem.multijvm.RunningProgram;
import dev.ritsem.multijvm.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compatibility with Apache Kafka's command line tools for groups, each in a process as a user runs
 * it.
 */
@Tag("pre-merge")
@Timeout(600)
class GroupToolsIT {
  private static final String GROUPS = "org.apache.kafka.tools.consumer.group.ConsumerGroupCommand";
  private static final String STREAMS = "org.apache.kafka.tools.streams.StreamsGroupCommand";
  private static final String CONSOLE = "org.apache.kafka.tools.consumer.ConsoleConsumer";
  private static final String VERIFIABLE = "org.apache.kafka.tools.VerifiableConsumer";
  private static final String DUMP = "org.apache.kafka.tools.DumpLogSegments";
  private static final long HOUR_MS = 3_600_000;

  @RegisterExtension static final RealNodes NODES = new RealNodes();
  @TempDir static Path directory;
  private static RealNode node;

  private final ExternalProgram tools = ExternalProgram.of("kafka-tools-4.4.0");

  @BeforeAll
  static void startNode() {
    node = NODES.start(directory, MemberKind.quickGroups());
  }

  @ParameterizedTest
  @ValueSource(strings = {"classic", "consumer"})
  void theConsoleConsumerContinuesAtItsGroupsOffset(String protocol) {
    String topic = "console-" + protocol;
    produce(topic, 1, 0, 3);
    assertThat(console(topic, protocol, 3)).containsExactly("value 0", "value 1", "value 2");
    produce(topic, 1, 3, 2);
    assertThat(console(topic, protocol, 2)).containsExactly("value 3", "value 4");
  }

  private List<String> console(String topic, String protocol, int messages) {
    return tools
        .run(
            CONSOLE,
            "--bootstrap-server",
            node.bootstrap(),
            "--topic",
            topic,
            "--group",
            topic,
            "--command-property",
            "group.protocol=" + protocol,
            "--command-property",
            "auto.offset.reset=earliest",
            "--max-messages",
            Integer.toString(messages),
            "--timeout-ms",
            "60000")
        .mustSucceed()
        .out()
        .lines()
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"classic", "consumer"})
  void theVerifiableConsumerVerifies(String protocol) {
    String topic = "verified-" + protocol;
    produce(topic, 4, 0, 200);
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "--bootstrap-server",
                node.bootstrap(),
                "--topic",
                topic,
                "--group-id",
                topic,
                "--group-protocol",
                protocol,
                "--reset-policy",
                "earliest",
                "--max-messages",
                "200"));
    if (protocol.equals("classic")) {
      arguments.addAll(List.of("--session-timeout", "6000"));
    }
    Verdict verdict = tools.run(VERIFIABLE, arguments.toArray(String[]::new)).mustSucceed();

    assertThat(verdict.out())
        .contains("startup_complete", "partitions_assigned", "records_consumed")
        .contains("offsets_committed", "shutdown_complete")
        .doesNotContain("\"success\":false");
  }

  @Test
  void aGroupIsListedDescribedAndDeleted() {
    committedGroup("tooled", 2, 10, 4);

    assertThat(groups("--list").out().lines()).contains("tooled");
    assertThat(groups("--list", "--state").out().lines())
        .anySatisfy(line -> assertThat(words(line)).startsWith("tooled").endsWith("Empty"));
    assertThat(groups("--describe", "--group", "tooled").out().lines())
        .anySatisfy(
            line -> assertThat(words(line)).startsWith("tooled", "tooled", "0", "4", "5", "1"))
        .anySatisfy(
            line -> assertThat(words(line)).startsWith("tooled", "tooled", "1", "4", "5", "1"));
    assertThat(groups("--describe", "--group", "tooled", "--state").out().lines())
        .anySatisfy(line -> assertThat(words(line)).startsWith("tooled").endsWith("Empty", "0"));
    assertThat(groups("--delete", "--group", "tooled").out()).contains("was successful");
    assertThat(groups("--list").out().lines()).doesNotContain("tooled");
  }

  @ParameterizedTest
  @ValueSource(strings = {"EAGER", "CONSUMER"})
  void aGroupAtWorkIsDescribedWithItsMembers(String kind) {
    String name = "working-" + kind;
    try (AuditedGroup group = AuditedGroup.start(node, name, 2, 1)) {
      GroupMember member = group.join(MemberKind.valueOf(kind));
      group.awaitEvenSpread();
      group.awaitProgress();
      group.awaitState(GroupState.STABLE);

      assertThat(groups("--describe", "--group", name).out())
          .contains(member.name())
          .contains("/127.0.0.1");
      assertThat(groups("--describe", "--group", name, "--members", "--verbose").out().lines())
          .anySatisfy(line -> assertThat(line).contains(member.name(), name + ":0,1"));
      assertThat(groups("--describe", "--group", name, "--state").out())
          .contains("Stable", kind.equals("EAGER") ? "range" : "uniform");
    }
  }

  @Test
  void kafkaStreamsCountsWordsInAStreamsGroup(@TempDir Path state) {
    for (String topic : List.of("sentences", "counts", "customers", "orders", "enriched")) {
      Clients.createTopic(node, topic, 2, Map.of());
    }
    RunningProgram program =
        ExternalProgram.of("kafka-streams-4.3.1")
            .startSource(
                Checkout.root().resolve("multi-jvm-tests/external/StreamsExactlyOnce.java"),
                node.bootstrap(),
                state.toString(),
                "streams",
                "1");
    try {
      program.awaitLine("running", Duration.ofMinutes(2));
      produce("sentences", 2, 0, 10);
      Deadline.in(Duration.ofMinutes(2))
          .await("ten values are counted", () -> countOf("value").equals("10"), program::said);
      Deadline.in(Duration.ofMinutes(2))
          .await("the group is stable", () -> stateOf("streams") == GroupState.STABLE);

      assertThat(streamsGroups("--list", "--state").lines())
          .anySatisfy(line -> assertThat(words(line)).containsExactly("streams", "Stable"));
      assertThat(streamsGroups("--describe", "--group", "streams").lines())
          .anySatisfy(line -> assertThat(words(line)).startsWith("streams", "sentences", "0"));
      assertThat(streamsGroups("--describe", "--group", "streams", "--members", "--verbose"))
          .contains("ACTIVE: ", "StreamThread-1-consumer", "StreamThread-2-consumer")
          .contains("TOPOLOGY-EPOCH", "TARGET-ACTIVE: ");
      assertThat(streamsGroups("--describe", "--group", "streams", "--state", "--verbose").lines())
          .anySatisfy(line -> assertThat(words(line)).startsWith("streams").endsWith("2"))
          .anySatisfy(line -> assertThat(line).contains("TARGET-ASSIGNMENT-EPOCH"));
      program.finish();
    } finally {
      program.kill();
    }
  }

  /** The last count that the program has written for a word. */
  private static String countOf(String word) {
    return IntStream.range(0, 2)
        .mapToObj(partition -> Clients.readAll(node, new TopicPartition("counts", partition)))
        .flatMap(List::stream)
        .filter(counted -> word.equals(new String(counted.key(), UTF_8)))
        .map(counted -> new String(counted.value(), UTF_8))
        .reduce("", (earlier, later) -> later);
  }

  private static GroupState stateOf(String streamsGroup) {
    try (Admin admin = Clients.admin(node)) {
      return Clients.answerFor(
              streamsGroup, admin.describeStreamsGroups(List.of(streamsGroup)).all())
          .groupState();
    }
  }

  private String streamsGroups(String... arguments) {
    List<String> all = new ArrayList<>(List.of("--bootstrap-server", node.bootstrap()));
    all.addAll(List.of(arguments));
    return tools.run(STREAMS, all.toArray(String[]::new)).mustSucceed().out();
  }

  @Test
  void offsetsAreResetWithAllOptionsOfTheTool(@TempDir Path own) throws IOException {
    committedGroup("reset", 1, 10, 4);
    long fifth = timeOf("reset", 5);

    assertThat(reset("--dry-run", "--to-earliest")).isEqualTo(0);
    assertThat(committed("reset")).as("after a dry run").isEqualTo(4);
    assertThat(reset("--execute", "--to-latest")).isEqualTo(10);
    assertThat(committed("reset")).isEqualTo(10);
    assertThat(reset("--execute", "--shift-by", "-3")).isEqualTo(7);
    assertThat(reset("--execute", "--to-offset", "2")).isEqualTo(2);
    assertThat(reset("--execute", "--to-current")).isEqualTo(2);
    assertThat(reset("--execute", "--to-datetime", iso(fifth))).isEqualTo(5);
    assertThat(reset("--execute", "--by-duration", "PT10H")).isEqualTo(0);
    Path plan = own.resolve("plan.csv");
    Files.writeString(plan, "reset,0,6\n");
    assertThat(reset("--execute", "--from-file", plan.toString())).isEqualTo(6);
    assertThat(committed("reset")).isEqualTo(6);
    assertThat(
            groups(
                    "--reset-offsets",
                    "--group",
                    "reset",
                    "--all-topics",
                    "--to-current",
                    "--export")
                .out())
        .contains("reset,0,6");
    assertThat(groups("--delete-offsets", "--group", "reset", "--topic", "reset").out())
        .contains("Request succeed");
    assertThat(groups("--describe", "--group", "reset").out()).doesNotContain("reset  ");
  }

  /** The new offset that the tool prints. */
  private long reset(String... how) {
    List<String> all = new ArrayList<>(List.of("--reset-offsets", "--group", "reset"));
    if (!List.of(how).contains("--from-file")) {
      all.addAll(List.of("--topic", "reset"));
    }
    all.addAll(List.of(how));
    return groups(all.toArray(String[]::new))
        .out()
        .lines()
        .map(GroupToolsIT::words)
        .filter(words -> words.size() >= 4 && words.get(1).equals("reset"))
        .mapToLong(words -> Long.parseLong(words.get(3)))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void theDumpToolDecodesTheGroupsTopic(@TempDir Path own) throws IOException {
    RealNode dumped =
        NODES.start(own, MemberKind.quickGroups().with("offsets.topic.num.partitions", "1"));
    for (MemberKind kind : MemberKind.values()) {
      try (AuditedGroup group = AuditedGroup.start(dumped, "dumped-" + kind, 2, 1)) {
        GroupMember member = group.join(kind);
        group.awaitEvenSpread();
        group.awaitProgress();
        group.leave(member);
      }
    }
    try (Admin admin = Clients.admin(dumped)) {
      Clients.answer(admin.deleteConsumerGroups(List.of("dumped-EAGER")).all());
    }
    dumped.stop();

    String files;
    try (Stream<Path> all = Files.list(dumped.logDirectory().resolve("__consumer_offsets-0"))) {
      files =
          all.map(Path::toString).filter(f -> f.endsWith(".log")).collect(Collectors.joining(","));
    }
    Verdict dump = tools.run(DUMP, "--offsets-decoder", "--files", files).mustSucceed();

    assertThat(dump.out().lines().filter(line -> line.startsWith("| offset:")))
        .isNotEmpty()
        .allSatisfy(line -> assertThat(line).contains("key: {\"type\":\""))
        .anySatisfy(line -> assertThat(line).contains("\"group\":\"dumped-EAGER\"", "payload"))
        .anySatisfy(line -> assertThat(line).contains("\"type\":\"2\"", "\"protocol\":\"range\""))
        .anySatisfy(
            line -> assertThat(line).contains("dumped-CONSUMER", "\"memberEpoch\"", "assigned"))
        .anySatisfy(line -> assertThat(line).contains("dumped-CONSUMER", "\"offset\":"))
        .anySatisfy(line -> assertThat(line).contains("dumped-EAGER", "payload: <DELETE>"));
    assertThat(dump.out() + dump.err())
        .doesNotContain("Exception", "Could not decode", "<UNKNOWN>");
  }

  /** A group without members that has committed the same offset of each partition. */
  private static void committedGroup(String name, int partitions, int records, long offset) {
    produce(name, partitions, 0, records);
    Map<TopicPartition, OffsetAndMetadata> offsets =
        IntStream.range(0, partitions)
            .boxed()
            .collect(
                Collectors.toMap(
                    p -> new TopicPartition(name, p), p -> new OffsetAndMetadata(offset)));
    try (Admin admin = Clients.admin(node)) {
      Clients.answer(admin.alterConsumerGroupOffsets(name, offsets).all());
    }
  }

  private static long committed(String name) {
    TopicPartition partition = new TopicPartition(name, 0);
    try (Admin admin = Clients.admin(node)) {
      return Clients.answerFor(
              partition, admin.listConsumerGroupOffsets(name).partitionsToOffsetAndMetadata())
          .offset();
    }
  }

  private Verdict groups(String... arguments) {
    String[] all = new String[arguments.length + 2];
    all[0] = "--bootstrap-server";
    all[1] = node.bootstrap();
    System.arraycopy(arguments, 0, all, 2, arguments.length);
    return tools.run(GROUPS, all).mustSucceed();
  }

  private static List<String> words(String line) {
    return List.of(line.strip().split("\\s+"));
  }

  /** The tool needs the milliseconds, also at a whole second. */
  private static String iso(long timeMs) {
    return new DateTimeFormatterBuilder()
        .appendInstant(3)
        .toFormatter(Locale.ROOT)
        .format(Instant.ofEpochMilli(timeMs));
  }

  /** Creates the topic if need be; record n is "value n", a second younger than the one before. */
  private static void produce(String topic, int partitions, int from, int count) {
    try (Admin admin = Clients.admin(node)) {
      if (!Clients.answer(admin.listTopics().names()).contains(topic)) {
        Clients.createTopic(node, topic, partitions, Map.of());
      }
    }
    long start = System.currentTimeMillis() / 1_000 * 1_000 - HOUR_MS;
    List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
    for (int i = from; i < from + count; i++) {
      byte[] value = ("value " + i).getBytes(UTF_8);
      records.add(new ProducerRecord<>(topic, i % partitions, start + i * 1_000L, null, value));
    }
    try (KafkaProducer<byte[], byte[]> producer = Clients.producer(node, Map.of())) {
      Clients.produce(producer, records);
    }
  }

  private static long timeOf(String topic, int offset) {
    return Clients.readAll(node, new TopicPartition(topic, 0)).get(offset).timestamp();
  }
}
