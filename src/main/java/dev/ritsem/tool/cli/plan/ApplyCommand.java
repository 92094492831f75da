package dev.ritsem.tool.cli.plan;

import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.Launcher;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.output.AnnouncedWait;
import dev.ritsem.tool.cli.output.Console;
import dev.ritsem.tool.cli.output.StandardOutput;
import dev.ritsem.tool.plan.Change;
import dev.ritsem.tool.plan.ChangeRun;
import dev.ritsem.tool.plan.ClusterServices;
import dev.ritsem.tool.plan.KafkaClusterWriter;
import dev.ritsem.tool.plan.PasswordSource;
import dev.ritsem.tool.plan.Plan;
import dev.ritsem.tool.plan.WantedCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Changes a cluster until it is as files say. */
@Command(
    name = "apply",
    description = {
      "Apply declarative configuration files to a cluster.",
      "The files describe topics, users, quotas, ACLs, schemas and connectors.",
      "The command asks for confirmation first. By default, anything not in the files is kept."
    },
    footer = {
      "",
      "Examples:",
      "  ritsem apply -f cluster/",
      "  ritsem apply -f cluster/ --yes                     in a pipeline",
      "  ritsem apply -f logs.yaml --delete records         allow a shorter retention",
      "  ritsem apply -f cluster/ --owner team-a --delete topics",
      "                                                     delete topics whose files were removed",
      "",
      "You can safely interrupt the command and run it again.",
      "",
      "Exit codes: 0 the cluster matches the files; 1 some changes were not applied; 5 no broker",
      "responded."
    })
public final class ApplyCommand extends FilesCommand {
  private static final Duration PAUSE = Duration.ofMillis(100);

  /** Brokers hear of changes one after the other. */
  private static final int CHECKS_MAX = 100;

  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask for confirmation.")
  private boolean agreed;

  @Option(
      names = "--passwords",
      paramLabel = "DIR",
      description =
          "Generate passwords for new users that have none, and store them in this directory.")
  private @Nullable Path passwords;

  public ApplyCommand(Console console) {
    super(console);
  }

  @Override
  int run(ClusterServices services, WantedCluster wanted) {
    try {
      return apply(services, wanted);
    } catch (StandardOutput.ReaderGoneException e) {
      throw new ToolException(
          ExitCode.FAILED,
          "standard output was closed early; '%s' shows the remaining changes"
              .formatted(Launcher.commandLine("plan")),
          e);
    }
  }

  private int apply(ClusterServices services, WantedCluster wanted) {
    if (!printsText() && !agreed) {
      throw new ToolException(ExitCode.USAGE, "--output json and --output yaml require --yes");
    }
    PasswordSource source = NewPasswords.of(System.getenv(), passwords);
    Plan plan = checked(services, wanted, source, /* isTrusted= */ true);
    PlanOutput output = new PlanOutput(plan, deletions());
    if (printsText()) {
      output.print(out());
      out().flush();
    }
    List<String> failures = new ArrayList<>(plan.problems());
    if (failures.isEmpty() && !plan.changes().isEmpty()) {
      if (!agreed && !isAgreed(plan.changes().size())) {
        out().println("Nothing was changed.");
        return ExitCode.FAILED;
      }
      failures.addAll(
          announced(
              "the controller to apply %s; it needs a majority of the voters"
                  .formatted(PlanOutput.changes(plan.changes().size())),
              () -> make(plan.changes(), new KafkaClusterWriter(services, source, false))));
      if (failures.isEmpty()) {
        failures.addAll(remaining(services, wanted));
      }
    }
    report(plan, output, failures);
    return failures.isEmpty() && plan.refused().isEmpty() ? ExitCode.OK : ExitCode.FAILED;
  }

  private boolean isAgreed(int changes) {
    return console()
        .confirm(out(), "Apply %s?".formatted(PlanOutput.changes(changes)))
        .orElseThrow(() ->
            new ToolException(
                ExitCode.USAGE,
                "cannot read a confirmation from standard input: use --yes. Nothing was changed"));
  }

  /** Makes the changes, and returns what has failed. One failure does not stop the others. */
  private List<String> make(List<Change> changes, KafkaClusterWriter cluster) {
    List<String> failures = new ArrayList<>();
    ChangeRun.of(
        changes,
        cluster,
        (change, failure) -> {
          if (failure instanceof TimeoutException || failure instanceof DisconnectException) {
            // The changes that follow would wait as long.
            throw new ToolException(
                ExitCode.UNREACHABLE,
                "the cluster is not responding: %s (%s). Run the command again to continue"
                    .formatted(change.title(), failure.getMessage()),
                failure);
          }
          failures.add("cannot %s: %s".formatted(change.title(), failure.getMessage()));
        });
    return failures;
  }

  /** Waits until the brokers show the changes; returns those that they do not show. */
  private List<String> remaining(ClusterServices services, WantedCluster wanted) {
    List<Change> left = compare(services, wanted).changes();
    for (int check = 0; check < CHECKS_MAX && !left.isEmpty(); check++) {
      AnnouncedWait.pause(PAUSE);
      left = compare(services, wanted).changes();
    }
    return left.stream()
        .map(change -> "this change is still not visible in the cluster: " + change.title())
        .toList();
  }

  private void report(Plan plan, PlanOutput output, List<String> failures) {
    if (!printsText()) {
      print(output.json().with("failures", failures));
      return;
    }
    if (!plan.problems().isEmpty()) {
      out().println("Nothing was changed. Correct the files first.");
    } else if (!failures.isEmpty()) {
      failures.forEach(failure -> out().println("Failed: " + failure));
      out().println("The other changes were applied. Fix the cause and run the command again.");
    } else {
      if (!plan.changes().isEmpty()) {
        out().printf("Applied %s. ", PlanOutput.changes(plan.changes().size()));
      }
      out()
          .println(
              plan.refused().isEmpty()
                  ? "The cluster matches the files."
                  : "The remaining changes require --delete, as shown above.");
    }
  }
}
