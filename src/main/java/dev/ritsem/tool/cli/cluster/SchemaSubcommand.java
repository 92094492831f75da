package dev.ritsem.tool.cli.cluster;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.ritsem.base.file.FileFaults;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.wire.registryclient.RegistryException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Base of the commands for the cluster's schema registry. */
abstract class SchemaSubcommand extends DiagnosticCommand {
  private static final JsonMapper JSON = JsonMapper.builder().build();

  /** Calls the registry; what it rejects ends the command with its reason. */
  static JsonNode call(
      ClusterSession cluster,
      String operation,
      Map<String, String> values,
      Map<String, String> parameters,
      JsonNode body) {
    try {
      return cluster.await(cluster.registry().call(operation, values, parameters, body));
    } catch (RegistryException e) {
      throw new ToolException(ExitCode.FAILED, String.valueOf(e.getMessage()), e);
    }
  }

  static JsonNode get(ClusterSession cluster, String path, Map<String, String> values) {
    return call(cluster, "GET " + path, values, Map.of(), NullNode.instance);
  }

  /** A version with its text. */
  static JsonNode version(ClusterSession cluster, String subject, String version) {
    return get(
        cluster,
        "/subjects/{subject}/versions/{version}",
        Map.of("subject", subject, "version", version));
  }

  /** The text of a schema on several lines. */
  static String lines(JsonNode schema) {
    String text = schema.path("schema").asText();
    if (schema.path("schemaType").asText("AVRO").equals("PROTOBUF")) {
      return text.stripTrailing();
    }
    try {
      return JSON.readTree(text).toPrettyString();
    } catch (JsonProcessingException e) {
      throw new ToolException(
          ExitCode.FAILED, "the registry returned a schema that is not valid JSON", e);
    }
  }

  /** A subcommand for one subject. */
  abstract static class OfSubject extends SchemaSubcommand {
    @Parameters(
        index = "0",
        paramLabel = "SUBJECT",
        description = "The subject, such as orders-value.")
    private String subject = "";

    final String subject() {
      return subject;
    }
  }

  /** A subcommand with a schema in a file. */
  abstract static class WithFile extends OfSubject {
    @Parameters(
        index = "1",
        paramLabel = "FILE",
        description = "The schema file. Protobuf files end in .proto.")
    private Path file = Path.of("");

    @Option(
        names = "--type",
        paramLabel = "TYPE",
        description =
            "AVRO, PROTOBUF or another type that the registry supports (default: inferred from the file).")
    private @Nullable String type;

    @Option(
        names = "--reference",
        paramLabel = "NAME=SUBJECT:VERSION",
        description =
            "A referenced schema, with the name under which it is imported. May be repeated.")
    private List<String> references = new ArrayList<>();

    /** The body of a request with the schema. */
    final JsonNode body() {
      ObjectNode body = JSON.createObjectNode();
      try {
        body.put("schema", Files.readString(file, StandardCharsets.UTF_8));
      } catch (IOException e) {
        throw new ToolException(
            ExitCode.USAGE,
            "cannot read %s: %s".formatted(file, FileFaults.find(e).orElse(e.toString())),
            e);
      }
      if (type != null) {
        body.put("schemaType", type);
      } else if (file.toString().endsWith(".proto")) {
        body.put("schemaType", "PROTOBUF");
      }
      for (String reference : references) {
        int name = reference.indexOf('=');
        int version = reference.lastIndexOf(':');
        if (name < 1 || version < name || !reference.substring(version + 1).matches("\\d{1,9}")) {
          throw new ToolException(
              ExitCode.USAGE, "--reference must be NAME=SUBJECT:VERSION, not " + reference);
        }
        body.withArray("references")
            .addObject()
            .put("name", reference.substring(0, name))
            .put("subject", reference.substring(name + 1, version))
            .put("version", Integer.parseInt(reference.substring(version + 1)));
      }
      return body;
    }
  }
}
