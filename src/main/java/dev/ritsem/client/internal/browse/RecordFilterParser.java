package dev.ritsem.client.internal.browse;

import dev.ritsem.base.SearchedText;
import dev.ritsem.client.internal.browse.FilteredRecord.Part;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.jspecify.annotations.Nullable;

/**
 * Reads the conditions of a {@link RecordFilter}:
 *
 * <pre>
 * any       = all { "or" all }
 * all       = one { "and" one }
 * one       = "not" one | "(" any ")" | field operator literal | text
 * operator  = "=" "!=" "&lt;" "&lt;=" "&gt;" "&gt;=" "~" "contains"
 * </pre>
 */
final class RecordFilterParser {
  /** Each one looks at each record. */
  private static final int CONDITIONS_MAX = 20;

  private static final int DEPTH_MAX = 20;

  /** In the path of a field. Each one takes some 50 bytes for as long as the filter is used. */
  private static final int NAMES_MAX = 50;

  private static final Pattern SPACE = Pattern.compile("\\s*");
  private static final Pattern COMPARISON =
      Pattern.compile(
          "([A-Za-z_][^\\s=!<>~()'\":/]*)(?:\\s*(!=|<=|>=|=|<|>|~)|\\s+(contains)(?=[\\s'\"]))\\s*",
          Pattern.CASE_INSENSITIVE);
  private static final Pattern NEXT =
      Pattern.compile("(and|or)(?=[\\s(]|$)", Pattern.CASE_INSENSITIVE);
  private static final Pattern NOT = Pattern.compile("not(?=[\\s(])\\s*", Pattern.CASE_INSENSITIVE);
  private static final Pattern QUOTED = Pattern.compile("'([^']*)'|\"([^\"]*)\"");
  private static final String HEADER = "header.";
  private static final String FIELD = "value.";

  private final String text;
  private int position;
  private int conditions;
  private int depth;

  /**
   * What a part is compared with.
   *
   * @param number null if it is no number, or was quoted
   */
  private record Literal(String text, @Nullable BigDecimal number, int position) {}

  RecordFilterParser(String text) {
    this.text = text;
  }

  Predicate<FilteredRecord> parse() {
    Predicate<FilteredRecord> found = any();
    if (position < text.length()) {
      throw error(position, "unmatched closing bracket");
    }
    return found;
  }

  private Predicate<FilteredRecord> any() {
    Predicate<FilteredRecord> found = all();
    while (skips("or")) {
      found = found.or(all());
    }
    return found;
  }

  private Predicate<FilteredRecord> all() {
    Predicate<FilteredRecord> found = one();
    while (skips("and")) {
      found = found.and(one());
    }
    return found;
  }

  private Predicate<FilteredRecord> one() {
    skip(SPACE);
    if (position == text.length() || text.charAt(position) == ')' || at(NEXT) != null) {
      throw error(position, "a condition is missing");
    }
    if (++depth > DEPTH_MAX) {
      throw error(position, "at most %s nested brackets".formatted(DEPTH_MAX));
    }
    try {
      return negatedOrSingle();
    } finally {
      depth--;
    }
  }

  private Predicate<FilteredRecord> negatedOrSingle() {
    int begin = position;
    if (skip(NOT) != null) {
      // "not found" is a text that people search.
      if (text.startsWith("(", position)
          || at(COMPARISON) != null
          || at(QUOTED) != null
          || at(NOT) != null) {
        return one().negate();
      }
      position = begin;
    }
    if (text.startsWith("(", position)) {
      position++;
      Predicate<FilteredRecord> found = any();
      if (!text.startsWith(")", position)) {
        throw error(begin, "this bracket is not closed");
      }
      position++;
      skip(SPACE);
      if (position < text.length() && text.charAt(position) != ')' && at(NEXT) == null) {
        throw error(position, "'and' or 'or' is missing");
      }
      return found;
    }
    if (++conditions > CONDITIONS_MAX) {
      throw error(begin, "a search has at most %s conditions".formatted(CONDITIONS_MAX));
    }
    Matcher comparison = skip(COMPARISON);
    if (comparison == null) {
      SearchedText searched = new SearchedText(literal().text());
      return record -> record.contains(searched);
    }
    String operator = comparison.group(2) == null ? "~" : comparison.group(2);
    Function<FilteredRecord, Stream<Part>> field = field(comparison.group(1), begin);
    Literal literal = literal();
    if (comparison.group(1).equals("timestamp") && literal.number() == null) {
      literal = time(literal);
    }
    return comparison(field, operator, literal);
  }

