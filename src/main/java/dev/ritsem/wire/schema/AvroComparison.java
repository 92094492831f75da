package dev.ritsem.wire.schema;

import dev.ritsem.base.limit.HeapGuard;
import dev.ritsem.base.limit.PeakMemory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.apache.avro.Schema;
import org.apache.avro.Schema.Field;
import org.jspecify.annotations.Nullable;

/**
 * Finds what keeps data of one Avro schema from being read with another, by the rules of Avro's
 * specification for schema resolution. Avro's {@code SchemaCompatibility} finds the same, but can
 * take minutes for a small text.
 */
final class AvroComparison {
  private static final int STEPS_MAX = 500_000;

  /** What is remembered of two records that were compared. */
  private static final int PAIR_BYTES = 32;

  /** A name in {@link #branches}, without its characters. */
  private static final int BRANCH_BYTES = 170;

  /** So many characters of names count as one step: they are hashed and compared at each visit. */
  private static final int CHARACTERS_PER_STEP = 1_024;

  /** What a symbol or an alias counts in addition to its length. */
  private static final int CHARACTERS_PER_NAME = 64;

  /** Each level takes some of the thread's stack. */
  private static final int DEPTH_MAX = 200;

  /** Before full names, which may equal others without their namespace. */
  private static final String FULL = "full name ";

  /** Which types can also read others. */
  private static final Map<Schema.Type, Set<Schema.Type>> PROMOTED =
      Map.of(
          Schema.Type.LONG, Set.of(Schema.Type.INT),
          Schema.Type.FLOAT, Set.of(Schema.Type.INT, Schema.Type.LONG),
          Schema.Type.DOUBLE, Set.of(Schema.Type.INT, Schema.Type.LONG, Schema.Type.FLOAT),
          Schema.Type.BYTES, Set.of(Schema.Type.STRING),
          Schema.Type.STRING, Set.of(Schema.Type.BYTES));

  /** A place in {@link #compared}. */
  private record Entry(IdentityHashMap<Schema, Boolean> ofReader, Schema writer) {}

  private final Problems problems = new Problems();

  /**
   * Whether a record of the reader, by identity, can read one of the writer. Those that are being
   * compared count as readable.
   */
  private final IdentityHashMap<Schema, IdentityHashMap<Schema, Boolean>> compared =
      new IdentityHashMap<>();

  /** The readable ones, in the order of their begin. */
  private final List<Entry> readable = new ArrayList<>();

  /** The types of a reader's union by their names; those without one by the empty name. */
  private final IdentityHashMap<Schema, Map<String, List<Schema>>> branches =
      new IdentityHashMap<>();

  private final SchemaMemory memory;
  private int steps;
  private long characters;
  private int depth;

  private AvroComparison(PeakMemory peak) {
    this.memory = new SchemaMemory(peak, PeakMemory.Buffer.COMPARISON);
  }

  /** One sentence for each problem. */
  static List<String> problems(Schema reader, Schema writer, PeakMemory memory) {
    AvroComparison comparison = new AvroComparison(memory);
    try {
      comparison.canRead(reader, writer, ValuePlace.ROOT);
    } catch (SchemaLimitException e) {
      return List.of("the schemas are too complex to compare: " + e.getMessage());
    }
    return comparison.problems.toList();
  }

  private boolean canRead(Schema reader, Schema writer, ValuePlace place) {
    HeapGuard.checkpoint();
    if (++steps + characters / CHARACTERS_PER_STEP > STEPS_MAX || depth >= DEPTH_MAX) {
      throw new SchemaLimitException(
          String.format(
              Locale.ROOT,
              "the comparison exceeds %,d steps or %,d nesting levels",
              STEPS_MAX,
              DEPTH_MAX));
    }
    depth++;
    try {
      if (writer.getType() == Schema.Type.UNION) {
        return canReadAll(reader, writer, place);
      }
      if (reader.getType() == Schema.Type.UNION) {
        return canReadOne(reader, writer, place);
      }
      if (reader.getType() != writer.getType()) {
        return PROMOTED.getOrDefault(reader.getType(), Set.of()).contains(writer.getType())
            || problem(place, "changed from %s to %s".formatted(name(writer), name(reader)));
      }
      return switch (reader.getType()) {
        case ARRAY -> canRead(reader.getElementType(), writer.getElementType(), place.inside("*"));
        case MAP -> canRead(reader.getValueType(), writer.getValueType(), place.inside("*"));
        case RECORD, ENUM, FIXED -> canReadNamed(reader, writer, place);
        default -> true;
      };
    } finally {
      depth--;
    }
  }

  private boolean canReadAll(Schema reader, Schema writer, ValuePlace place) {
    boolean canRead = true;
    for (Schema branch : writer.getTypes()) {
      canRead &= canRead(reader, branch, place);
    }
    return canRead;
  }

