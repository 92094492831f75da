package dev.ritsem.tool.cli.group;

import dev.ritsem.client.admin.OffsetQuery;
import dev.ritsem.client.admin.OffsetTarget;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The target of an offset reset: exactly one of Kafka's options. */
final class OffsetReset {
  @Option(names = "--to-earliest", description = "Reset to the earliest offset.")
  private boolean toEarliest;

  @Option(names = "--to-latest", description = "Reset to the latest offset.")
  private boolean toLatest;

  @Option(
      names = "--to-current",
      description = "Reset to the committed offset, or to the latest offset if there is none.")
  private boolean toCurrent;

  @Option(names = "--to-offset", paramLabel = "N", description = "Reset to this offset.")
  private @Nullable Long toOffset;

  @Option(
      names = "--shift-by",
      paramLabel = "N",
      description = "Shift the offsets by this number, which may be negative.")
  private @Nullable Long shiftBy;

  @Option(
      names = "--to-datetime",
      paramLabel = "TIME",
      description =
          "Reset to the first record at or after this time, such as 2026-11-20T08:00:00.000"
              + " (default time zone: UTC).")
  private @Nullable String toDatetime;

  @Option(
      names = "--by-duration",
      paramLabel = "PnDTnHnMnS",
      description = "Reset to this long ago, such as PT2H30M.")
  private @Nullable String byDuration;

  @Option(
      names = "--from-file",
      paramLabel = "FILE",
      description = "Reset to the offsets in a CSV file written by --export.")
  private @Nullable Path fromFile;

  /** The file of {@code --from-file}, if given. */
  @Nullable Path file() {
    return fromFile;
  }

  /** The target of all options but {@code --from-file}. */
  OffsetTarget target(Collection<TopicPartition> partitions) {
    if (toEarliest || toLatest) {
      return new OffsetTarget.At(toEarliest ? OffsetQuery.earliest() : OffsetQuery.latest());
    }
    if (toCurrent) {
      return new OffsetTarget.Current();
    }
    Long offset = toOffset;
    if (offset != null) {
      Map<TopicPartition, Long> offsets = new HashMap<>();
      partitions.forEach(partition -> offsets.put(partition, offset));
      return new OffsetTarget.Exactly(offsets);
    }
    return shiftBy != null
        ? new OffsetTarget.Shift(shiftBy)
        : new OffsetTarget.At(OffsetQuery.timestamp(timeMs()));
  }

  private long timeMs() {
    if (byDuration != null) {
      return Instant.now(Clock.systemUTC()).minus(duration(byDuration)).toEpochMilli();
    }
    return time(toDatetime == null ? "" : toDatetime);
  }

  private static Duration duration(String text) {
    try {
      return Duration.parse(text);
    } catch (DateTimeParseException e) {
      throw new ToolException(
          ExitCode.USAGE, "--by-duration must have the form PT2H30M or P1D, not '" + text + "'", e);
    }
  }

  private static long time(String text) {
    try {
      boolean zoned = text.matches(".*(Z|[+-]\\d\\d:?\\d\\d)$");
      return zoned
          ? OffsetDateTime.parse(text, DateTimeFormatter.ISO_OFFSET_DATE_TIME)
              .toInstant()
              .toEpochMilli()
          : LocalDateTime.parse(text).toInstant(ZoneOffset.UTC).toEpochMilli();
    } catch (DateTimeParseException | ArithmeticException e) {
      throw new ToolException(
          ExitCode.USAGE,
          "--to-datetime must have the form 2026-11-20T08:00:00.000 or 2026-11-20T08:00:00Z, not '"
              + text
              + "'",
          e);
    }
  }
}
