package dev.ritsem.cli.plan;

import dev.ritsem.cli.tool.Console;
import dev.ritsem.cli.tool.ExitCode;
import dev.ritsem.plan.ClusterServices;
import dev.ritsem.plan.Plan;
import dev.ritsem.plan.WantedCluster;
import picocli.CommandLine.Command;

/** Shows how a cluster differs from files. */
@Command(
    name = "plan",
    description = {
      "Show what 'apply' would change so that a cluster is as files say. Changes nothing.",
      "The files are those of Strimzi: KafkaTopic and KafkaUser. 'export' writes them."
    },
    footer = {
      "",
      "Examples:",
      "  ritsem plan -f cluster/",
      "  ritsem plan -f cluster/ --delete acls,settings   with what the files do not name",
      "",
      "Exit codes: 0 no change; 6 changes; 1 the files have errors, or ask for the impossible."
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
        out().println("The cluster is as the files say.");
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
