package dev.ritsem.client.serde;

/**
 * A reference from a schema to a registered schema, like Confluent's {@code SchemaReference}.
 *
 * @param name how the referring schema names it, such as the URI in a {@code $ref}
 * @param subject under which it is registered
 * @param version of that subject
 */
public record SchemaImport(String name, String subject, int version) {}
