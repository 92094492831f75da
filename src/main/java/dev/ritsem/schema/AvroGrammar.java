package dev.ritsem.schema;

import java.util.IdentityHashMap;
import org.apache.avro.Schema;

/**
 * The size of the grammar that Avro's reader of JSON makes from a schema. It writes a record out
 * wherever it is used, so sixty records that each have the last one twice would never end.
 */
final class AvroGrammar {
  /** Sizes stop growing here. */
  static final long TYPES_MAX = 1_000_000;

  /** Of each record; 1 for those that are being counted. */
  private final IdentityHashMap<Schema, Long> sizes = new IdentityHashMap<>();

  private long total;

  private AvroGrammar() {}

  static boolean isTooLarge(Schema schema) {
    AvroGrammar grammar = new AvroGrammar();
    var unused = grammar.apart(schema);
    return grammar.total >= TYPES_MAX;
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
