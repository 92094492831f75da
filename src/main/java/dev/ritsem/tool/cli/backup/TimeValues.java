package dev.ritsem.tool.cli.backup;

import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** The durations and times of these commands. */
final class TimeValues {
  private static final Pattern SPAN = Pattern.compile("([1-9]\\d{0,5})(ms|s|m|h|d)");

  private TimeValues() {}

  /** Such as {@code 30s} or {@code 14d}. */
  static final class Span implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
      Matcher span = SPAN.matcher(text);
      if (!span.matches()) {
        throw new TypeConversionException(
            "'%s' is not a duration such as 30s, 15m, 12h or 14d".formatted(text));
      }
      long count = Long.parseLong(span.group(1));
      return switch (span.group(2)) {
        case "ms" -> Duration.ofMillis(count);
        case "s" -> Duration.ofSeconds(count);
        case "m" -> Duration.ofMinutes(count);
        case "h" -> Duration.ofHours(count);
        default -> Duration.ofDays(count);
      };
    }
  }

  /** With a zone, because a guess could restore the very mistake that is to be undone. */
  static final class Moment implements ITypeConverter<Instant> {
    @Override
    @SuppressWarnings("UnusedException") // Picocli's exception has no cause.
    public Instant convert(String text) {
      try {
        return OffsetDateTime.parse(text).toInstant();
      } catch (DateTimeParseException e) {
        throw new TypeConversionException(
            "'%s' is not a time with a zone, such as 2027-01-09T14:29Z or 2027-01-09T15:29:30+01:00"
                .formatted(text));
      }
    }
  }
}
