package dev.ritsem.tool.cli;

import static dev.ritsem.tool.cli.ToolRun.with;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.Background;
import dev.ritsem.testkit.BootstrapServers;
import dev.ritsem.testkit.RitsemTest;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.output.Console;
import dev.ritsem.tool.cli.output.StandardOutput;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.LongSerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The tools that write and read records, each through the command line that a user types. */
@Tag("pre-merge")
@RitsemTest
@Timeout(120)
class ConsoleClientsTest {
  private static final long WAIT_SECONDS = 60;

  @TempDir static Path data;

  private static String servers = "";

  @BeforeAll
  static void nodeStarted(@BootstrapServers String started) {
    servers = started;
  }

  @ParameterizedTest
  @ValueSource(strings = {"none", "gzip", "snappy", "lz4", "zstd"})
  void linesAreUnchangedWithEveryCompression(String compression) throws Exception {
    Path file = data.resolve("lines-" + compression);
    List<String> lines = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      lines.add("line " + i + " of Übergröße");
    }
    Files.write(file, lines);
    String topic = "lines-" + compression;

    ToolRun produced =
        client(
            "produce",
            "--topic",
            topic,
            "--file",
            file.toString(),
            "--compression-type",
            compression);
    assertThat(produced.exitCode()).as(produced.err()).isEqualTo(ExitCode.OK);
    assertThat(produced.err()).contains("1000 records acknowledged");

