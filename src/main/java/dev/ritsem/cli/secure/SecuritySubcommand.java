package dev.ritsem.cli.secure;

import dev.ritsem.cli.tool.AnnouncedWait;
import dev.ritsem.cli.tool.ConnectionOptions;
import dev.ritsem.cli.tool.ExitCode;
import dev.ritsem.cli.tool.FormatOption;
import dev.ritsem.cli.tool.JsonObject;
import dev.ritsem.cli.tool.JsonOutput;
import dev.ritsem.cli.tool.RitsemCommand;
import dev.ritsem.cli.tool.TextTable;
import dev.ritsem.cli.tool.ToolAdmin;
import dev.ritsem.cli.tool.ToolException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaFuture;
import picocli.CommandLine.Mixin;

/** What the commands about users and their permissions have in common: Kafka's admin client. */
abstract class SecuritySubcommand extends RitsemCommand {
  /** Longer than the admin client's own limit, whose error has the reason. */
  private static final Duration REPORT_TIME = Duration.ofMillis(500);

  @Mixin private ConnectionOptions connection = new ConnectionOptions();

  @Mixin private FormatOption format = new FormatOption();

  abstract void run(Admin admin);

  @Override
  public final Integer call() {
    try (Admin admin = ToolAdmin.open(connection)) {
      run(admin);
    }
    return ExitCode.OK;
  }

  /** Waits for a response, and says so if it takes long. The admin client has the same limit. */
  final <T> T get(KafkaFuture<T> response) {
    try {
      return new AnnouncedWait(
              connection.err(),
              "a response of " + connection.servers().list(),
              connection.timeout().plus(REPORT_TIME))
          .get(response.toCompletionStage());
    } catch (ExecutionException e) {
      throw ToolException.of(e);
    } catch (TimeoutException e) {
      throw ToolAdmin.notResponded(connection, e);
    } catch (InterruptedException e) {
      throw ToolException.interrupted(e);
    }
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
