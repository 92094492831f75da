package dev.ritsem.tool.cli.cluster;

import dev.ritsem.client.internal.diagnostics.BalanceView;
import dev.ritsem.client.internal.diagnostics.BalanceView.NextMove;
import dev.ritsem.client.internal.diagnostics.BalanceView.NodeLoad;
import dev.ritsem.client.internal.diagnostics.ClusterState;
import dev.ritsem.client.internal.diagnostics.Quantities;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.output.TextTable;
import dev.ritsem.wire.calls.BalancePlan.Obstacle;
import dev.ritsem.wire.calls.BalancerCommand;
import dev.ritsem.wire.calls.BalancerCommand.Command;
import dev.ritsem.wire.calls.BalancerStatus.Phase;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;

/** Shows and controls the balancer. */
@picocli.CommandLine.Command(
    name = "balance",
    description = {
      "Show and control the partition balancer.",
      "By default, the balancer fills new nodes and replaces the replicas of lost nodes.",
      "With ritsem.balance=load, it also balances disk usage and traffic."
    },
    footer = {
      "",
      "Examples:",
      "  ritsem balance            show the status and the load of each node",
      "  ritsem balance --plan     show what --now would move",
      "  ritsem balance --now      rebalance all nodes once",
      "  ritsem balance --pause    stop immediately and cancel unfinished moves",
      "  ritsem balance --resume",
      "",
      "To exclude topics from balancing (a trailing * matches a prefix):",
      "  ritsem configs --alter --broker-defaults \\",
      "      --add-config 'ritsem.balance.excluded.topics=[audit,pinned-*]'",
      "",
      "Exit codes: 0 success; 1 a necessary move is blocked."
    })
public final class BalanceCommand extends DiagnosticCommand {
  @ArgGroup private @Nullable Choice choice;

  private static final class Choice {
    @Option(names = "--plan", description = "Show the moves that would balance all nodes.")
    private boolean plan;

    @Option(
        names = "--now",
        description = "Rebalance all nodes once. Also resumes a paused balancer.")
    private boolean now;

    @Option(names = "--pause", description = "Pause the balancer immediately.")
    private boolean pause;

    @Option(names = "--resume", description = "Resume the balancer.")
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
  protected int run(ClusterSession cluster) {
    Choice chosen = choice;
    Optional<Command> command = chosen == null ? Optional.empty() : chosen.command();
    if (command.isPresent()) {
      cluster.await(
          cluster.operations().controlBalancer(new BalancerCommand(command.get(), List.of())));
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
                case START -> "Rebalancing started. Follow the progress with 'ritsem balance'.";
                case PAUSE -> "The balancer is paused. Resume it with 'ritsem balance --resume'.";
                default -> "The balancer has resumed.";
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
      out().printf("%nNo moves are needed.%n");
      return;
    }
    out()
        .printf(
            "%nPartitions that %s: %s, with %s to copy%n",
            plans ? "would move" : "will move",
            view.moveCount(),
            Quantities.bytes(view.copiedBytes()));
    TextTable moves = new TextTable(List.of("PARTITION", "FROM", "TO", "BECAUSE"));
    for (NextMove one : view.moves()) {
      moves.add(List.of(one.partition(), one.from(), one.to(), one.because()));
    }
    moves.print(out());
    if (view.moveCount() > view.moves().size()) {
      out().printf("... and %s more%n", view.moveCount() - view.moves().size());
    }
  }
}
