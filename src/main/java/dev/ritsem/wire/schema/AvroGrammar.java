package dev.ritsem.wire.schema;

import java.util.IdentityHashMap;
import org.apache.avro.Schema;

/**
 * The size of the grammar that Avro's reader of JSON makes from a schema. It writes a record out
 * wherever it is used, so sixty records that each have the last one twice would never end.
 */
final class AvroGrammar {
  /** Sizes stop growing here. */
  static final long TYPES_MAX = 1_000_000;

  private static final long TYPES_PER_SYMBOL = 3;

  /** The size of each record; 1 for those that are being counted. */
  private final IdentityHashMap<Schema, Long> sizes = new IdentityHashMap<>();

  private long total;

  private AvroGrammar() {}

  /** The number of types; {@link #TYPES_MAX} or more if the grammar must not be made. */
  static long sizeOf(Schema schema) {
    AvroGrammar grammar = new AvroGrammar();
    var unused = grammar.apart(schema);
    IdentityHashMap<Schema, Boolean> finished = new IdentityHashMap<>();
    return grammar.sizes.keySet().stream().anyMatch(record -> isEndless(record, finished))
        ? TYPES_MAX
        : grammar.total;
  }

  /** Whether a record contains itself without a union, array or map that could end it. */
  private static boolean isEndless(Schema schema, IdentityHashMap<Schema, Boolean> finished) {
    if (schema.getType() != Schema.Type.RECORD) {
      return false;
    }
    Boolean known = finished.putIfAbsent(schema, false);
    if (known != null) {
      return !known;
    }
    for (Schema.Field field : schema.getFields()) {
      if (isEndless(field.schema(), finished)) {
        return true;
      }
    }
    finished.put(schema, true);
    return false;
  }

  /** The types that a schema adds to the record that has it. */
  private long size(Schema schema) {
    return switch (schema.getType()) {
      case RECORD -> record(schema);
      case ARRAY -> apart(schema.getElementType());
      case MAP -> apart(schema.getValueType());
      case UNION -> {
        schema.getTypes().forEach(this::apart);
        yield 1;
      }
      // The resolver makes tables of the symbols for each use.
      case ENUM -> 1 + TYPES_PER_SYMBOL * schema.getEnumSymbols().size();
      default -> 1;
    };
  }

  /** Counts a type that is written out by itself, and is one type for those around it. */
  private long apart(Schema schema) {
    long size = size(schema);
    total += size;
    return 1;
  }

  private long record(Schema schema) {
    Long known = sizes.putIfAbsent(schema, 1L);
    if (known != null) {
      return known;
    }
    long size = 1;
    for (Schema.Field field : schema.getFields()) {
      size = Math.min(TYPES_MAX, size + size(field.schema()));
    }
    sizes.put(schema, size);
    return size;
  }
}
