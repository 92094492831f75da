package dev.ritsem.cli.insight;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.ritsem.cli.tool.ConnectionOptions;
import dev.ritsem.cli.tool.ExitCode;
import dev.ritsem.cli.tool.RitsemCommand;
import dev.ritsem.cli.tool.ToolCluster;
import dev.ritsem.cli.tool.ToolException;
import java.io.UncheckedIOException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Base of the operator's commands: the cluster, and the output as table, JSON or YAML. */
abstract class InsightCommand extends RitsemCommand {
  /** Made when it is needed, because it takes a seventh of the time of a command. */
  private static final class Json {
    static final JsonMapper MAPPER =
        JsonMapper.builder().serializationInclusion(JsonInclude.Include.NON_NULL).build();
  }

  enum Output {
    TABLE,
    JSON,
    YAML
  }

  @Mixin private ConnectionOptions connection = new ConnectionOptions();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "table|json|yaml",
      description = "Output format (default: table).")
  private Output output = Output.TABLE;

  /** Runs the command; returns one of {@link ExitCode}. */
  abstract int run(ToolCluster cluster);

  @Override
  public final Integer call() {
    ToolCluster opened;
    try {
      opened = ToolCluster.open(connection);
    } catch (ToolException e) {
      if (e.exitCode() != ExitCode.UNREACHABLE) {
        throw e;
      }
      return runWithoutCluster(e);
    }
    try (ToolCluster cluster = opened) {
      return run(cluster);
    }
  }

  /** Runs the command although no broker has responded. Most commands cannot. */
  int runWithoutCluster(ToolException reason) {
    throw reason;
  }

  final ConnectionOptions connection() {
    return connection;
  }

  final boolean printsTable() {
    return output == Output.TABLE;
  }

  /** Prints a value as JSON on several lines, or as YAML. */
  final void print(Object value) {
    if (output == Output.YAML) {
      out().print(YamlText.of(Json.MAPPER.valueToTree(value)));
    } else {
      out().println(json(value, true));
    }
    out().flush();
  }

  /** Prints one of many values, on its own line or in its own document. */
  final void printEach(Object value) {
    if (output == Output.YAML) {
      out().print("---\n" + YamlText.of(Json.MAPPER.valueToTree(value)));
    } else {
      out().println(json(value, false));
    }
    out().flush();
  }

  static String json(Object value, boolean indented) {
    try {
      return (indented
              ? Json.MAPPER.writer(SerializationFeature.INDENT_OUTPUT)
              : Json.MAPPER.writer())
          .writeValueAsString(value);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException("Cannot write JSON", e);
    }
  }
}