  private boolean canReadOne(Schema reader, Schema writer, ValuePlace place) {
    int found = problems.count();
    for (Schema branch : candidates(reader, writer)) {
      if (canRead(branch, writer, place)) {
        problems.keep(found);
        return true;
      }
    }
    if (isNamed(writer) && problems.count() > found) {
      return false; // There is one of this name: what it lacks says more.
    }
    problems.keep(found);
    return problem(place, "no branch of the union can read " + name(writer));
  }

  /** Unions can have thousands of records, of which few have the right name. */
  private List<Schema> candidates(Schema union, Schema writer) {
    Map<String, List<Schema>> byName =
        branches.computeIfAbsent(
            union,
            one -> {
              Map<String, List<Schema>> names = new HashMap<>();
              for (Schema branch : one.getTypes()) {
                for (String name : isNamed(branch) ? names(branch) : Set.of("")) {
                  memory.add(BRANCH_BYTES + (long) Character.BYTES * name.length());
                  names.computeIfAbsent(name, key -> new ArrayList<>()).add(branch);
                }
              }
              return names;
            });
    if (!isNamed(writer)) {
      return byName.getOrDefault("", List.of());
    }
    List<Schema> found = new ArrayList<>(byName.getOrDefault(writer.getName(), List.of()));
    found.addAll(byName.getOrDefault(FULL + writer.getFullName(), List.of()));
    return found;
  }

  /** The name without its namespace, and the aliases with theirs. */
  private static Set<String> names(Schema schema) {
    Set<String> names = new HashSet<>();
    names.add(schema.getName());
    schema.getAliases().forEach(alias -> names.add(FULL + alias));
    return names;
  }

  private static boolean isNamed(Schema schema) {
    return switch (schema.getType()) {
      case RECORD, ENUM, FIXED -> true;
      default -> false;
    };
  }

  private boolean canReadNamed(Schema reader, Schema writer, ValuePlace place) {
    Set<String> names = names(reader);
    count(names);
    if (!names.contains(writer.getName()) && !names.contains(FULL + writer.getFullName())) {
      return problem(place, "changed from %s to %s".formatted(name(writer), name(reader)));
    }
    return switch (reader.getType()) {
      case FIXED ->
          reader.getFixedSize() == writer.getFixedSize()
              || problem(
                  place,
                  String.format(
                      Locale.ROOT,
                      "size changed from %,d to %,d bytes",
                      writer.getFixedSize(),
                      reader.getFixedSize()));
      case ENUM -> canReadSymbols(reader, writer, place);
      default -> canReadRecord(reader, writer, place);
    };
  }

  private boolean canReadSymbols(Schema reader, Schema writer, ValuePlace place) {
    count(reader.getEnumSymbols());
    count(writer.getEnumSymbols());
    Set<String> missing = new LinkedHashSet<>(writer.getEnumSymbols());
    new HashSet<>(reader.getEnumSymbols()).forEach(missing::remove);
    return missing.isEmpty()
        || reader.getEnumDefault() != null
        || (!problems.isFull()
            && problem(
                place,
                "enum %s has no default and is missing the symbols %s"
                    .formatted(reader.getFullName(), String.join(", ", missing))));
  }

  private boolean canReadRecord(Schema reader, Schema writer, ValuePlace place) {
    IdentityHashMap<Schema, Boolean> ofReader =
        compared.computeIfAbsent(reader, one -> new IdentityHashMap<>());
    Boolean known = ofReader.putIfAbsent(writer, true);
    if (known != null) {
      return known || problem(place, "has the same incompatibility as reported elsewhere");
    }
    memory.add(PAIR_BYTES);
    int begun = readable.size();
    readable.add(new Entry(ofReader, writer));
    boolean canRead = true;
    for (Field field : reader.getFields()) {
      characters += field.name().length();
      count(field.aliases());
      Field written = written(field, writer);
      if (written != null) {
        canRead &= canRead(field.schema(), written.schema(), place.inside(field.name()));
      } else if (!field.hasDefaultValue()) {
        canRead = problem(place.inside(field.name()), "the field was added without a default");
      }
    }
    if (!canRead) {
      // What was found since may rest on the assumption that this one is readable.
      List<Entry> since = readable.subList(begun, readable.size());
      since.forEach(entry -> entry.ofReader().remove(entry.writer()));
      since.clear();
      ofReader.put(writer, false);
    }
    return canRead;
  }

  private void count(Collection<String> names) {
    names.forEach(name -> characters += CHARACTERS_PER_NAME + name.length());
  }

  /** The field of the writer by the name or an alias of the reader's; null if there is none. */
  private static @Nullable Field written(Field field, Schema writer) {
    Field written = writer.getField(field.name());
    for (String alias : written == null ? field.aliases() : Set.<String>of()) {
      written = written == null ? writer.getField(alias) : written;
    }
    return written;
  }

  private static String name(Schema schema) {
    return isNamed(schema)
        ? schema.getType().getName() + " " + schema.getFullName()
        : schema.getType().getName();
  }

  private boolean problem(ValuePlace place, String problem) {
    problems.add(place + ": " + problem);
    return false;
  }
}
