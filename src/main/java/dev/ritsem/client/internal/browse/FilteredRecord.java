package dev.ritsem.client.internal.browse;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.ritsem.base.SearchedText;
import dev.ritsem.wire.schema.UntrustedJson;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A record while a {@link RecordFilter} looks at it. */
final class FilteredRecord {
  private static final JsonFactory JSON = UntrustedJson.factory().build();

  /** Longer texts are no numbers, so that comparisons stay cheap. */
  private static final int DIGITS_MAX = 100;

  private final FoundRecord record;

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

  /** Whether key, value or a header contains a text. */
  boolean contains(SearchedText text) {
    return Stream.concat(
            Stream.of(record.key(), record.value()).map(DecodedBytes::text),
            record.headers().stream().map(header -> header.name() + "=" + header.value().text()))
        .anyMatch(text::isIn);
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

  /**
   * A field of a JSON value, if it exists. The value is streamed, because its tree can take fifty
   * times as much memory as its text.
   */
  Stream<Part> field(List<String> path) {
    try (JsonParser json = JSON.createParser(record.value().text())) {
      return json.nextToken() == null ? Stream.empty() : Stream.ofNullable(find(json, path));
    } catch (IOException e) {
      // The value is not JSON, so it has no fields.
      return Stream.empty();
    }
  }

  /** Consumes the parser's current value. If a name is repeated, the last occurrence wins. */
  private static @Nullable Part find(JsonParser json, List<String> path) throws IOException {
    JsonToken first = json.currentToken();
    if (path.isEmpty()) {
      String text = first.isStructStart() ? compact(json) : json.getText();
      return new Part(text, first.isNumeric() ? number(text) : null);
    }
    if (!first.isStructStart()) {
      return null;
    }
    Part found = null;
    for (int index = 0; !json.nextValue().isStructEnd(); index++) {
      String name = first == JsonToken.START_ARRAY ? Integer.toString(index) : json.currentName();
      if (name.equals(path.get(0))) {
        found = find(json, path.subList(1, path.size()));
      } else {
        json.skipChildren();
      }
    }
    return found;
  }

  /** Numbers keep their digits, so that a search for the text 7.90 finds 7.90. */
  private static String compact(JsonParser json) throws IOException {
    StringWriter text = new StringWriter();
    try (JsonGenerator copy = JSON.createGenerator(text)) {
      copy.copyCurrentEvent(json);
      while (!copy.getOutputContext().inRoot()) {
        if (json.nextToken().isNumeric()) {
          copy.writeNumber(json.getText());
        } else {
          copy.copyCurrentEvent(json);
        }
      }
    }
    return text.toString();
  }
}
