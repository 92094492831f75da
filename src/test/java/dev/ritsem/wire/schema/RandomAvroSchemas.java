package dev.ritsem.wire.schema;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Small random schemas of Avro, in which the same few names meet often. */
final class RandomAvroSchemas {
  private static final List<String> PRIMITIVES =
      List.of("null", "int", "long", "float", "double", "bytes", "string");

  private final Random random;

  /** The named types of the current schema. */
  private final List<String> names = new ArrayList<>();

  RandomAvroSchemas(long seed) {
    this.random = new Random(seed);
  }

  String schema() {
    names.clear();
    return type(3, false);
  }

  private String type(int levels, boolean isInUnion) {
    if (!names.isEmpty() && !isInUnion && random.nextInt(5) == 0) {
      return '"' + pick(names) + '"';
    }
    return switch (random.nextInt(levels > 0 ? 12 : 5)) {
      case 5 -> "{\"type\":\"array\",\"items\":%s}".formatted(type(levels - 1, false));
      case 6 -> "{\"type\":\"map\",\"values\":%s}".formatted(type(levels - 1, false));
      case 7 -> isInUnion ? primitive() : union(levels);
      case 8 -> named("F", "fixed", "\"size\":" + (1 + random.nextInt(2)));
      case 9 -> named("E", "enum", symbols());
      case 10, 11 -> record(levels);
      default -> primitive();
    };
  }

  private String primitive() {
    return '"' + pick(PRIMITIVES) + '"';
  }

  private String union(int levels) {
    String other = type(levels - 1, true);
    return other.startsWith("\"") ? "[\"boolean\"," + other + "]" : "[\"null\"," + other + "]";
  }

  private String symbols() {
    String symbols =
        new TreeSet<>(List.of(pick(List.of("A", "B")), pick(List.of("A", "B", "C"))))
            .stream().map(symbol -> '"' + symbol + '"').collect(Collectors.joining(","));
    String first = symbols.substring(0, 3);
    return "\"symbols\":[" + symbols + "]" + (random.nextBoolean() ? ",\"default\":" + first : "");
  }

  /** Comparisons ignore the namespace. Each name is defined once. */
  private String named(String name, String type, String rest) {
    String fullName = pick(List.of("n.", "m.")) + name;
    if (names.contains(fullName)) {
      return '"' + fullName + '"';
    }
    names.add(fullName);
    String aliases =
        random.nextInt(4) == 0
            ? ",\"aliases\":[\"%s\"]".formatted(pick(List.of("n.R", "n.S")))
            : "";
    return "{\"type\":\"%s\",\"name\":\"%s\"%s,%s}".formatted(type, fullName, aliases, rest);
  }

  /** The fields may have the type of the record itself. */
  private String record(int levels) {
    String record = named(pick(List.of("R", "S")), "record", "\"fields\":[%s]");
    if (!record.startsWith("{")) {
      return record;
    }
    List<String> fields = new ArrayList<>();
    for (String name : List.of("a", "b")) {
      if (random.nextInt(3) > 0) {
        String type = random.nextBoolean() ? "\"int\",\"default\":1" : type(levels - 1, false);
        fields.add("{\"name\":\"%s\",\"type\":%s}".formatted(name, type));
      }
    }
    return record.formatted(String.join(",", fields));
  }

  private <T> T pick(List<T> from) {
    return from.get(random.nextInt(from.size()));
  }
}
