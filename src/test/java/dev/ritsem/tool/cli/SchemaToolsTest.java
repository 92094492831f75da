package dev.ritsem.tool.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testkit.BootstrapServers;
import dev.ritsem.testkit.RitsemTest;
import dev.ritsem.tool.cli.command.ExitCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The command for schemas, and how the other tools use them. */
@RitsemTest
@Timeout(120)
class SchemaToolsTest {
  private static final String RIDE =
      "{\"type\":\"record\",\"name\":\"Ride\",\"fields\":[{\"name\":\"km\",\"type\":\"int\"}]}";
  private static final String LONGER_RIDE =
      RIDE.replace("}]}", "},{\"name\":\"city\",\"type\":\"string\",\"default\":\"\"}]}");

  @TempDir static Path directory;

  private static String servers = "";

  @BeforeAll
  static void nodeStarted(@BootstrapServers String started) {
    servers = started;
  }

  private static ToolRun schemas(String command, String... arguments) {
    List<String> all = new ArrayList<>(List.of("schemas", command, "--bootstrap-server", servers));
    all.addAll(List.of(arguments));
    return ToolRun.of(all.toArray(String[]::new));
  }

  private static String file(String name, String schema) throws IOException {
    return Files.writeString(directory.resolve(name), schema).toString();
  }

  @Test
  void aSchemaIsRegisteredComparedAndDeleted() throws IOException {
    String ride = file("ride.avsc", RIDE);
    String longer = file("longer.avsc", LONGER_RIDE);

    assertThat(schemas("register", "trips-value", ride).out())
        .contains("The schema is registered under trips-value as version 1, with id ");
    assertThat(schemas("check", "trips-value", longer).out()).contains("is compatible with");
    ToolRun refused = schemas("check", "trips-value", file("int.avsc", "\"int\""));
    assertThat(refused.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(refused.out()).contains("is not compatible with", "- The new schema cannot");
    assertThat(schemas("register", "trips-value", longer).exitCode()).isEqualTo(ExitCode.OK);

    assertThat(schemas("list", "trips").out()).containsPattern("trips-value +2 +\\d+ +AVRO");
    assertThat(schemas("show", "trips-value", "1").out())
        .contains("\"name\" : \"km\"")
        .doesNotContain("city");
    assertThat(schemas("diff", "trips-value").out())
        .containsPattern("(?m)^\\+ .*\"name\" : \"city\"")
        .containsPattern("(?m)^ {2}.*\"name\" : \"km\"");

    assertThat(schemas("delete", "trips-value", "1").out()).contains("Deleted from trips-value: 1");
    assertThat(schemas("delete", "trips-value").out()).contains("Deleted from trips-value: [2]");
    ToolRun missing = schemas("show", "trips-value");
    assertThat(missing.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(missing.err()).contains("Subject 'trips-value' not found.");
  }

  @Test
  void valuesInJsonAreWrittenWithTheSchemaOfTheirTopic() throws Exception {
    schemas("register", "tours-value", file("tours.avsc", RIDE));
    ToolRun.at(servers, "", "topics", "--create", "--topic", "tours");

    ToolRun written =
        ToolRun.at(
            servers,
            "",
            "produce",
            "--topic",
            "tours",
            "--with-schema",
            "--file",
            file("tours.txt", "{\"km\":5}\n"));
    assertThat(written.exitCode()).as(written.err()).isEqualTo(ExitCode.OK);
    ToolRun refused =
        ToolRun.at(
            servers,
            "",
            "produce",
            "--topic",
            "tours",
            "--with-schema",
            "--file",
            file("tours.txt", "{\"km\":\"5\"}\n"));
    assertThat(refused.err()).contains("the value.km must be int, but is \"5\"");

    assertThat(ToolRun.at(servers, "", "tail", "tours", "--since", "start").out())
        .endsWith(" {\"km\":5}\n");
  }

  @Test
  void recordsAreShownWithTheirSchemasWithoutAnySetting() throws Exception {
    String registered =
        schemas("register", "rides-value", file("rides.avsc", RIDE), "--output", "json").out();
    int id = Integer.parseInt(registered.replaceAll("(?s).*\"id\" : (\\d+).*", "$1"));
    try (KafkaProducer<byte[], byte[]> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", servers),
            new ByteArraySerializer(),
            new ByteArraySerializer())) {
      // A number that looks as if it had a schema, and a ride of 5 km.
      byte[] number = ByteBuffer.allocate(Long.BYTES).putLong((long) id << 24 | 0x2a2b2c).array();
      byte[] ride = ByteBuffer.allocate(6).put((byte) 0).putInt(id).put((byte) 10).array();
      producer.send(new ProducerRecord<>("rides", number, ride)).get(60, TimeUnit.SECONDS);
    }

    ToolRun consumed =
        ToolRun.at(
            servers,
            "",
            "consume",
            "--topic",
            "rides",
            "--from-beginning",
            "--max-messages",
            "1",
            "--property",
            "print.key=true");
    assertThat(consumed.out()).endsWith("*+,\t{\"km\":5}\n");
    assertThat(consumed.err()).doesNotContain("Could not decode");
    assertThat(ToolRun.at(servers, "", "tail", "rides", "--since", "start").out())
        .endsWith(" {\"km\":5}\n");
  }
}
