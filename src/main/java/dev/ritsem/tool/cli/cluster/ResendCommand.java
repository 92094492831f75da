package dev.ritsem.tool.cli.cluster;

import dev.ritsem.client.internal.browse.RecordPlace;
import dev.ritsem.client.internal.browse.RecordResender;
import dev.ritsem.client.internal.browse.RecordResender.Resent;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ClusterSession;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes records again. */
@Command(
    name = "resend",
    description = "Copy records to another topic, or send dead letters back to their source topic.",
    footer = {
      "",
      "The copies have the same key, value and headers, and a new timestamp. For a dead letter, they",
      "are taken from the original record if it still exists.",
      "",
      "Examples:",
      "  ritsem resend dlq.workers --records 0:41,0:42 --origin jobs",
      "  ritsem resend orders --records 2:1700 --to orders.test",
      "",
      "Exit codes: 0 success; 1 a record could not be written (the records before it were)."
    })
public final class ResendCommand extends DiagnosticCommand {
  @Parameters(paramLabel = "TOPIC", description = "The topic to read the records from.")
  private String topic = "";

  @Option(
      names = "--records",
      paramLabel = "PARTITION:OFFSET,...",
      required = true,
      split = ",",
      hideParamSyntax = true,
      description = "The records to resend, in order.")
  private List<String> records = List.of();

  @Option(
      names = "--to",
      paramLabel = "TOPIC",
      description = "The topic to copy the records to, unchanged.")
  private @Nullable String to;

  @Option(
      names = "--origin",
      paramLabel = "TOPIC",
      description =
          "A source topic that dead letters may be sent back to. Dead letters that name any"
              + " other topic are rejected, because headers can be forged. May be repeated.")
  private Set<String> origins = new HashSet<>();

  @Override
  protected int run(ClusterSession cluster) {
    if (to != null && !origins.isEmpty()) {
      throw new ToolException(ExitCode.USAGE, "use either --to or --origin");
    }
    RecordResender.Target target =
        to == null ? new RecordResender.ToOrigin(origins) : new RecordResender.ToTopic(to);
    Resent resent =
        cluster.await(
            cluster.resender().resend(records.stream().map(this::place).toList(), target));
    if (printsTable()) {
      resent.written().forEach(place -> out().println("Written to " + place + "."));
      out().flush();
    } else {
      print(resent.written());
    }
    Throwable failure = resent.failure();
    if (failure != null) {
      err()
          .printf(
              "Error: %s and the records after it were not written: %s%n",
              records.get(resent.written().size()), failure.getMessage());
    }
    return failure == null ? ExitCode.OK : ExitCode.FAILED;
  }

  private RecordPlace place(String text) {
    String[] parts = text.split(":", -1);
    try {
      if (parts.length == 2) {
        return new RecordPlace(topic, Integer.parseInt(parts[0]), Long.parseLong(parts[1]));
      }
    } catch (NumberFormatException e) {
      // The same answer as for a text without a colon.
    }
    throw new ToolException(
        ExitCode.USAGE, "a record must be PARTITION:OFFSET, such as 0:42, not '" + text + "'");
  }
}
