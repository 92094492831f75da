package dev.ritsem.tool.cli.plan;

import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.RitsemCommand;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connect.WorkerOption;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.connection.ConnectionOptions;
import dev.ritsem.tool.cli.output.AnnouncedWait;
import dev.ritsem.tool.cli.output.Console;
import dev.ritsem.tool.cli.output.JsonObject;
import dev.ritsem.tool.cli.output.OutputOption;
import dev.ritsem.tool.plan.ClusterFiles;
import dev.ritsem.tool.plan.ClusterServices;
import dev.ritsem.tool.plan.ConnectCluster;
import dev.ritsem.tool.plan.DeletedTopics;
import dev.ritsem.tool.plan.Deletion;
import dev.ritsem.tool.plan.KafkaClusterWriter;
import dev.ritsem.tool.plan.PasswordSource;
import dev.ritsem.tool.plan.Plan;
import dev.ritsem.tool.plan.PlanCheck;
import dev.ritsem.tool.plan.PlanOptions;
import dev.ritsem.tool.plan.Planner;
import dev.ritsem.tool.plan.PresentClusterReader;
import dev.ritsem.tool.plan.SchemaSubjects;
import dev.ritsem.tool.plan.WantedCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.security.JaasContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Base of the commands that compare files with a cluster. */
abstract class FilesCommand extends RitsemCommand {

  private final Console console;

  @Mixin private ConnectionOptions connection = new ConnectionOptions();
  @Mixin private WorkerOption worker = new WorkerOption();

  @Option(
      names = {"-f", "--file"},
      paramLabel = "FILE",
      required = true,
      description =
          "A file or directory with KafkaTopic, KafkaUser, KafkaConnector and "
              + "SchemaRegistrySubject resources, or - for standard input. May be repeated.")
  private List<String> files = new ArrayList<>();

  @Option(
      names = "--delete",
      paramLabel = "KIND",
      split = ",",
      description =
          "Deletions to allow (default: none): records (through a shorter retention), "
              + "replicas, and any settings, quotas, acls or topics (requires --owner) that are "
              + "not in the files.")
  private Set<Deletion> deletions = EnumSet.noneOf(Deletion.class);

  @Option(
      names = "--owner",
      paramLabel = "NAME",
      description =
          "An owner name for these files. Topics that they create cannot be changed or "
              + "deleted by files with a different owner.")
  private @Nullable String owner;

  @Mixin private OutputOption output = new OutputOption();

  FilesCommand(Console console) {
    this.console = console;
  }

  /** Runs the command; returns one of {@link ExitCode}. */
  abstract int run(ClusterServices services, WantedCluster wanted);

  @Override
  public final Integer call() throws IOException {
    if (deletions.contains(Deletion.TOPICS) && owner == null) {
      throw new ToolException(
          ExitCode.USAGE,
          "--delete topics requires --owner: only topics created with that owner are deleted");
    }
    // Perhaps of a variable that a script has not set: these would be the files of this directory.
    if (files.contains("") || "".equals(owner)) {
      throw new ToolException(ExitCode.USAGE, "--file and --owner must not be empty");
    }
    WantedCluster wanted = ClusterFiles.read(files, console.in());
    try (ClusterSession cluster = ClusterSession.openForDiagnostics(connection)) {
      try {
        return run(
            new ClusterServices(
                cluster.admin(),
                new SchemaSubjects(cluster.registry()),
                new ConnectCluster(worker.rest())),
            wanted);
      } catch (TimeoutException e) {
        throw cluster.notResponded(e);
      }
    }
  }

  /**
   * Does something that waits for the cluster, and says so if it lasts.
   *
   * @param subject the end of the sentence "waiting for ..."
   */
  final <T> T announced(String subject, Supplier<T> work) {
    return new AnnouncedWait(err(), subject, connection.timeout()).during(work);
  }

  /** Reads the cluster, and lets it check the changes without making them. */
  final Plan checked(
      ClusterServices services, WantedCluster wanted, PasswordSource passwords, boolean isTrusted) {
    Plan plan = compare(services, wanted);
    return announced(
        "the controller to check %s; it needs a majority of the voters"
            .formatted(PlanOutput.changes(plan.changes().size())),
        () ->
            DeletedTopics.describe(
                PlanCheck.check(
                    plan, wanted, new KafkaClusterWriter(services, passwords, true), isTrusted),
                services.admin()));
  }

  final Console console() {
    return console;
  }

  final boolean printsText() {
    return output.isTable();
  }

  final void print(JsonObject result) {
    output.print(result);
  }

  final Set<Deletion> deletions() {
    return deletions;
  }

  /** Reads the cluster and compares it with the files. */
  final Plan compare(ClusterServices services, WantedCluster wanted) {
    return Planner.compare(
        wanted,
        announced(
            "the cluster's configuration",
            () -> new PresentClusterReader(services).comparedWith(wanted, owner != null)),
        new PlanOptions(deletions, owner, self()));
  }

  /** The user of this command, if it logs in with a name. */
  private @Nullable String self() {
    Map<String, String> properties = connection.adminProperties();
    String login = properties.get(SaslConfigs.SASL_JAAS_CONFIG);
    if (login == null) {
      return null;
    }
    Object name =
        JaasContext.loadClientContext(Map.of(SaslConfigs.SASL_JAAS_CONFIG, new Password(login)))
            .configurationEntries()
            .get(0)
            .getOptions()
            .get("username");
    return name == null ? null : name.toString();
  }
}