  private Function<FilteredRecord, Stream<Part>> field(String name, int begin) {
    if (name.startsWith(HEADER) && name.length() > HEADER.length()) {
      String header = name.substring(HEADER.length());
      return record -> record.header(header);
    }
    if (name.startsWith(FIELD) && name.length() > FIELD.length()) {
      List<String> path = List.of(name.substring(FIELD.length()).split("\\.", NAMES_MAX + 1));
      if (path.size() > NAMES_MAX) {
        throw error(begin, "a field has at most %s names".formatted(NAMES_MAX));
      }
      return record -> record.field(path);
    }
    return switch (name) {
      case "key" -> record -> FilteredRecord.bytes(record.record().key());
      case "value" -> record -> FilteredRecord.bytes(record.record().value());
      case "partition" -> record -> Stream.of(Part.of(record.record().partition()));
      case "offset" -> record -> Stream.of(Part.of(record.record().offset()));
      case "timestamp" -> record -> Stream.of(Part.of(record.record().timestamp()));
      default ->
          throw error(
              begin,
              "there is no field '%s'. Use key, value, value.NAME, header.NAME, partition, offset or timestamp, or put the text in quotes"
                  .formatted(name));
    };
  }

  /** Records without the field never match. */
  private Predicate<FilteredRecord> comparison(
      Function<FilteredRecord, Stream<Part>> field, String operator, Literal literal) {
    if (operator.equals("!=")) {
      return record -> {
        List<Part> parts = field.apply(record).toList();
        return !parts.isEmpty() && parts.stream().noneMatch(part -> isEqual(part, literal));
      };
    }
    SearchedText searched = new SearchedText(literal.text());
    Predicate<Part> test =
        switch (operator) {
          case "=" -> part -> isEqual(part, literal);
          case "~" -> part -> searched.isIn(part.text());
          case "<" -> part -> isOrdered(part, literal, order -> order < 0);
          case "<=" -> part -> isOrdered(part, literal, order -> order <= 0);
          case ">" -> part -> isOrdered(part, literal, order -> order > 0);
          default -> part -> isOrdered(part, literal, order -> order >= 0);
        };
    return record -> field.apply(record).anyMatch(test);
  }

  private static boolean isEqual(Part part, Literal literal) {
    return part.text().equals(literal.text())
        || (part.number() != null
            && literal.number() != null
            && part.number().compareTo(literal.number()) == 0);
  }

  /** Numbers are ordered as numbers and texts as texts; a number and a text have no order. */
  private static boolean isOrdered(Part part, Literal literal, Predicate<Integer> order) {
    if (part.number() != null && literal.number() != null) {
      return order.test(part.number().compareTo(literal.number()));
    }
    return part.number() == null
        && literal.number() == null
        && order.test(part.text().compareTo(literal.text()));
  }

  /** A text in quotes, or words up to the next condition or closing bracket. */
  private Literal literal() {
    int begin = position;
    Matcher quoted = skip(QUOTED);
    if (quoted != null) {
      skip(SPACE);
      if (position < text.length() && text.charAt(position) != ')' && at(NEXT) == null) {
        throw error(position, "'and' or 'or' is missing");
      }
      return new Literal(quoted.group(1) == null ? quoted.group(2) : quoted.group(1), null, begin);
    }
    int open = 0;
    while (position < text.length()) {
      char next = text.charAt(position);
      if (next == ')' && open-- == 0) {
        break;
      }
      if (next == '(') {
        open++;
      }
      if (position > begin
          && Character.isWhitespace(text.charAt(position - 1))
          && at(NEXT) != null) {
        break;
      }
      position++;
    }
    String words = text.substring(begin, position).strip();
    if (words.isEmpty()) {
      throw error(begin, "a value is missing");
    }
    return new Literal(words, FilteredRecord.number(words), begin);
  }

  private static Literal time(Literal literal) {
    try {
      long ms = Instant.parse(literal.text()).toEpochMilli();
      return new Literal(Long.toString(ms), BigDecimal.valueOf(ms), literal.position());
    } catch (DateTimeException | ArithmeticException e) {
      throw new InvalidRequestException(
          message(
              literal.position(),
              "'%s' is not a valid time. Use milliseconds since 1970, or the form 2026-12-24T18:00:00Z"
                  .formatted(literal.text())),
          e);
    }
  }

  private boolean skips(String word) {
    skip(SPACE);
    Matcher next = at(NEXT);
    if (next == null || !next.group(1).equalsIgnoreCase(word)) {
      return false;
    }
    position = next.end();
    return true;
  }

  private @Nullable Matcher skip(Pattern pattern) {
    Matcher found = at(pattern);
    if (found != null) {
      position = found.end();
    }
    return found;
  }

  private @Nullable Matcher at(Pattern pattern) {
    Matcher matcher = pattern.matcher(text).region(position, text.length());
    return matcher.lookingAt() ? matcher : null;
  }

  private static InvalidRequestException error(int position, String problem) {
    return new InvalidRequestException(message(position, problem));
  }

  private static String message(int position, String problem) {
    return "Conditions, position %s: %s".formatted(position + 1, problem);
  }
}
