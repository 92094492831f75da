package dev.ritsem.wire.schema;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import dev.ritsem.base.limit.PeakMemory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * A schema that was read from its text. Immutable.
 *
 * <p>Within {@link PeakMemory#guarded}, the methods that read or write a value charge a large one
 * to that memory, and throw {@link PeakMemory.NoMemoryNow} if it is refused.
 */
public interface ParsedSchema {
  /** Its kind. */
  SchemaType type();

  /** The memory that its text does not show: full names, imported files and copied members. */
  long expandedBytes();

  /**
   * The text that a registry stores and compares: without the spaces and line breaks of its author.
   * References stay references. Reading it again gives the same text.
   */
  String canonicalText();

  /**
   * The canonical text, with everything in a fixed order whose order has no meaning. Registries use
   * it if a client asks for it with {@code normalize=true}.
   *
   * @throws SchemaLimitException if it would be too long
   */
  String normalizedText();

  /**
   * The text in a format that a client asks for.
   *
   * @param format {@code resolved}: an Avro schema with its references written out. {@code
   *     serialized}: the base64 of a Protobuf file's {@code FileDescriptorProto}. Others give the
   *     canonical text, as in Confluent's registry
   * @throws SchemaLimitException if it would be too long
   */
  String text(String format);

  /**
   * What older libraries accepted, so that existing schemas may have it and new ones must not.
   *
   * @return empty if there is nothing
   */
  default Optional<String> problemAsNewSchema() {
    return Optional.empty();
  }

  /**
   * Whether this schema, as a client has sent it, stands for a stored one of any type.
   *
   * @param normalize whether differences without a meaning are ignored
   * @param sameReferences whether both name the same references; if not, this one names none
   * @throws SchemaLimitException if a normalized text would be too long
   */
  default boolean standsFor(ParsedSchema stored, boolean normalize, boolean sameReferences) {
    return sameReferences
        && type() == stored.type()
        && (normalize
            ? normalizedText().equals(stored.normalizedText())
            : canonicalText().equals(stored.canonicalText()));
  }

  /**
   * What keeps data that was written with another schema from being read with this one.
   *
   * @return one sentence for each problem, at most 100; empty if all such data can be read
   * @throws PeakMemory.NoMemoryNow if the memory budget has no room for the comparison
   */
  List<String> problemsReading(ParsedSchema writer, CompatibilityPolicy policy, PeakMemory memory);

  /** The same without a memory budget. */
  default List<String> problemsReading(ParsedSchema writer, CompatibilityPolicy policy) {
    return problemsReading(writer, policy, PeakMemory.uncharged());
  }

  /** As {@link #problemsReading(ParsedSchema, CompatibilityPolicy)}, by the strict rules. */
  default List<String> problemsReading(ParsedSchema writer) {
    return problemsReading(writer, CompatibilityPolicy.STRICT);
  }

  /**
   * Writes a value of this schema as JSON for people: with plain unions, dates and numbers.
   *
   * @param value the bytes behind the id of the schema. With Protobuf they begin with the message's
   *     place in the file: the number of indexes, and the index at each level; 0 alone for the
   *     first message
   * @throws IOException or a runtime exception, if the bytes do not have the format
   */
  void writeJson(ByteBuffer value, JsonGenerator out) throws IOException;

  /**
   * As {@link #writeJson}, in the JSON encoding of the type's specification, which {@link #bytesOf}
   * takes.
   */
  default void writeStandardJson(ByteBuffer value, JsonGenerator out) throws IOException {
    writeJson(value, out);
  }

  /**
   * The bytes behind the id of the schema, for a value in JSON.
   *
   * @param json for Avro in its JSON encoding, where {@code {"string":"a"}} is a value of a union
   * @throws IOException or a runtime exception, if the value does not fit the schema
   */
  byte[] bytesOf(String json) throws IOException;

  /**
   * As {@link #bytesOf(String)}, with the deadline of {@link #problemOf(ByteBuffer,
   * BooleanSupplier)}.
   */
  default byte[] bytesOf(String json, BooleanSupplier isTimeUp) throws IOException {
    return bytesOf(json);
  }

  /**
   * Whether a value fits this schema.
   *
   * @param value as for {@link #writeJson}
   * @return what is wrong with it; empty if it fits
   */
  String problemOf(ByteBuffer value);

  /**
   * As {@link #problemOf(ByteBuffer)}, with a deadline for schemas that can go over a value many
   * times.
   *
   * @param isTimeUp asked now and then; if it is true, that is the problem of the value
   */
  default String problemOf(ByteBuffer value, BooleanSupplier isTimeUp) {
    return problemOf(value);
  }

  /**
   * The bytes behind the id of the schema, for a value as {@link #writeJson} writes it and people
   * read it: for Avro without the types of unions, which {@link #bytesOf} demands.
   *
   * @throws IOException if the value does not fit; says where
   */
  ByteBuffer readJson(JsonNode value) throws IOException;

  /**
   * As {@link #readJson(JsonNode)}, with the deadline of {@link #problemOf(ByteBuffer,
   * BooleanSupplier)}.
   */
  default ByteBuffer readJson(JsonNode value, BooleanSupplier isTimeUp) throws IOException {
    return readJson(value);
  }

  /**
   * A value in JSON from which people begin when they write one by hand. Perhaps something is
   * missing that only they know.
   */
  JsonNode example();
}
