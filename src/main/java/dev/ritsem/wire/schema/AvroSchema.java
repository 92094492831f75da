package dev.ritsem.wire.schema;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import dev.ritsem.base.limit.HeapGuard;
import dev.ritsem.base.limit.PeakMemory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/** A schema of Apache Avro. */
final class AvroSchema implements ParsedSchema {
  private final Schema schema;
  private final String canonicalText;
  private final long expandedBytes;
  private final Optional<String> invalidName;

  /**
   * @param referenced all named types of the references
   */
  // Avro's newer formatters write all types out, also referenced ones.
  @SuppressWarnings("deprecation")
  private AvroSchema(
      Schema schema, List<Schema> referenced, AvroOutline outline, Optional<String> invalidName) {
    this.invalidName = invalidName;
    this.expandedBytes = outline.namesBytes();
    this.schema = schema;
    this.canonicalText = schema.toString(referenced, false);
  }

  /**
   * See {@link SchemaType#parse}. Defaults that do not fit the type of their field are accepted, as
   * in Confluent's registry: old schemas have them.
   */
  static AvroSchema parse(String text, List<ReferencedSchema> references, SchemaMemory memory)
      throws InvalidSchemaException {
    AvroOutline outline = new AvroOutline(memory);
    Names names = new Names();
    Schema.Parser parser = new Schema.Parser(names).setValidateDefaults(false);
    for (ReferencedSchema reference : references) {
      String what = "The reference " + reference.name();
      var _ = parse(outline, parser, reference.text(), what);
    }
    List<Schema> referenced = List.copyOf(parser.getTypes().values());
    // Set.copyOf would search equal hashes one by one.
    names.ofReferences = new HashSet<>(names.invalid.keySet());
    Schema schema = parse(outline, parser, text, "The schema");
    return new AvroSchema(schema, referenced, outline, names.firstProblem());
  }

  /** Accepts all names, as Avro did before 1.12, and notes those that it refuses now. */
  private static final class Names implements NameValidator {
    private final Map<String, String> invalid = new LinkedHashMap<>();
    private Set<String> ofReferences = Set.of();

    @Override
    public Result validate(@Nullable String name) {
      HeapGuard.checkpoint();
      Result result = UTF_VALIDATOR.validate(name);
      if (result.isOK() || name == null || name.isEmpty()) {
        return result;
      }
      invalid.putIfAbsent(name, result.getErrors());
      return OK;
    }

    Optional<String> firstProblem() {
      return invalid.entrySet().stream()
          .filter(name -> !ofReferences.contains(name.getKey()))
          .map(Map.Entry::getValue)
          .findFirst();
    }
  }

  @Override
  public Optional<String> problemAsNewSchema() {
    return invalidName.map("The schema is not valid Avro: "::concat);
  }

  /** Generated classes have their schema only with its references written out. */
  @Override
  public boolean standsFor(ParsedSchema stored, boolean normalize, boolean sameReferences) {
    if (sameReferences || !(stored instanceof AvroSchema other)) {
      return ParsedSchema.super.standsFor(stored, normalize, sameReferences);
    }
    String resolved = other.schema.toString();
    return normalize
        ? normalizedText().equals(NormalizedAvro.of(resolved))
        : canonicalText.equals(resolved);
  }

  // Avro's parser throws many kinds of exceptions.
  private static Schema parse(AvroOutline outline, Schema.Parser parser, String text, String what)
      throws InvalidSchemaException {
    try {
      outline.read(text);
      return parser.parse(text);
    } catch (InvalidSchemaException | RuntimeException e) {
      throw new InvalidSchemaException(what + " is not valid Avro: " + e.getMessage(), e);
    }
  }

  @Override
  public SchemaType type() {
    return SchemaType.AVRO;
  }

  @Override
  public long expandedBytes() {
    return expandedBytes;
  }

  @Override
  public String canonicalText() {
    return canonicalText;
  }

  @Override
  public String normalizedText() {
    return NormalizedAvro.of(canonicalText);
  }

  @Override
  public String text(String format) {
    return format.equals("resolved") ? schema.toString() : canonicalText;
  }

  @Override
  public List<String> problemsReading(
      ParsedSchema writer, CompatibilityPolicy policy, PeakMemory memory) {
    if (!(writer instanceof AvroSchema other)) {
      return List.of("the schema type is " + writer.type() + ", not " + type());
    }
    return AvroComparison.problems(schema, other.schema, memory);
  }

  @Override
  public void writeJson(ByteBuffer value, JsonGenerator out) throws IOException {
    new AvroValue(value, out, /* isStandard= */ false).write(schema);
  }

  @Override
  public void writeStandardJson(ByteBuffer value, JsonGenerator out) throws IOException {
    new AvroValue(value, out, /* isStandard= */ true).write(schema);
  }

  @Override
  public byte[] bytesOf(String json) throws IOException {
    return AvroStandardInput.bytesOf(schema, json);
  }

  @Override
  public String problemOf(ByteBuffer value) {
    return ValueCheck.problem(value, this::writeJson);
  }

  @Override
  public ByteBuffer readJson(JsonNode value) throws IOException {
    return AvroInput.bytesOf(schema, value);
  }

  @Override
  public JsonNode example() {
    return new AvroExample().value(schema);
  }
}
