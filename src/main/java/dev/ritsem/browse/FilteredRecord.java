package dev.ritsem.browse;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A record while a {@link RecordFilter} looks at it. Its value is parsed once, if at all. */
final class FilteredRecord {
  /** Numbers keep their digits, so that a search for the text 7.90 finds 7.90. */
  private static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .build();

  /** Longer texts are no numbers, so that comparisons stay cheap. */
  private static final int DIGITS_MAX = 100;

  private final FoundRecord record;
  private @Nullable JsonNode json;

  /**
   * A part of the record.
   *
   * @param number null if it is no number
   */
  record Part(String text, @Nullable BigDecimal number) {
    /** Bytes have no type: they are a number if they look like one. */
    static Part ofBytes(String text) {
      return new Part(text, FilteredRecord.number(text));
    }

    static Part of(long number) {
      return new Part(Long.toString(number), BigDecimal.valueOf(number));
    }
  }

  FilteredRecord(FoundRecord record) {
    this.record = record;
  }

  static @Nullable BigDecimal number(String text) {
    if (text.isEmpty() || text.length() > DIGITS_MAX) {
      return null;
    }
    char first = text.charAt(0);
    if (first != '-' && first != '+' && first != '.' && !Character.isDigit(first)) {
      return null;
    }
    try {
      return new BigDecimal(text);
    } catch (NumberFormatException e) {
      // It only begins like one.
      return null;
    }
  }

  /** Whether key, value or a header contains a text in lower case. */
  boolean contains(String text) {
    return Stream.concat(
            Stream.of(record.key(), record.value()).map(DecodedBytes::text),
            record.headers().stream().map(header -> header.name() + "=" + header.value().text()))
        .anyMatch(one -> one.toLowerCase(Locale.ROOT).contains(text));
  }

  /** The key or value; nothing if it is null. */
  static Stream<Part> bytes(DecodedBytes bytes) {
    return bytes.format().equals(DecodedBytes.NONE.format())
        ? Stream.empty()
        : Stream.of(Part.ofBytes(bytes.text()));
  }

  FoundRecord record() {
    return record;
  }

  Stream<Part> header(String name) {
    return record.headers().stream()
        .filter(header -> header.name().equals(name))
        .flatMap(header -> bytes(header.value()));
  }

  /** A member of a value that is JSON; nothing if there is none. */
  Stream<Part> field(List<String> path) {
    JsonNode found = json();
    for (String name : path) {
      found =
          found.isArray()
                  && !name.isEmpty()
                  && name.length() < 9
                  && name.chars().allMatch(Character::isDigit)
              ? found.path(Integer.parseInt(name))
              : found.path(name);
    }
    if (found.isMissingNode()) {
      return Stream.empty();
    }
    return Stream.of(
        new Part(
            found.isValueNode() ? found.asText() : found.toString(),
            found.isNumber() ? found.decimalValue() : null));
  }

  private JsonNode json() {
    JsonNode parsed = json;
    if (parsed == null) {
      try {
        parsed = JSON.readTree(record.value().text());
      } catch (JsonProcessingException e) {
        // No JSON: it has no fields.
        parsed = MissingNode.getInstance();
      }
      json = parsed;
    }
    return parsed;
  }
}
