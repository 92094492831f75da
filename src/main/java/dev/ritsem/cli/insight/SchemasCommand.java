package dev.ritsem.cli.insight;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import dev.ritsem.cli.tool.ExitCode;
import dev.ritsem.cli.tool.RitsemCommand;
import dev.ritsem.cli.tool.TextTable;
import dev.ritsem.cli.tool.ToolCluster;
import dev.ritsem.cli.tool.ToolException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The schemas of the cluster's registry. */
@Command(
    name = "schemas",
    description = "Show, compare, register and delete the schemas of the cluster's registry.",
    subcommands = {
      SchemasCommand.ListSchemas.class,
      SchemasCommand.Show.class,
      SchemasCommand.Diff.class,
      SchemasCommand.Check.class,
      SchemasCommand.Register.class,
      SchemasCommand.Delete.class
    },
    footer = {
      "",
      "Examples:",
      "  ritsem schemas list",
      "  ritsem schemas show orders-value",
      "  ritsem schemas check orders-value order.avsc     before a release",
      "  ritsem schemas register orders-value order.avsc",
      "  ritsem schemas diff orders-value                 the last change",
      "",
      "The values of topic 'orders' have the subject orders-value, its keys orders-key."
    })
public final class SchemasCommand extends RitsemCommand {
  private static final String LATEST = "latest";

  @Command(name = "list", description = "List the subjects with their latest versions.")
  static final class ListSchemas extends SchemaSubcommand {
    @Parameters(
        arity = "0..1",
        paramLabel = "PREFIX",
        description = "Only subjects whose names begin like this.")
    private String prefix = "";

    @Override
    int run(ToolCluster cluster) {
      JsonNode schemas =
          call(
              cluster,
              "GET /schemas",
              Map.of(),
              Map.of("latestOnly", "true", "subjectPrefix", prefix),
              NullNode.instance);
      if (!printsTable()) {
        print(schemas);
        return ExitCode.OK;
      }
      if (schemas.isEmpty()) {
        out().println("There are no schemas.");
        return ExitCode.OK;
      }
      TextTable table = new TextTable(List.of("SUBJECT", "VERSION", "ID", "TYPE"));
      for (JsonNode schema : schemas) {
        table.add(
            List.of(
                schema.path("subject").asText(),
                schema.path("version").asInt(),
                schema.path("id").asInt(),
                schema.path("schemaType").asText("AVRO")));
      }
      table.print(out());
      out().flush();
      return ExitCode.OK;
    }
  }

  @Command(name = "show", description = "Show a version of a subject.")
  static final class Show extends SchemaSubcommand.OfSubject {
    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "VERSION",
        description = "Its number (default: the latest).")
    private String version = LATEST;

    @Override
    int run(ToolCluster cluster) {
      JsonNode schema = version(cluster, subject(), version);
      if (printsTable()) {
        out().println(lines(schema));
        out().flush();
      } else {
        print(schema);
      }
      return ExitCode.OK;
    }
  }

  @Command(
      name = "diff",
      description = "Show what changed between two versions (default: the last two).")
  static final class Diff extends SchemaSubcommand.OfSubject {
    @Parameters(index = "1", arity = "0..1", paramLabel = "FROM", description = "The older one.")
    private @Nullable Integer from;

    @Parameters(index = "2", arity = "0..1", paramLabel = "TO", description = "The newer one.")
    private @Nullable Integer to;

    @Override
    int run(ToolCluster cluster) {
      JsonNode newer = version(cluster, subject(), to == null ? LATEST : to.toString());
      int older = from == null ? before(cluster, newer.path("version").asInt()) : from;
      List<String> differences =
          LineDifferences.of(
              lines(version(cluster, subject(), Integer.toString(older))), lines(newer));
      if (printsTable()) {
        differences.forEach(out()::println);
      } else {
        print(differences);
      }
      out().flush();
      return ExitCode.OK;
    }

    private int before(ToolCluster cluster, int version) {
      int before = 0;
      for (JsonNode one :
          get(cluster, "/subjects/{subject}/versions", Map.of("subject", subject()))) {
        before = one.asInt() < version ? one.asInt() : before;
      }
      if (before == 0) {
        throw new ToolException(
            ExitCode.FAILED, "%s has no version before %d".formatted(subject(), version));
      }
      return before;
    }
  }

  @Command(
      name = "check",
      description = "Check whether a subject takes a schema, without registering it.",
      footer = {"", "Exit codes: 0 yes; 1 no, with the reasons."})
  static final class Check extends SchemaSubcommand.WithFile {
    @Override
    int run(ToolCluster cluster) {
      JsonNode result =
          call(
              cluster,
              "POST /compatibility/subjects/{subject}/versions",
              Map.of("subject", subject()),
              Map.of("verbose", "true"),
              body());
      boolean compatible = result.path("is_compatible").asBoolean();
      if (!printsTable()) {
        print(result);
      } else if (compatible) {
        out().printf("%s takes this schema.%n", subject());
      } else {
        out().printf("%s does not take this schema:%n", subject());
        result.path("messages").forEach(message -> out().println("- " + message.asText()));
      }
      out().flush();
      return compatible ? ExitCode.OK : ExitCode.FAILED;
    }
  }

  @Command(name = "register", description = "Register a schema, unless the subject has it.")
  static final class Register extends SchemaSubcommand.WithFile {
    @Override
    int run(ToolCluster cluster) {
      JsonNode result =
          call(
              cluster,
              "POST /subjects/{subject}/versions",
              Map.of("subject", subject()),
              Map.of(),
              body());
      if (printsTable()) {
        out()
            .printf(
                "%s has this schema as version %d, with id %d.%n",
                subject(), result.path("version").asInt(), result.path("id").asInt());
        out().flush();
      } else {
        print(result);
      }
      return ExitCode.OK;
    }
  }

  @Command(
      name = "delete",
      description = {
        "Delete a version, or all of a subject.",
        "Records with them stay readable until they are deleted once more with --permanent."
      })
  static final class Delete extends SchemaSubcommand.OfSubject {
    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "VERSION",
        description = "Its number (default: all).")
    private @Nullable Integer version;

    @Option(
        names = "--permanent",
        description = "Remove for good what was deleted before: its records become unreadable.")
    private boolean permanent;

    @Override
    int run(ToolCluster cluster) {
      Map<String, String> parameters = Map.of("permanent", Boolean.toString(permanent));
      JsonNode deleted =
          version == null
              ? call(
                  cluster,
                  "DELETE /subjects/{subject}",
                  Map.of("subject", subject()),
                  parameters,
                  NullNode.instance)
              : call(
                  cluster,
                  "DELETE /subjects/{subject}/versions/{version}",
                  Map.of("subject", subject(), "version", version.toString()),
                  parameters,
                  NullNode.instance);
      if (printsTable()) {
        out().printf("Deleted of %s: %s%n", subject(), deleted);
        out().flush();
      } else {
        print(deleted);
      }
      return ExitCode.OK;
    }
  }
}
