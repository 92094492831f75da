package dev.ritsem.wire.schema;

import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.base.limit.PeakMemory;
import java.util.List;
import java.util.Locale;

/** A kind of schema, with the name that it has in the API of registries. */
public enum SchemaType {
  /** Apache Avro; the type of schemas that name none. */
  AVRO,

  /** Protocol Buffers, versions 2 and 3. */
  PROTOBUF,

  /** JSON Schema, from draft 4 to 2020-12. */
  JSON;

  /** Characters of one schema: a record of the default size holds no more. */
  public static final int LENGTH_MAX = 1_000_000;

  /** Characters of a schema with all those that it uses. */
  public static final int TOTAL_LENGTH_MAX = 4_000_000;

  /**
   * The weight of texts that are parsed at once: about 80 MB, or a twelfth of a smaller heap,
   * because one user can have four schemas in work.
   */
  private static final long WEIGHT_MAX =
      Math.min(4_000_000, OperationLimit.PARSED_SCHEMA.bytes() / SchemaCache.BYTES_PER_CHARACTER);

  /** Schemas that one schema uses, directly or not. */
  public static final int REFERENCES_MAX = 200;

  /** Parsers repeat the name of a reference in each of their errors. */
  private static final int REFERENCE_NAME_LENGTH_MAX = 1_000;

  /** What a parsed Protobuf schema takes even if it is empty, in characters. */
  private static final int PROTOBUF_WEIGHT_MIN = 1_200;

  /**
   * The memory of a parsed schema for a {@link SchemaCache}, in characters of an ordinary text. It
   * includes all schemas that it uses.
   */
  public long weight(ParsedSchema parsed, String text, List<ReferencedSchema> references) {
    return weight(text, references) + parsed.expandedBytes() / SchemaCache.BYTES_PER_CHARACTER;
  }

  /** The part of the weight that is known before parsing. */
  long weight(String text, List<ReferencedSchema> references) {
    return (this == PROTOBUF ? PROTOBUF_WEIGHT_MIN : 0)
        + weight(text)
        + references.stream().mapToLong(one -> weight(one.text())).sum();
  }

  /**
   * Brackets create containers, and commas their members. In Protobuf, blocks and maps create
   * types, and = a field.
   */
  private long weight(String text) {
    return text.chars()
        .mapToLong(c ->
            switch (c) {
              case '[' -> 8;
              case '{' -> this == PROTOBUF ? 45 : 8;
              case ',' -> this == PROTOBUF ? 1 : 5;
              case '<' -> this == PROTOBUF ? 60 : 1;
              case '=' -> this == PROTOBUF ? 22 : 1;
              default -> 1;
            })
        .sum();
  }

  /** The characters of a schema and of all that it uses. */
  private static long length(String text, List<ReferencedSchema> references) {
    return text.length() + references.stream().mapToLong(one -> one.text().length()).sum();
  }

  /**
   * Reads a schema.
   *
   * @param text as a client sent it, or as it is stored
   * @param references all schemas that it uses, directly or through others; each after the ones
   *     that it uses itself
   * @throws InvalidSchemaException if the text or a reference is no schema of this type, or exceeds
   *     a limit; the message says which
   */
  public ParsedSchema parse(String text, List<ReferencedSchema> references)
      throws InvalidSchemaException {
    return parse(text, references, PeakMemory.uncharged(), PeakMemory.Buffer.SCHEMA);
  }

  /**
   * The same within a node, which charges the schema until the caller closes the memory.
   *
   * @throws PeakMemory.NoMemoryNow if the memory budget has no room for it
   */
  public ParsedSchema parse(
      String text, List<ReferencedSchema> references, PeakMemory peak, PeakMemory.Buffer kind)
      throws InvalidSchemaException {
    checkSize(text, references);
    return peak.guarded(() -> parse(text, references, new SchemaMemory(peak, kind)));
  }

  private ParsedSchema parse(String text, List<ReferencedSchema> references, SchemaMemory memory)
      throws InvalidSchemaException {
    memory.add(weight(text, references) * SchemaCache.BYTES_PER_CHARACTER);
    try {
      // The libraries of a type are loaded with its first schema.
      return switch (this) {
        case AVRO -> AvroSchema.parse(text, references, memory);
        case PROTOBUF -> ProtobufSchema.parse(text, references, memory);
        case JSON -> JsonSchema.parse(text, references, memory);
      };
    } catch (InvalidSchemaException e) {
      memory.throwIfRefused();
      throw e;
    }
  }

  /**
   * Checks the limits that need no parsing.
   *
   * @throws InvalidSchemaException if the texts are too long, too many or too heavy
   */
  public void checkSize(String text, List<ReferencedSchema> references)
      throws InvalidSchemaException {
    long length = length(text, references);
    if (text.length() > LENGTH_MAX
        || length > TOTAL_LENGTH_MAX
        || references.size() > REFERENCES_MAX) {
      throw new InvalidSchemaException(
          String.format(
              Locale.ROOT,
              "The schema has %,d characters, or %,d including its %,d references. The"
                  + " limits are %,d, %,d and %,d",
              text.length(),
              length,
              references.size(),
              LENGTH_MAX,
              TOTAL_LENGTH_MAX,
              REFERENCES_MAX));
    }
    if (references.stream().anyMatch(one -> one.name().length() > REFERENCE_NAME_LENGTH_MAX)) {
      throw new InvalidSchemaException(
          String.format(
              Locale.ROOT,
              "The name of a reference has more than %,d characters",
              REFERENCE_NAME_LENGTH_MAX));
    }
    checkWeight(text, references);
  }

  /**
   * Checks the memory of a schema that is about to be registered. {@link #parse} checks only what
   * the texts tell, so that schemas that are stored already stay readable.
   *
   * @throws InvalidSchemaException if it takes too much
   */
  public void checkWeight(ParsedSchema parsed, String text, List<ReferencedSchema> references)
      throws InvalidSchemaException {
    checkWeight(weight(parsed, text, references));
  }

  void checkWeight(String text, List<ReferencedSchema> references) throws InvalidSchemaException {
    checkWeight(weight(text, references));
  }

  private static void checkWeight(long weight) throws InvalidSchemaException {
    if (weight > WEIGHT_MAX) {
      throw new InvalidSchemaException(
          String.format(
              Locale.ROOT,
              "The schema and its references would take more than %,d bytes of memory",
              WEIGHT_MAX * SchemaCache.BYTES_PER_CHARACTER));
    }
  }
}
