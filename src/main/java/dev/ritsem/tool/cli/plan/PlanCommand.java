package dev.ritsem.tool.cli.plan;

import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.output.Console;
import dev.ritsem.tool.plan.ClusterServices;
import dev.ritsem.tool.plan.Plan;
import dev.ritsem.tool.plan.WantedCluster;
import picocli.CommandLine.Command;

/** Shows how a cluster differs from files. */
@Command(
    name = "plan",
    description = {
      "Show the changes that 'apply' would make, without making them.",
      "The files use Strimzi's KafkaTopic and KafkaUser formats. Use 'export' to generate them."
    },
    footer = {
      "",
      "Examples:",
      "  ritsem plan -f cluster/",
      "  ritsem plan -f cluster/ --delete acls,settings   also delete those not in the files",
      "",
      "Exit codes: 0 no changes; 6 changes are pending; 1 the files are invalid or cannot be applied."
    })
public final class PlanCommand extends FilesCommand {
  public PlanCommand(Console console) {
    super(console);
  }

  @Override
  int run(ClusterServices services, WantedCluster wanted) {
    Plan plan = checked(services, wanted, NewPasswords.UNCHECKED, /* isTrusted= */ false);
    PlanOutput output = new PlanOutput(plan, deletions());
    if (printsText()) {
      output.print(out());
      if (plan.isFulfilled()) {
        out().println("The cluster matches the files.");
      } else if (plan.problems().isEmpty()) {
        out().printf("'ritsem apply' would make %s.%n", PlanOutput.changes(plan.changes().size()));
      }
    } else {
      print(output.json());
    }
    return !plan.problems().isEmpty()
        ? ExitCode.FAILED
        : plan.isFulfilled() ? ExitCode.OK : ExitCode.CHANGES;
  }
}
