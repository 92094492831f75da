package dev.ritsem.tool.cli;

import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.ActorSystem;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.client.Consumer;
import dev.ritsem.client.ConsumerSettings;
import dev.ritsem.client.DrainingControl;
import dev.ritsem.client.Subscriptions;
import dev.ritsem.client.state.StateSettings;
import dev.ritsem.client.state.StatefulApplication;
import dev.ritsem.client.state.Topic;
import dev.ritsem.testkit.BootstrapServers;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import dev.ritsem.tool.cli.command.ExitCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The groups command and consumers in groups, each through the command line that a user types. */
@RitsemTest(settings = "offsets.topic.num.partitions=3")
@Timeout(120)
class GroupToolsTest {
  private static final long WAIT_SECONDS = 60;

  @TempDir static Path data;

  private static String servers = "";

  @BeforeAll
  static void nodeStarted(@BootstrapServers String started) {
    servers = started;
  }

  private static void fill(String topic, int records) {
    client("topics", "--create", "--topic", topic, "--partitions", "2");
    StringBuilder lines = new StringBuilder();
    for (int i = 0; i < records; i++) {
      lines.append("k").append(i).append('\t').append("v").append(i).append('\n');
    }
    run(lines.toString(), "produce", "--topic", topic, "--property", "parse.key=true");
  }

  private static ToolRun consume(String group, String topic, int records) {
    return client(
        "consume",
        "--topic",
        topic,
        "--group",
        group,
        "--from-beginning",
        "--max-messages",
        Integer.toString(records));
  }

  @Test
  void aNameThatBeginsWithAnAtSignIsNotReadAsAFile(@TempDir Path files) throws Exception {
    String group = "@" + Files.writeString(files.resolve("admin.properties"), "password=canary");

    ToolRun run = client("groups", "--describe", "--group", group);

    assertThat(run.out() + run.err()).doesNotContain("canary").contains(group);
  }

  @Test
  void theAdviceAfterARefusedDeletionQuotesTheGroup() throws Exception {
    client("topics", "--create", "--topic", "quoted");
    try (KafkaConsumer<String, String> member =
        new KafkaConsumer<>(
            Map.of(
                "bootstrap.servers",
                servers,
                "group.id",
                "x;touch y;",
                "group.protocol",
                "consumer"),
            new StringDeserializer(),
            new StringDeserializer())) {
      member.subscribe(List.of("quoted"));
      Awaitility.await()
          .pollInSameThread()
          .atMost(Duration.ofSeconds(WAIT_SECONDS))
          .until(() ->
              member.poll(Duration.ofMillis(100)).isEmpty() && !member.assignment().isEmpty());

      assertThat(client("groups", "--delete", "--group", "x;touch y;").err())
          .contains("--group 'x;touch y;' --members");
    }
  }

  @Test
  void partitionsWithoutACommittedOffsetLagByTheRecordsThatTheyHold() {
    fill("half-read", 10);
    client("topics", "--empty", "--topic", "half-read");
    fill("half-read", 20);
    client(
        "groups",
        "--reset-offsets",
        "--group",
        "half",
        "--topic",
        "half-read:0",
        "--to-earliest",
        "--execute");

    ToolRun described = client("groups", "--describe", "--group", "half");

    assertThat(described.out()).containsPattern("half-read +1 +- ");
    sumIs20(
        described
            .out()
            .lines()
            .skip(1)
            .map(line -> Long.parseLong(line.split(" +", -1)[5]))
            .toList());
  }

  @ParameterizedTest
  @CsvSource({
    "absent, there is no topic 'absent'",
    "absent:0, there is no topic 'absent'",
    "narrow:2, narrow has no partition 2"
  })
  void aResetNamesWhatDoesNotExist(String topic, String message) {
    fill("narrow", 1);

    ToolRun run =
        client("groups", "--reset-offsets", "--group", "g", "--topic", topic, "--to-earliest");

    assertThat(run.err()).contains(message);
    assertThat(run.exitCode()).isEqualTo(ExitCode.FAILED);
  }

  @Test
  void aGroupConsumerContinuesAtTheCommittedOffset() {
    fill("continued", 30);

    ToolRun first = consume("continues", "continued", 20);
    ToolRun second = consume("continues", "continued", 10);

    assertThat(first.out().lines()).as(first.err()).hasSize(20);
    assertThat(second.out().lines())
        .as(second.err())
        .hasSize(10)
        .doesNotContainAnyElementsOf(first.out().lines().toList());
    assertThat(client("consume", "--topic", "continued", "--group", "g", "--offset", "1").err())
        .contains("--group cannot be combined with");
  }

