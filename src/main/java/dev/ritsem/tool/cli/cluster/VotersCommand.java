package dev.ritsem.tool.cli.cluster;

import dev.ritsem.client.internal.diagnostics.ClusterState;
import dev.ritsem.client.internal.diagnostics.ClusterState.Broker;
import dev.ritsem.client.internal.diagnostics.Quorum.Member;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.output.TextTable;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows and changes the voters, which keep the cluster's metadata. */
@Command(
    name = "voters",
    description = {
      "Show the voters of the controller quorum, and add or remove one at a time.",
      "To become a voter, a node must have the controller role in process.roles.",
      "A change takes a few seconds to reach all nodes."
    },
    footer = {
      "",
      "Examples:",
      "  ritsem voters",
      "  ritsem voters --add 4       once node 4 is running and has caught up on metadata",
      "  ritsem voters --remove 3    for example before its machine is replaced",
      "",
      "Exit codes: 0 success; 1 rejected."
    })
public final class VotersCommand extends DiagnosticCommand {
  @Option(names = "--add", paramLabel = "NODE", description = "Add this node to the voters.")
  private @Nullable Integer added;

  @Option(
      names = "--remove",
      paramLabel = "NODE",
      description = "Remove this node from the voters. It remains in the cluster.")
  private @Nullable Integer removed;

  @Override
  protected int run(ClusterSession cluster) {
    if (added != null && removed != null) {
      throw new ToolException(ExitCode.USAGE, "change one voter at a time");
    }
    if (added != null) {
      cluster.await(cluster.operations().addVoter(added));
    } else if (removed != null) {
      int id = removed;
      Member voter =
          cluster.await(cluster.monitor().quorumMembers()).stream()
              .filter(one -> one.id() == id && one.voter())
              .findFirst()
              .orElseThrow(
                  () -> new ToolException(ExitCode.FAILED, "node %s is not a voter".formatted(id)));
      cluster.await(cluster.operations().removeVoter(voter));
    }
    print(cluster, cluster.await(cluster.monitor().quorumMembers()));
    return ExitCode.OK;
  }

  private void print(ClusterSession cluster, List<Member> members) {
    if (!printsTable()) {
      print(members);
      return;
    }
    ClusterState state = cluster.state();
    TextTable table =
        new TextTable(List.of("NODE", "ROLE", "STATE", "BEHIND", "ADDRESS", "DIRECTORY ID"));
    for (Member one : members) {
      table.add(
          List.of(
              one.id(),
              (one.voter() ? "voter" : "observer")
                  + (one.id() == state.controller() ? " (controller)" : ""),
              stateOf(state, one),
              one.behind(),
              one.address(),
              one.directoryId()));
    }
    table.print(out());
    out().flush();
  }

  /** The last thing that a dead voter has said may be that it lacks nothing. */
  private static String stateOf(ClusterState state, Member member) {
    Broker broker = state.brokers().get(member.id());
    if (broker != null) {
      return broker.up() ? "up" : "down";
    }
    // A node with only the controller role is known to the quorum alone.
    return state
        .voter(member.id())
        .map(voter -> voter.current() ? "up" : "down or behind")
        .orElse("unknown");
  }
}
