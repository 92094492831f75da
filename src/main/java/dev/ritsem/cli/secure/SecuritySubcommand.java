package dev.ritsem.cli.secure;

import dev.ritsem.cli.tool.Columns;
import dev.ritsem.cli.tool.ConnectionOptions;
import dev.ritsem.cli.tool.ExitCode;
import dev.ritsem.cli.tool.OutputOption;
import dev.ritsem.cli.tool.RitsemCommand;
import dev.ritsem.cli.tool.ToolCluster;
import dev.ritsem.client.Admin;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/** What the commands about users and their permissions have in common. */
abstract class SecuritySubcommand extends RitsemCommand {

  @Mixin private ConnectionOptions connection = new ConnectionOptions();

  @Mixin private OutputOption output = new OutputOption();

  private @Nullable ToolCluster cluster;

  abstract void run(Admin admin);

  @Override
  public final Integer call() {
    try (ToolCluster opened = ToolCluster.open(connection)) {
      cluster = opened;
      run(opened.admin());
    }
    return ExitCode.OK;
  }

  /** The connections; only while the command runs. */
  final ToolCluster cluster() {
    return Objects.requireNonNull(cluster);
  }

  /** Waits for a response, and says so if it takes long. */
  final <T> T get(CompletionStage<T> response) {
    return cluster().await(response);
  }

  /**
   * Prints a table, or with {@code --output json} an object for each line.
   *
   * @param none what to say if there are no lines
   */
  final void print(String none, List<String> names, List<? extends List<?>> lines) {
    if (lines.isEmpty() && output.isTable()) {
      out().println(none);
      return;
    }
    Columns<List<?>> columns = new Columns<>();
    names.forEach(name -> columns.with(name, name, line -> line.get(names.indexOf(name))));
    columns.print(List.copyOf(lines), output, out());
  }

  final OutputOption output() {
    return output;
  }
}
