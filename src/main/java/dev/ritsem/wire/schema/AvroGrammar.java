package dev.ritsem.wire.schema;

import java.util.ArrayDeque;
import java.util.IdentityHashMap;
import java.util.Queue;
import org.apache.avro.Schema;

/**
 * The size of the grammar that Avro's reader of JSON makes from a schema. It writes a record out
 * wherever it is used, so sixty records that each have the last one twice would never end.
 */
final class AvroGrammar {
  /** Sizes stop growing here. */
  static final long TYPES_MAX = 1_000_000;

  private static final long TYPES_PER_SYMBOL = 3;

  /** The size of each record with the records in it, without the members of other types. */
  private final IdentityHashMap<Schema, Long> sizes = new IdentityHashMap<>();

  private long total;

  private AvroGrammar() {}

  static AvroGrammar of(Schema schema) {
    AvroGrammar grammar = new AvroGrammar();
    // Members of arrays, maps and unions wait until the records around them have their size.
    Queue<Schema> members = new ArrayDeque<>();
    long root = grammar.size(schema, members);
    if (schema.getType() != Schema.Type.RECORD) {
      grammar.total += root;
    }
    while (!members.isEmpty()) {
      long size = grammar.size(members.remove(), members);
      grammar.total += size;
    }
    return grammar;
  }

  /** The number of types; {@link #TYPES_MAX} or more if the grammar must not be made. */
  long types() {
    return total;
  }

  /** The types that a parser puts on its stack when a value of a type begins; 0 unless a record. */
  long stackedTypes(Schema type) {
    return type.getType() == Schema.Type.RECORD ? sizes.getOrDefault(type, TYPES_MAX) : 0;
  }

  /** The types that a schema adds to the record that has it. */
  private long size(Schema schema, Queue<Schema> members) {
    return switch (schema.getType()) {
      case RECORD -> record(schema, members);
      case ARRAY -> {
        members.add(schema.getElementType());
        yield 1;
      }
      case MAP -> {
        members.add(schema.getValueType());
        yield 1;
      }
      case UNION -> {
        members.addAll(schema.getTypes());
        yield 1;
      }
      // The resolver makes tables of the symbols for each use.
      case ENUM -> 1 + TYPES_PER_SYMBOL * schema.getEnumSymbols().size();
      default -> 1;
    };
  }

  private long record(Schema schema, Queue<Schema> members) {
    // One that is met while it is counted contains itself, without anything that could end it.
    Long known = sizes.putIfAbsent(schema, TYPES_MAX);
    if (known != null) {
      return known;
    }
    long size = 1;
    for (Schema.Field field : schema.getFields()) {
      size = Math.min(TYPES_MAX, size + size(field.schema(), members));
    }
    sizes.put(schema, size);
    // It is also written out by itself.
    total += size;
    return size;
  }
}
