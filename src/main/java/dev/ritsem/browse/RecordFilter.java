package dev.ritsem.browse;

import java.util.function.Predicate;
import org.apache.kafka.common.errors.InvalidRequestException;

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
  static String tooLarge(FoundRecord record) {
    return "the record at offset %d of %s-%d is too large to search in full, so the filter may have missed it and other large records"
        .formatted(record.offset(), record.topic(), record.partition());
  }

  /** Whether a record meets the conditions. */
  public boolean accepts(FoundRecord record) {
    return condition.test(new FilteredRecord(record));
  }
}
