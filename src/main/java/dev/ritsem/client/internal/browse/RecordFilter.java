package dev.ritsem.client.internal.browse;

import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.jspecify.annotations.Nullable;

/**
 * Conditions that a record has to meet, for example {@code key=42 and (value.total>500 or not
 * header.source~test)}. A text without an operator is searched in key, value and headers.
 */
public final class RecordFilter {
  /** Every record. */
  public static final RecordFilter ALL = new RecordFilter(any -> true);

  private final Predicate<FilteredRecord> condition;

  private RecordFilter(Predicate<FilteredRecord> condition) {
    this.condition = condition;
  }

  /**
   * Reads conditions.
   *
   * @throws InvalidRequestException if they make no sense, with the position
   */
  public static RecordFilter parse(String text) {
    return text.isBlank() ? ALL : new RecordFilter(new RecordFilterParser(text).parse());
  }

  /** The warning for a rejected record of which the filter saw only the beginning. */
  public static String tooLarge(FoundRecord record) {
    return "the record at offset %s of %s-%s is too large to search in full, so the filter may have missed it and other large records"
        .formatted(record.offset(), record.topic(), record.partition());
  }

  /** The warning for records that the filter saw undecoded; null if there is nothing to report. */
  public @Nullable String undecoded(TopicPartition partition, Set<Integer> missingSchemas) {
    return this == ALL || missingSchemas.isEmpty()
        ? null
        : "the schema registry is unavailable or slow, so the filter may have missed records of %s that could not be decoded"
            .formatted(partition);
  }

  /** Whether a record meets the conditions. */
  public boolean accepts(FoundRecord record) {
    return condition.test(new FilteredRecord(record));
  }
}