  @Test
  void aGroupIsListedAndDescribedWithItsLag() {
    fill("lagging", 40);
    consume("lags", "lagging", 25);

    assertThat(client("groups", "--list").out().lines()).contains("lags");
    assertThat(client("groups", "--list", "--state", "--type").out())
        .containsPattern("lags +Consumer +Empty");
    assertThat(client("groups", "--list", "--state", "Stable").out()).doesNotContain("lags");
    assertThat(client("groups", "--list", "--state", "Sleepy").exitCode())
        .isEqualTo(ExitCode.USAGE);

    ToolRun described = client("groups", "--describe", "--group", "lags");
    assertThat(described.err()).contains("Consumer group 'lags' has no active members.");
    int lag =
        described
            .out()
            .lines()
            .skip(1)
            .mapToInt(line -> Integer.parseInt(line.split(" +", -1)[5]))
            .sum();
    assertThat(lag).as(described.out()).isEqualTo(15);
    assertThat(client("groups", "--describe", "--group", "lags", "--output", "json").out())
        .contains("\"group\" : \"lags\"", "\"state\" : \"Empty\"", "\"lag\" : ");
    ToolRun missing = client("groups", "--describe", "--group", "nobody");
    assertThat(missing.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(missing.err()).contains("Consumer group 'nobody' does not exist.");
  }

  @ParameterizedTest
  @ValueSource(strings = {"classic", "consumer"})
  @Tag("pre-merge")
  void aMemberThatHasEndedWithoutLeavingIsRemoved(String protocol) {
    String name = "ended-" + protocol;
    fill(name, 1);
    try (KafkaConsumer<String, String> member =
        new KafkaConsumer<>(
            Map.of(
                "bootstrap.servers", servers,
                "group.id", name,
                "group.protocol", protocol,
                "group.instance.id", "worker"),
            new StringDeserializer(),
            new StringDeserializer())) {
      member.subscribe(List.of(name));
      do {
        member.poll(Duration.ofMillis(100));
      } while (member.assignment().isEmpty());
    }
    Matcher id = Pattern.compile("\"memberId\" : \"(.+)\"").matcher(members(name));
    assertThat(id.find()).as("static members stay").isTrue();

    assertThat(client("groups", "--remove-member", id.group(1), "--group", name).exitCode())
        .isEqualTo(ExitCode.OK);

    assertThat(members(name)).doesNotContain(id.group(1));
    assertThat(client("groups", "--remove-member", id.group(1), "--group", name).err())
        .contains("has no member");
  }

  private static String members(String group) {
    return client("groups", "--describe", "--group", group, "--members", "--output", "json").out();
  }

  @Test
  void aShareGroupIsNotMissing() {
    fill("shared", 1);
    try (KafkaShareConsumer<String, String> worker =
        new KafkaShareConsumer<>(
            Map.of("bootstrap.servers", servers, "group.id", "workers"),
            new StringDeserializer(),
            new StringDeserializer())) {
      worker.subscribe(List.of("shared"));
      do {
        worker.poll(Duration.ofMillis(100));
      } while (!client("groups", "--list").out().contains("workers"));
    }

    assertThat(client("groups", "--describe", "--group", "workers").err())
        .contains("'workers' is a share group");
  }

  @Test
  @Tag("nightly")
  void aStreamsGroupShowsItsLagAndMembersAndIsNotResetWhileRunning(RitsemCluster cluster)
      throws Exception {
    fill("streamed", 20);
    client(
        "configs",
        "--alter",
        "--group",
        "stateful",
        "--add-config",
        "streams.initial.rebalance.delay.ms=0");
    StatefulApplication running =
        StatefulApplication.start(
            StateSettings.create("stateful").withBootstrapServers(servers),
            app ->
                app.add(app.source(Topic.ofBytes("streamed")).toMat(Sink.ignore(), Keep.right())),
            cluster.system());
    try {
      Awaitility.await()
          .atMost(Duration.ofSeconds(WAIT_SECONDS))
          .until(() -> running.tasks().size() == 2);

      assertThat(
              client("groups", "--describe", "--group", "stateful", "--members", "--verbose").out())
          .contains("streamed:0,1");
      Awaitility.await()
          .atMost(Duration.ofSeconds(WAIT_SECONDS))
          .untilAsserted(() ->
              assertThat(client("groups", "--describe", "--group", "stateful").out())
                  .containsPattern("stateful +streamed +1 +(\\d+) +\\1 +0 "));
      assertThat(
              client(
                      "groups",
                      "--reset-offsets",
                      "--group",
                      "stateful",
                      "--all-topics",
                      "--to-earliest",
                      "--execute")
                  .err())
          .contains("Stable");
    } finally {
      running.shutdown().toCompletableFuture().get(WAIT_SECONDS, TimeUnit.SECONDS);
    }
  }

  @Test
  void offsetsAreResetInEveryWayAndOnlyWithExecute(@TempDir Path files) throws Exception {
    fill("moved", 20);
    consume("moves", "moved", 20);

    assertThat(newOffsets("--to-earliest", "--dry-run")).containsExactly(0L, 0L);
    assertThat(newOffsets("--to-current")).as("nothing was changed").satisfies(this::sumIs20);
    assertThat(newOffsets("--to-datetime", "2001-01-01T00:00:00.000")).containsExactly(0L, 0L);
    assertThat(newOffsets("--to-datetime", "2101-01-01T00:00:00Z")).satisfies(this::sumIs20);
    assertThat(newOffsets("--by-duration", "P10000D")).containsExactly(0L, 0L);
    assertThat(newOffsets("--to-offset", "1")).containsExactly(1L, 1L);
    assertThat(newOffsets("--to-offset", "1000")).as("not beyond the end").satisfies(this::sumIs20);
    assertThat(newOffsets("--to-offset", "3", "--execute")).containsExactly(3L, 3L);
    assertThat(newOffsets("--shift-by", "-2", "--execute")).containsExactly(1L, 1L);
    assertThat(newOffsets("--shift-by", "-2")).as("not before the start").containsExactly(0L, 0L);
    assertThat(newOffsets("--to-current")).containsExactly(1L, 1L);

    ToolRun exported = reset("--to-latest", "--export");
    Path file = files.resolve("offsets.csv");
    Files.writeString(file, exported.out());
    assertThat(exported.out().lines()).allMatch(line -> line.matches("moved,[01],\\d+"));
    assertThat(reset("--to-latest", "--export", "--dry-run").out()).isEqualTo(exported.out());
    assertThat(
            client(
                    "groups",
                    "--reset-offsets",
                    "--group",
                    "moves",
                    "--from-file",
                    file.toString(),
                    "--execute")
                .exitCode())
        .isEqualTo(ExitCode.OK);
    assertThat(newOffsets("--to-current")).satisfies(this::sumIs20);
    assertThat(client("groups", "--reset-offsets", "--group", "moves").exitCode())
        .isEqualTo(ExitCode.USAGE);
    assertThat(client("groups", "--delete", "--group", "moves", "--dry-run").exitCode())
        .isEqualTo(ExitCode.USAGE);
    assertThat(client("groups", "--delete", "--group", "moves", "--topic", "t").exitCode())
        .isEqualTo(ExitCode.USAGE);
    assertThat(reset("--to-earliest", "--to-latest").exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(reset("--to-datetime", "yesterday").exitCode()).isEqualTo(ExitCode.USAGE);
  }

  /** The steps of the guide, for a group with an offset in one of two partitions. */
  @Test
  void undoingAResetSkipsNoRecords(@TempDir Path files) throws Exception {
    fill("undone", 20);
    resetOf("undoes", "--topic", "undone:0", "--to-offset", "1", "--execute");
    ToolRun saved = resetOf("undoes", "--all-topics", "--to-current", "--dry-run", "--export");
    assertThat(saved.err()).doesNotContain("Warning");
    Path file = Files.writeString(files.resolve("offsets.csv"), saved.out());
    resetOf("undoes", "--topic", "undone", "--to-latest", "--execute");

    client("groups", "--delete-offsets", "--group", "undoes", "--topic", "undone");
    resetOf("undoes", "--from-file", file.toString(), "--execute");

    assertThat(resetOf("undoes", "--all-topics", "--to-current", "--export").out().lines())
        .containsExactly("undone,0,1");
    assertThat(resetOf("undoes", "--topic", "undone", "--to-current", "--export").err())
        .contains(
            "Warning: undoes has no committed offset in 1 partition.",
            "skips all of their records");
  }

  @Test
  void aResetSaysThatItCreatesAGroup() {
    client("topics", "--create", "--topic", "mistyped");
    String[] options = {"--topic", "mistyped", "--to-earliest", "--execute"};

    assertThat(resetOf("fraud-chek", options).err())
        .contains("group 'fraud-chek' does not exist. Setting its offsets creates it.");
    assertThat(resetOf("fraud-chek", options).err()).doesNotContain("does not exist");
  }

  private static ToolRun resetOf(String group, String... options) {
    ToolRun run =
        client("groups", ToolRun.with(new String[] {"--reset-offsets", "--group", group}, options));
    assertThat(run.exitCode()).as(run.err()).isEqualTo(ExitCode.OK);
    return run;
  }

  private void sumIs20(List<? extends Long> offsets) {
    assertThat(offsets.stream().mapToLong(Long::longValue).sum()).isEqualTo(20);
  }

  private static ToolRun reset(String... to) {
    List<String> arguments =
        new ArrayList<>(List.of("--reset-offsets", "--group", "moves", "--all-topics"));
    arguments.addAll(List.of(to));
    return client("groups", arguments.toArray(String[]::new));
  }

  /** The last column, by partition. */
  private static List<Long> newOffsets(String... to) {
    ToolRun run = reset(to);
    assertThat(run.exitCode()).as(run.err()).isEqualTo(ExitCode.OK);
    return run.out().lines().skip(1).map(line -> Long.parseLong(line.split(" +", -1)[3])).toList();
  }

  @Test
  void offsetsInUseAreNotResetAndTheErrorSaysWhatToDo() throws Exception {
    fill("used", 10);
    ActorSystem system =
        ActorSystem.create(
            "member",
            ConfigFactory.parseString("akka.loglevel = OFF, akka.stdout-loglevel = OFF")
                .withFallback(ConfigFactory.load()));
    DrainingControl<Done> member =
        Consumer.committableSource(
                ConsumerSettings.create(new StringDeserializer(), new StringDeserializer())
                    .withBootstrapServers(servers)
                    .withClientId("my-member")
                    .withGroupId("active"),
                Subscriptions.topics("used"))
            .toMat(Sink.ignore(), DrainingControl::create)
            .run(system);
    try {
      member.positions().toCompletableFuture().get(WAIT_SECONDS, TimeUnit.SECONDS);

      assertThat(client("groups", "--describe", "--group", "active", "--members", "-v").out())
          .containsPattern("active .* my-member +2 +\\d+ +used:0,1 +used:0,1");
      ToolRun refused =
          client(
              "groups",
              "--reset-offsets",
              "--group",
              "active",
              "--topic",
              "used",
              "--to-earliest",
              "--execute");
      assertThat(refused.exitCode()).isEqualTo(ExitCode.FAILED);
      assertThat(refused.err())
          .contains("can only be reset if the group 'active' is inactive", "Stop its members");
      ToolRun kept = client("groups", "--delete", "--group", "active");
      assertThat(kept.exitCode()).isEqualTo(ExitCode.FAILED);
      assertThat(kept.err()).contains("'active' could not be deleted", "Stop them");
      ToolRun subscribed =
          client("groups", "--delete-offsets", "--group", "active", "--topic", "used");
      assertThat(subscribed.exitCode()).isEqualTo(ExitCode.FAILED);
      assertThat(subscribed.out()).contains("Error: ");
    } finally {
      member
          .drainAndShutdown(system.dispatcher())
          .toCompletableFuture()
          .get(WAIT_SECONDS, TimeUnit.SECONDS);
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().get(WAIT_SECONDS, TimeUnit.SECONDS);
    }
    assertThat(client("groups", "--delete", "--group", "active").out())
        .contains("Deletion of requested consumer groups ('active') was successful.");
    assertThat(client("groups", "--delete", "--group", "active").err()).contains("does not exist");
  }

  @Test
  void offsetsOfATopicAreDeleted() {
    fill("forgotten", 10);
    consume("forgets", "forgotten", 10);

    ToolRun deleted =
        client("groups", "--delete-offsets", "--group", "forgets", "--topic", "forgotten:1");

    assertThat(deleted.exitCode()).as(deleted.err()).isEqualTo(ExitCode.OK);
    assertThat(deleted.out()).containsPattern("forgotten +1 +Successful");
    assertThat(client("groups", "--describe", "--group", "forgets").out().lines())
        .anyMatch(line -> line.startsWith("forgets forgotten 0"))
        .anyMatch(line -> line.matches("forgets forgotten 1 +- .*"));
  }

  private static ToolRun client(String command, String... arguments) {
    return run("", command, arguments);
  }

  private static ToolRun run(String input, String command, String... arguments) {
    return ToolRun.at(servers, input, command, arguments);
  }
}
