package dev.ritsem.tool.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.RitsemCommand;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.output.TextTable;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The schemas of the cluster's registry. */
@Command(
    name = "schemas",
    description = "Show, compare, register and delete schemas in the cluster's schema registry.",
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
      "  ritsem schemas check orders-value order.avsc     check compatibility before a release",
      "  ritsem schemas register orders-value order.avsc",
      "  ritsem schemas diff orders-value                 show the latest change",
      "",
      "The topic 'orders' uses the subject orders-value for values and orders-key for keys."
    })
public final class SchemasCommand extends RitsemCommand {
  private static final String LATEST = "latest";

  @Command(name = "list", description = "List the subjects with their latest versions.")
  static final class ListSchemas extends SchemaSubcommand {
    @Parameters(
        arity = "0..1",
        paramLabel = "PREFIX",
        description = "List only subjects with this prefix.")
    private String prefix = "";

    @Override
    protected int run(ClusterSession cluster) {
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
        description = "The version number (default: the latest).")
    private String version = LATEST;

    @Override
    protected int run(ClusterSession cluster) {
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
    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "FROM",
        description = "The older version.")
    private @Nullable Integer from;

    @Parameters(index = "2", arity = "0..1", paramLabel = "TO", description = "The newer version.")
    private @Nullable Integer to;

    @Override
    protected int run(ClusterSession cluster) {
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

    private int before(ClusterSession cluster, int version) {
      int before = 0;
      for (JsonNode one :
          get(cluster, "/subjects/{subject}/versions", Map.of("subject", subject()))) {
        before = one.asInt() < version ? one.asInt() : before;
      }
      if (before == 0) {
        throw new ToolException(
            ExitCode.FAILED, "%s has no version before %s".formatted(subject(), version));
      }
      return before;
    }
  }

  @Command(
      name = "check",
      description = "Check whether a schema is compatible with a subject, without registering it.",
      footer = {"", "Exit codes: 0 compatible; 1 incompatible."})
  static final class Check extends SchemaSubcommand.WithFile {
    @Override
    protected int run(ClusterSession cluster) {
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
        out().printf("The schema is compatible with %s.%n", subject());
      } else {
        out().printf("The schema is not compatible with %s:%n", subject());
        result.path("messages").forEach(message -> out().println("- " + message.asText()));
      }
      out().flush();
      return compatible ? ExitCode.OK : ExitCode.FAILED;
    }
  }

  @Command(
      name = "register",
      description = "Register a schema under a subject, unless it is already registered.")
  static final class Register extends SchemaSubcommand.WithFile {
    @Override
    protected int run(ClusterSession cluster) {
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
                "The schema is registered under %s as version %s, with id %s.%n",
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
        "Delete one version or all versions of a subject.",
        "This is a soft delete: records remain readable until you repeat it with --permanent."
      })
  static final class Delete extends SchemaSubcommand.OfSubject {
    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "VERSION",
        description = "The version number (default: all).")
    private @Nullable Integer version;

    @Option(
        names = "--permanent",
        description =
            "Permanently delete a soft-deleted schema. Records that use it can no longer be decoded.")
    private boolean permanent;

    @Override
    protected int run(ClusterSession cluster) {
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
        out().printf("Deleted from %s: %s%n", subject(), deleted);
        out().flush();
      } else {
        print(deleted);
      }
      return ExitCode.OK;
    }
  }
}
