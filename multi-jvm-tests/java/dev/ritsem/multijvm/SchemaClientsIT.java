package dev.ritsem.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testkit.FreePorts;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compatibility with the clients of the schema registry for Python and Node.js. Each reads what the
 * others have written, in all formats, while the node reads the records, too, to validate them.
 */
@Tag("nightly")
@Timeout(900)
class SchemaClientsIT {
  /** Records of Confluent's Python client with the GUID of their schema in a header. */
  private static final String IN_HEADERS = "python-headers";

  @RegisterExtension static final RealNodes NODES = new RealNodes();
  @TempDir static Path directory;
  private static RealNode node;
  private static String registry;

  @BeforeAll
  static void startNode() {
    int port = FreePorts.next();
    registry = "http://127.0.0.1:" + port;
    node =
        NODES.start(
            directory,
            NodeOptions.defaults()
                .with("ritsem.http.address", "127.0.0.1:" + FreePorts.next())
                .with("ritsem.registry.port", Integer.toString(port))
                .with("ritsem.rest.port", "0"));
  }

  /** The programs check all responses, and print a line for each. */
  @ParameterizedTest
  @EnumSource(mode = Mode.EXCLUDE, names = "KAFKAJS")
  void confluentsClientsFindAllOfTheirApi(SchemaClient client) {
    assertThat(client.run("api", registry).out().lines()).endsWith("gone for good");
  }

  @ParameterizedTest
  @ValueSource(strings = {"avro", "json", "protobuf"})
  void clientsReadTheRecordsOfEachOther(String format) {
    String python = SchemaClient.PYTHON.label();
    String confluent = SchemaClient.CONFLUENT.label();
    String kafkajs = SchemaClient.KAFKAJS.label();
    for (String writer : new String[] {python, IN_HEADERS, confluent, kafkajs}) {
      boolean isComplete = isComplete(format, writer);
      Clients.createTopic(
          node,
          format + "-" + writer,
          1,
          Map.of("ritsem.value.schema.validation", isComplete ? "full" : "none"));
    }
    for (SchemaClient writer : SchemaClient.values()) {
      writer.run("write", registry, node, format);
    }

    if (isComplete(format, kafkajs)) {
      SchemaClient.PYTHON.run(
          "read", registry, node, format, python, IN_HEADERS, confluent, kafkajs);
      SchemaClient.CONFLUENT.run(
          "read", registry, node, format, python, IN_HEADERS, confluent, kafkajs);
      SchemaClient.KAFKAJS.run("read", registry, node, format, python, confluent, kafkajs);
    } else {
      SchemaClient.PYTHON.run("read", registry, node, format, python, IN_HEADERS, confluent);
      SchemaClient.CONFLUENT.run("read", registry, node, format, python, IN_HEADERS, confluent);
      SchemaClient.KAFKAJS.run("read", registry, node, format, kafkajs);
    }
  }

  /** The client of KafkaJS writes Protobuf without the position of the message in its file. */
  private static boolean isComplete(String format, String writer) {
    return !format.equals("protobuf") || !writer.equals(SchemaClient.KAFKAJS.label());
  }
}