    ToolRun consumed = client("consume", "--topic", topic, "--from-beginning", "--until-end");
    assertThat(consumed.out().lines().toList()).isEqualTo(lines);
    assertThat(consumed.err()).contains("Processed a total of 1000 messages");
  }

  @Test
  void aConsumerStartsAndStopsAtItsOptions() {
    run("k1\t1\nk2\t2\nk3\t3\n", "produce", "--topic", "place", "--property", "parse.key=true");

    assertThat(
            client(
                    "consume",
                    "--topic",
                    "place",
                    "--partition",
                    "0",
                    "--offset",
                    "1",
                    "--max-messages",
                    "1",
                    "--property",
                    "print.key=true",
                    "--property",
                    "print.offset=true")
                .out())
        .isEqualTo("Offset:1\tk2\t2\n");
    assertThat(client("consume", "--topic", "place", "--timeout-ms", "300").out())
        .as("from the end, nothing comes")
        .isEmpty();
    assertThat(
            client(
                    "consume",
                    "--topic",
                    "place",
                    "--from-time",
                    "0",
                    "--until-end",
                    "--output",
                    "json")
                .out()
                .lines())
        .hasSize(3)
        .allSatisfy(line -> assertThat(line).startsWith("{\"topic\":\"place\""));
    assertThat(client("consume", "--topic", "place", "--offset", "1").exitCode())
        .as("a number needs a partition")
        .isEqualTo(ExitCode.USAGE);
  }

  /** The options with which the first steps of Kafka Streams show their word count. */
  @Test
  void keysAndValuesAreShownWithTheirDeserializers() throws Exception {
    try (KafkaProducer<String, Long> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", servers), new StringSerializer(), new LongSerializer())) {
      producer.send(new ProducerRecord<>("counts", "kafka", 3L)).get();
    }
    String[] consume = {"--topic", "counts", "--from-beginning", "--max-messages", "1"};
    String serialization = "org.apache.kafka.common.serialization.";

    assertThat(
            client(
                    "consume",
                    with(
                        consume,
                        "--property",
                        "print.key=true",
                        "--property",
                        "key.deserializer=" + serialization + "StringDeserializer",
                        "--property",
                        "value.deserializer=" + serialization + "LongDeserializer"))
                .out())
        .isEqualTo("kafka\t3\n");
    assertThat(
            client(
                    "consume",
                    with(
                        consume,
                        "--output",
                        "json",
                        "--value-deserializer",
                        serialization + "LongDeserializer"))
                .out())
        .contains("\"key\":\"kafka\",\"value\":\"3\"");
    for (String wrongClass : List.of("a.B", serialization + "LongSerializer")) {
      assertThat(client("consume", with(consume, "--value-deserializer", wrongClass)).exitCode())
          .isEqualTo(ExitCode.USAGE);
    }
    ToolRun wrong =
        client(
            "consume",
            with(
                consume,
                "--key-deserializer",
                serialization + "LongDeserializer",
                "--property",
                "print.key=true"));
    assertThat(wrong.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(wrong.err()).contains("LongDeserializer");
  }

  @Test
  void aMissingTopicIsNamedAndNotCreated() throws Exception {
    client("topics", "--create", "--topic", "present");

    ToolRun bounded = client("consume", "--topic", "presnt", "--from-beginning", "--until-end");
    assertThat(bounded.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(bounded.err()).contains("there is no topic 'presnt'; did you mean 'present'?");
    ToolRun waiting = client("consume", "--topic", "presnt", "--timeout-ms", "300");
    assertThat(waiting.exitCode()).isEqualTo(ExitCode.OK);
    assertThat(waiting.err()).contains("did you mean 'present'?", "Waiting until it is created");
    assertThat(client("topics", "--list").out().lines()).doesNotContain("presnt");
    assertThat(client("configs", "--describe", "--topic", "presnt").err())
        .contains("there is no topic 'presnt'");

    ToolRun produced = run("one\n", "produce", "--topic", "later");
    assertThat(produced.exitCode()).as(produced.err()).isEqualTo(ExitCode.OK);
    assertThat(produced.err()).contains("there is no topic 'later': it will be created");
    assertThat(client("consume", "--topic", "later", "--partition", "7").err())
        .contains("has no partition 7");
  }

  @Test
  void aConsumerOfAMissingTopicGetsItsFirstRecord() throws Exception {
    CompletableFuture<Void> waits = new CompletableFuture<>();
    StringWriter err =
        new StringWriter() {
          @Override
          public void flush() {
            if (toString().contains("Waiting until it is created")) {
              waits.complete(null);
            }
          }
        };
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    String[] consume = {
      "consume", "--bootstrap-server", servers, "--topic", "awaited", "--max-messages", "1"
    };
    CompletableFuture<Integer> reader =
        Background.supply(() ->
            Ritsem.run(
                new Console(new ByteArrayInputStream(new byte[0]), out),
                new PrintWriter(err),
                consume));

    waits.get(WAIT_SECONDS, TimeUnit.SECONDS);
    run("first\nsecond\n", "produce", "--topic", "awaited");

    assertThat(reader.get(WAIT_SECONDS, TimeUnit.SECONDS)).isEqualTo(ExitCode.OK);
    assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo("first\n");
  }

  @Test
  @Timeout(60) // "consume --group G | head -1" once took half a minute to end
  void aClosedPipeEndsAConsumerAndOnlyPrintedRecordsCount() {
    run("one\ntwo\nthree\n", "produce", "--topic", "piped");
    for (String[] more : new String[][] {{}, {"--group", "other"}, {"--group", "piped"}}) {
      List<String> arguments =
          new ArrayList<>(List.of("consume", "--bootstrap-server", servers, "--topic", "piped"));
      arguments.add("--from-beginning");
      arguments.addAll(List.of(more));
      OutputStream closesAfterOne =
          new OutputStream() {
            private int lines;

            @Override
            public void write(int value) throws IOException {
              if (lines == 1) {
                throw new IOException("Broken pipe");
              }
              lines += value == '\n' ? 1 : 0;
            }
          };

      ToolRun run =
          ToolRun.into(new StandardOutput(closesAfterOne, true), arguments.toArray(String[]::new));

      assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
      // A busy machine may need more than a second for a response.
      assertThat(run.err().lines()).allMatch(line -> line.startsWith("waiting for "));
    }
    assertThat(client("groups", "--describe", "--group", "piped").out())
        .containsPattern("piped +piped +0 +1 +3 +2");
  }

  @Test
  void aTooLargeRecordFailsTheCommandWithTheBrokersMessage() {
    client("topics", "--create", "--topic", "small", "--config", "max.message.bytes=1000");

    ToolRun run = run("x".repeat(5_000) + "\n", "produce", "--topic", "small");

    assertThat(run.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(run.err())
        .contains("small-0", "larger than the max message size")
        .doesNotContain("\tat ");
  }

  @Test
  void theBenchmarkPrintsRatesOfBothDirections() {
    ToolRun run = client("bench", "--records", "2000", "--record-size", "100", "--topic", "bench");

    assertThat(run.exitCode()).as(run.err()).isEqualTo(ExitCode.OK);
    assertThat(run.out()).contains("written", "2,000 records", "read", "records/s", "p99");
  }

  private static ToolRun client(String command, String... arguments) {
    return run("", command, arguments);
  }

  private static ToolRun run(String input, String command, String... arguments) {
    return ToolRun.at(servers, input, command, arguments);
  }
}
