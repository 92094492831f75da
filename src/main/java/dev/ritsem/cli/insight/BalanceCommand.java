package dev.ritsem.cli.insight;

import dev.ritsem.calls.BalancePlan.Obstacle;
import dev.ritsem.calls.BalancerCommand;
import dev.ritsem.calls.BalancerCommand.Command;
import dev.ritsem.calls.BalancerStatus.Phase;
import dev.ritsem.cli.tool.ExitCode;
import dev.ritsem.cli.tool.TextTable;
import dev.ritsem.cli.tool.ToolCluster;
import dev.ritsem.insight.BalanceView;
import dev.ritsem.insight.BalanceView.NextMove;
import dev.ritsem.insight.BalanceView.NodeLoad;
import dev.ritsem.insight.ClusterState;
import dev.ritsem.insight.Quantities;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;

/** Shows and controls the balancer. */
@picocli.CommandLine.Command(
    name = "balance",
    description = {
      "Show what the balancer does, and why partitions stay where they are.",
      "By itself it fills new nodes and replaces the replicas of lost ones; the setting",
      "ritsem.balance=load has it even out disks and traffic, too."
    },
    footer = {
      "",
      "Examples:",
      "  ritsem balance            the state, and the loads of the nodes",
      "  ritsem balance --plan     what --now would move",
      "  ritsem balance --now      evens out all nodes once",
      "  ritsem balance --pause    stops at once; unfinished copies are dropped",
      "  ritsem balance --resume",
      "",
      "To leave topics where they are (a * at the end makes a name a prefix):",
      "  ritsem configs --alter --broker-defaults --add-config ritsem.balance.excluded.topics=[audit,pinned-*]",
      "",
      "Exit codes: 0 done; 1 something should move and cannot."
    })
public final class BalanceCommand extends InsightCommand {
  @ArgGroup private @Nullable Choice choice;

  private static final class Choice {
    @Option(names = "--plan", description = "Show what would move to even out all nodes.")
    private boolean plan;

    @Option(names = "--now", description = "Even out all nodes once. Ends a pause.")
    private boolean now;

    @Option(names = "--pause", description = "Stop at once, until you resume.")
    private boolean pause;

    @Option(names = "--resume", description = "End a pause.")
    private boolean resume;

    /** Empty if nothing is to change. */
    private Optional<Command> command() {
      if (now) {
        return Optional.of(Command.START);
      } else if (pause) {
        return Optional.of(Command.PAUSE);
      }
      return resume ? Optional.of(Command.RESUME) : Optional.empty();
    }
  }

  @Override
  int run(ToolCluster cluster) {
    Choice chosen = choice;
    Optional<Command> command = chosen == null ? Optional.empty() : chosen.command();
    if (command.isPresent()) {
      cluster.await(cluster.admin().controlBalancer(new BalancerCommand(command.get(), List.of())));
      return confirm(command.get());
    }
    boolean plans = chosen != null && chosen.plan;
    ClusterState state = cluster.state();
    BalanceView report =
        BalanceView.of(
            cluster.await(
                cluster
                    .monitor()
                    .balancerPlan(
                        state, plans ? new BalancerCommand(Command.START, List.of()) : null)));
    if (printsTable()) {
      table(report, plans);
    } else {
      print(report);
    }
    return report.phase() == Phase.STUCK ? ExitCode.FAILED : ExitCode.OK;
  }

  private int confirm(Command command) {
    if (printsTable()) {
      out()
          .println(
              switch (command) {
                case START -> "Replicas move until all nodes have their share: 'ritsem balance'.";
                case PAUSE -> "Nothing moves until 'ritsem balance --resume'.";
                default -> "The balancer continues.";
              });
      out().flush();
    } else {
      print(command);
    }
    return ExitCode.OK;
  }

  private void table(BalanceView view, boolean plans) {
    out().printf("Balancer: %s.%n%n", view.text());
    TextTable nodes =
        new TextTable(
            List.of(
                "NODE",
                "REPLICAS",
                "LEADS",
                "DATA",
                "IN/S",
                "OUT/S",
                "REPLICAS THEN",
                "DATA THEN"));
    for (NodeLoad one : view.nodes()) {
      nodes.add(
          List.of(
              one.node(),
              one.replicas(),
              one.leads(),
              Quantities.bytes(one.bytes()),
              Quantities.bytes(one.bytesIn()),
              Quantities.bytes(one.bytesOut()),
              one.replicasThen(),
              Quantities.bytes(one.bytesThen())));
    }
    nodes.print(out());
    moves(view, plans);
    for (Obstacle one : view.obstacles()) {
      out().printf("%n%s: %s.%n  Next: %s%n", one.subject(), one.reason(), one.remedy());
    }
    out().flush();
  }

  private void moves(BalanceView view, boolean plans) {
    if (view.moveCount() == 0) {
      out().printf("%nNothing has to move.%n");
      return;
    }
    out()
        .printf(
            "%nPartitions that %s: %d, with %s to copy%n",
            plans ? "would move" : "will move",
            view.moveCount(),
            Quantities.bytes(view.copiedBytes()));
    TextTable moves = new TextTable(List.of("PARTITION", "FROM", "TO", "BECAUSE"));
    for (NextMove one : view.moves()) {
      moves.add(List.of(one.partition(), one.from(), one.to(), one.because()));
    }
    moves.print(out());
    if (view.moveCount() > view.moves().size()) {
      out().printf("... and %d more%n", view.moveCount() - view.moves().size());
    }
  }
}
