package dev.ritsem.tool.cli.secure;

import dev.ritsem.client.Admin;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.RitsemCommand;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.connection.ConnectionOptions;
import dev.ritsem.tool.cli.output.Columns;
import dev.ritsem.tool.cli.output.OutputOption;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/** What the commands about users and their permissions have in common. */
abstract class SecuritySubcommand extends RitsemCommand {

  @Mixin private ConnectionOptions connection = new ConnectionOptions();

  @Mixin private OutputOption output = new OutputOption();

  private @Nullable ClusterSession cluster;

  abstract void run(Admin admin);

  @Override
  public final Integer call() {
    try (ClusterSession opened = ClusterSession.openForDiagnostics(connection)) {
      cluster = opened;
      run(opened.admin());
    }
    return ExitCode.OK;
  }

  /** The connections; only while the command runs. */
  final ClusterSession cluster() {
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
