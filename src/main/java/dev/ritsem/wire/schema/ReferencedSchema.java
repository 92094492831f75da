package dev.ritsem.wire.schema;

/**
 * A schema that another one uses.
 *
 * @param name how the other one names it: the full name of an Avro type, the path of a Protobuf
 *     import, or the URI of a {@code $ref} in JSON Schema
 * @param text its canonical text
 */
public record ReferencedSchema(String name, String text) {}
