package dev.ritsem.cli.secure;

import dev.ritsem.cli.tool.ConnectionOptions;
import dev.ritsem.cli.tool.ExitCode;
import dev.ritsem.cli.tool.FormatOption;
import dev.ritsem.cli.tool.JsonObject;
import dev.ritsem.cli.tool.JsonOutput;
import dev.ritsem.cli.tool.RitsemCommand;
import dev.ritsem.cli.tool.TextTable;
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

  @Mixin private FormatOption format = new FormatOption();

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
   * Prints a table, or with {@code --format json} an object for each line.
   *
   * @param none what to say if there are no lines
   */
  final void print(String none, List<String> columns, List<List<String>> lines) {
    if (format.json()) {
      JsonOutput.print(
          out(),
          lines.stream()
              .map(
                  line -> {
                    JsonObject json = new JsonObject();
                    for (int i = 0; i < columns.size(); i++) {
                      json.with(columns.get(i), line.get(i));
                    }
                    return json;
                  })
              .toList());
    } else if (lines.isEmpty()) {
      out().println(none);
    } else {
      TextTable table = new TextTable(columns);
      lines.forEach(table::add);
      table.print(out());
    }
  }
}
