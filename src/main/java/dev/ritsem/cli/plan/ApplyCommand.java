package dev.ritsem.cli.plan;

import dev.ritsem.cli.tool.AnnouncedWait;
import dev.ritsem.cli.tool.Console;
import dev.ritsem.cli.tool.ExitCode;
import dev.ritsem.cli.tool.Launcher;
import dev.ritsem.cli.tool.StandardOutput;
import dev.ritsem.cli.tool.ToolException;
import dev.ritsem.plan.Change;
import dev.ritsem.plan.ChangeRun;
import dev.ritsem.plan.ClusterServices;
import dev.ritsem.plan.KafkaClusterWriter;
import dev.ritsem.plan.PasswordSource;
import dev.ritsem.plan.Plan;
import dev.ritsem.plan.WantedCluster;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Changes a cluster until it is as files say. */
@Command(
    name = "apply",
    description = {
      "Change a cluster so that it is as files say: topics, users, quotas, ACLs,",
      "schemas, connectors.",
      "Shows the changes and asks first. What the files do not name stays."
    },
    footer = {
      "",
      "Examples:",
      "  ritsem apply -f cluster/",
      "  ritsem apply -f cluster/ --yes                     in a pipeline",
      "  ritsem apply -f logs.yaml --delete records         also with a shorter retention",
      "  ritsem apply -f cluster/ --owner team-a --delete topics",
      "                                                     and without the topics whose files are gone",
      "",
      "It can be interrupted and repeated at any time.",
      "",
      "Exit codes: 0 the cluster is as the files say; 1 something is missing; 5 no broker answered."
    })
public final class ApplyCommand extends FilesCommand {
  private static final Duration PAUSE = Duration.ofMillis(100);

  /** Brokers hear of changes one after the other. */
  private static final int CHECKS_MAX = 100;

  private static final Set<String> YES = Set.of("y", "yes");

  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask.")
  private boolean agreed;

  @Option(
      names = "--passwords",
      paramLabel = "DIR",
      description =
          "Generate passwords for new users whose files name none, and keep each in a file here.")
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
          "standard output was closed before the end; '%s' shows what is left"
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
              "the controller to make %s; it needs a majority of the voters"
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
    out().printf("Make %s? [y/N] ", PlanOutput.changes(changes));
    out().flush();
    try {
      String answer =
          new BufferedReader(new InputStreamReader(console().in(), StandardCharsets.UTF_8))
              .readLine();
      if (answer == null) {
        throw new ToolException(
            ExitCode.USAGE, "nobody answers on standard input: give --yes. Nothing was changed");
      }
      return YES.contains(answer.strip().toLowerCase(Locale.ROOT));
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot read the answer", e);
    }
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
                "the cluster does not respond: %s (%s). Run the command again to continue"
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
        .map(change -> "the cluster still does not show this: " + change.title())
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
      out().println("The other changes are made. Remove the cause, and run the command again.");
    } else {
      if (!plan.changes().isEmpty()) {
        out().printf("Made %s. ", PlanOutput.changes(plan.changes().size()));
      }
      out()
          .println(
              plan.refused().isEmpty()
                  ? "The cluster is as the files say."
                  : "What is left needs --delete, as above.");
    }
  }
}
