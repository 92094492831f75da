package dev.ritsem.tool.cli.cluster;

import dev.ritsem.base.concurrent.IdleThreads;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.base.time.Timers;
import dev.ritsem.client.internal.browse.FoundRecord;
import dev.ritsem.client.internal.browse.RecordFilter;
import dev.ritsem.client.internal.browse.RecordSearch;
import dev.ritsem.client.internal.browse.RecordSearch.Step;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.output.AnnouncedWait;
import dev.ritsem.tool.cli.record.SchemaOption;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints the newest records of a topic, or searches it. */
@Command(
    name = "tail",
    description = {
      "Follow the latest records of a topic, or search it from a point in time.",
      "Filter with conditions such as key=42, value~text, value.user.name=Ada or header.source!=web."
    },
    footer = {
      "",
      "Examples:",
      "  ritsem tail orders",
      "  ritsem tail orders --since 2h --where 'key=42 and value.status=failed'",
      "  ritsem tail orders --where 'value.total>500 or (header.source~test and not key=7)'",
      "  ritsem tail orders --where error --output json | jq .value.text",
      "",
      "Conditions compare key, value, value.NAME, header.NAME, partition, offset and timestamp",
      "using = != < <= > >= and ~ (contains). Combine them with and, or, not and parentheses. Other",
      "text is searched for in the key, value and headers; quote it if it contains an operator."
    })
public final class TailCommand extends DiagnosticCommand {
  private static final Pattern AGE = Pattern.compile("(\\d+)([smhd])");
  private static final Duration POLL = Duration.ofMillis(300);

  @Parameters(paramLabel = "TOPIC", description = "The topic to read.")
  private String topic = "";

  @Option(
      names = "--where",
      paramLabel = "CONDITIONS",
      description = "Print only records that match this condition; see below.")
  private String where = "";

  @Option(
      names = "--since",
      paramLabel = "AGE",
      description =
          "Search from this long ago to the end, and then exit: 30s, 15m, 2h, 7d or 'start'.")
  private @Nullable String since;

  @Option(names = "--partition", description = "Read only this partition.")
  private @Nullable Integer partition;

  @Option(
      names = "--latest",
      description = "Number of existing records to show per partition (default: 10).")
  private int latest = 10;

  @Option(names = "--max", description = "Exit after this number of records.")
  private int max = Integer.MAX_VALUE;

  /** The problems that were printed. */
  private final Set<String> problems = new HashSet<>();

  @Mixin private SchemaOption schemas = new SchemaOption();

  @Override
  protected int run(ClusterSession cluster) {
    RecordSearch search =
        cluster
            .records()
            .search(
                new RecordSearch.Query(
                    topic,
                    partition,
                    RecordFilter.parse(where),
                    since == null ? latest : 0,
                    null,
                    since == null ? 0 : from(since),
                    Long.MAX_VALUE,
                    max,
                    since == null),
                schemas.decoder(connection(), Map.of(), cluster.registry()),
                Timers.of(IdleThreads.scheduled("ritsem-tail", 1)));
    while (true) {
      Step step = cluster.await(search.next());
      List<String> missing = step.progress().missing();
      missing.stream()
          .filter(problems::add)
          .forEach(reason -> err().println("Some records are missing: " + reason));
      err().flush();
      step.records().forEach(this::print);
      if (step.progress().done()) {
        return missing.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
      }
      if (step.progress().searched() >= step.progress().total()) {
        AnnouncedWait.pause(POLL);
      }
    }
  }

  private static long from(String text) {
    if (text.equals("start")) {
      return 0;
    }
    Matcher matcher = AGE.matcher(text);
    if (!matcher.matches()) {
      throw new ToolException(
          ExitCode.USAGE,
          "invalid value '%s' for --since: expected a duration such as 2h".formatted(text));
    }
    try {
      long number = Long.parseLong(matcher.group(1));
      Duration age =
          switch (matcher.group(2)) {
            case "s" -> Duration.ofSeconds(number);
            case "m" -> Duration.ofMinutes(number);
            case "h" -> Duration.ofHours(number);
            default -> Duration.ofDays(number);
          };
      return Math.max(0, SystemClock.INSTANCE.nowMs() - age.toMillis());
    } catch (NumberFormatException | ArithmeticException e) {
      // Longer ago than any record.
      return 0;
    }
  }

  private void print(FoundRecord record) {
    if (printsTable()) {
      out()
          .printf(
              "%s %s:%s %s %s%n",
              Instant.ofEpochMilli(record.timestamp()),
              record.partition(),
              record.offset(),
              record.key().text().isEmpty() ? "-" : record.key().text(),
              record.value().text());
      if (record.value().problem() != null && problems.add(record.value().problem())) {
        out().flush();
        err()
            .printf(
                "Could not decode with schema %s: %s%n",
                record.value().schema(), record.value().problem());
        err().flush();
      }
      out().flush();
    } else {
      printEach(record);
    }
  }
}
