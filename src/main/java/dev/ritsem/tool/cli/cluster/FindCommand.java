package dev.ritsem.tool.cli.cluster;

import dev.ritsem.client.internal.diagnostics.ClusterState;
import dev.ritsem.client.internal.diagnostics.GroupReader;
import dev.ritsem.client.internal.diagnostics.SearchResult;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.connection.ClusterSession;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Finds topics, groups and nodes by a part of their name. */
@Command(
    name = "find",
    description = "Search for topics, groups and nodes by name.",
    footer = {
      "",
      "Examples:",
      "  ritsem find order",
      "  ritsem find --kind topic --names       print only the names, for scripts",
      "",
      "Exit codes: 0 found; 1 nothing found."
    })
public final class FindCommand extends DiagnosticCommand {
  @Parameters(paramLabel = "TEXT", arity = "0..1", description = "Text that the name must contain.")
  private String text = "";

  @Option(
      names = "--kind",
      paramLabel = "topic|group|node",
      description = "Search only for this kind of resource.")
  private @Nullable String kind;

  @Option(names = "--names", description = "Print only names.")
  private boolean names;

  @Override
  protected int run(ClusterSession cluster) {
    ClusterState state = cluster.state();
    GroupReader.Names groups =
        kind == null || kind.equals("group")
            ? cluster.await(cluster.monitor().groupNames(state, group -> true))
            : GroupReader.Names.NONE;
    groups.missing().forEach(reason -> err().println("Could not list the groups of " + reason));
    List<SearchResult> hits =
        SearchResult.find(state, groups.known(), text).stream()
            .filter(hit -> kind == null || hit.kind().equals(kind))
            .toList();
    if (!printsTable()) {
      print(hits);
    } else {
      hits.forEach(hit -> out().println(names ? hit.name() : hit.kind() + " " + hit.name()));
    }
    return hits.isEmpty() ? ExitCode.FAILED : ExitCode.OK;
  }
}
