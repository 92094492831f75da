package dev.ritsem.wire.registryclient;

import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.wire.schema.InvalidSchemaException;
import dev.ritsem.wire.schema.ParsedSchema;
import dev.ritsem.wire.schema.ReferencedSchema;
import dev.ritsem.wire.schema.SchemaType;
import java.util.List;

/**
 * All that is needed to parse a schema, so that parsing does not wait for a registry.
 *
 * @param used each schema comes after those that it uses
 */
record SchemaTexts(SchemaType type, String text, List<ReferencedSchema> used) {
  /**
   * Parses the schema, which may take long.
   *
   * @throws PeakMemory.NoMemoryNow if the memory budget has no room for it
   * @throws RuntimeException if it is not valid
   */
  SchemaLookup.Parsed parse(PeakMemory memory) {
    try {
      ParsedSchema parsed = type.parse(text, used, memory, PeakMemory.Buffer.SCHEMA);
      return new SchemaLookup.Parsed(parsed, type.weight(parsed, text, used));
    } catch (InvalidSchemaException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }
}
