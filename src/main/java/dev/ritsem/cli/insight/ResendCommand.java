package dev.ritsem.cli.insight;

import dev.ritsem.browse.RecordPlace;
import dev.ritsem.browse.RecordResender;
import dev.ritsem.browse.RecordResender.Resent;
import dev.ritsem.cli.tool.ExitCode;
import dev.ritsem.cli.tool.ToolCluster;
import dev.ritsem.cli.tool.ToolException;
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
    description = "Write records again: to another topic, or dead letters to where they come from.",
    footer = {
      "",
      "The new records have the same key, value and headers, and the present time. Those of a dead",
      "letter are the original's, while that exists.",
      "",
      "Examples:",
      "  ritsem resend dlq.workers --records 0:41,0:42 --origin jobs",
      "  ritsem resend orders --records 2:1700 --to orders.test",
      "",
      "Exit codes: 0 done; 1 a record cannot be written; those before it are."
    })
public final class ResendCommand extends InsightCommand {
  @Parameters(paramLabel = "TOPIC", description = "The topic that has the records.")
  private String topic = "";

  @Option(
      names = "--records",
      paramLabel = "PARTITION:OFFSET,...",
      required = true,
      split = ",",
      hideParamSyntax = true,
      description = "The records, in the order in which they are written.")
  private List<String> records = List.of();

  @Option(
      names = "--to",
      paramLabel = "TOPIC",
      description = "The topic that gets them as they are.")
  private @Nullable String to;

  @Option(
      names = "--origin",
      paramLabel = "TOPIC",
      description =
          "A topic that the dead letters come from, and go back to. Letters that name another one"
              + " are refused, because their headers can be forged. May be repeated.")
  private Set<String> origins = new HashSet<>();

  @Override
  int run(ToolCluster cluster) {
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
              "Error: %s is not written, and none after it: %s%n",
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
        ExitCode.USAGE, "a record is like 0:42, its partition and offset, and not '" + text + "'");
  }
}
