package dev.ritsem.wire.schema;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.InternCache;
import com.fasterxml.jackson.databind.JsonNode;
import dev.ritsem.base.limit.HeapGuard;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.base.limit.PeakMemory;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.BinaryEncoder;
import org.apache.avro.io.Decoder;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.apache.avro.io.ResolvingDecoder;
import org.jspecify.annotations.Nullable;

/** A schema of Apache Avro. */
final class AvroSchema implements ParsedSchema {
  /** The stack for so many types is small beside any schema. */
  private static final long SMALL_STACK_TYPES = 500;

  private final Schema schema;
  private final AvroGrammar grammar;

  /** It takes long to build, and serves one thread at a time. */
  private final AtomicReference<@Nullable ResolvingDecoder> idleResolver = new AtomicReference<>();

  private final String canonicalText;
  private final long expandedBytes;
  private final long fixedBytesMax;
  private final boolean isTooLargeForJson;
  private final Optional<String> invalidName;

  /**
   * @param referenced all named types of the references
   */
  // Avro's newer formatters write all types out, also referenced ones.
  @SuppressWarnings("deprecation")
  private AvroSchema(
      Schema schema, List<Schema> referenced, AvroOutline outline, Optional<String> invalidName) {
    this.invalidName = invalidName;
    this.fixedBytesMax = outline.fixedBytesMax();
    this.grammar = AvroGrammar.of(schema);
    long types = grammar.types();
    this.isTooLargeForJson = types >= AvroGrammar.TYPES_MAX;
    // With the grammar that the resolver keeps.
    this.expandedBytes = outline.namesBytes() + (isTooLargeForJson ? 0 : types * Long.BYTES);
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
      var unused = parse(outline, parser, reference.text(), what);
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

  /**
   * Avro's own reader caches what it derives from a schema outside of our limits, and never lets go
   * of a recursive one.
   */
  static final class UncachedReader extends GenericDatumReader<Object> {
    /** Several threads build values at the same time. */
    static final long BYTES_MAX = OperationLimit.PARSED_VALUE.bytes();

    private static final int MAP_BYTES = 150;
    private static final int ELEMENT_BYTES = 50;

    /** On the stacks of the decoder and the resolver, which are copied to grow. */
    private static final int STACKED_TYPE_BYTES = 32;

    private final AvroGrammar grammar;
    private final long bytesMax;
    private long bytes;

    /** Of the records that have begun and not ended. A recursive one counts at each level. */
    private long stackedTypes;

    private long stackedTypesPeak;

    UncachedReader(Schema schema, AvroGrammar grammar, long bytesMax) {
      super(schema, schema, GenericData.get());
      this.grammar = grammar;
      this.bytesMax = bytesMax;
    }

    @Override
    protected Object readWithoutConversion(Object old, Schema expected, ResolvingDecoder in)
        throws IOException {
      bytes += expected.getType() == Schema.Type.MAP ? MAP_BYTES : ELEMENT_BYTES;
      long types = grammar.stackedTypes(expected);
      stackedTypes += types;
      stackedTypesPeak = Math.max(stackedTypesPeak, stackedTypes);
      if (bytes > bytesMax || STACKED_TYPE_BYTES * stackedTypes > bytesMax) {
        throw SchemaLimitException.ofMemory(bytesMax);
      }
      Object value = super.readWithoutConversion(old, expected, in);
      stackedTypes -= types;
      return value;
    }

    Object read(ResolvingDecoder resolver, Decoder input) throws IOException {
      resolver.configure(input);
      Object value = read(null, getSchema(), resolver);
      resolver.drain();
      return value;
    }
  }

  private Object read(Decoder input, long bytesMax) throws IOException {
    ResolvingDecoder resolver = idleResolver.getAndSet(null);
    if (resolver == null) {
      resolver = DecoderFactory.get().resolvingDecoder(schema, schema, null);
    }
    UncachedReader reader = new UncachedReader(schema, grammar, bytesMax);
    Object value = reader.read(resolver, input);
    // Its stack never shrinks, and the weight of the schema covers only the grammar.
    if (reader.stackedTypesPeak <= grammar.types() + SMALL_STACK_TYPES) {
      // Without its input, which may be large.
      idleResolver.set((ResolvingDecoder) resolver.configure(null));
    }
    return value;
  }

  boolean hasIdleResolver() {
    return idleResolver.get() != null;
  }

  private void checkGrammar() throws IOException {
    if (isTooLargeForJson) {
      throw new IOException(
          String.format(
              Locale.ROOT, "its expanded schema has more than %,d types", AvroGrammar.TYPES_MAX));
    }
  }

  @Override
  public byte[] bytesOf(String json) throws IOException {
    return encode(json, UncachedReader.BYTES_MAX);
  }

  /** See {@link #bytesOf(String)}, with a limit for the memory that the value takes. */
  byte[] encode(String json, long bytesMax) throws IOException {
    // Avro's reader allocates this size before it looks at the value.
    if (fixedBytesMax > AvroInput.BYTES_MAX) {
      throw new IOException(
          String.format(
              Locale.ROOT,
              "it has a fixed type of %,d bytes; the limit is %,d",
              fixedBytesMax,
              AvroInput.BYTES_MAX));
    }
    checkGrammar();
    AvroJsonBuffers.check(json, bytesMax);
    Object value;
    try {
      value = read(DecoderFactory.get().jsonDecoder(schema, json), bytesMax);
    } finally {
      // Avro's decoder leaves up to 280 member names there, each of up to 50,000 characters.
      InternCache.instance.clear();
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    BinaryEncoder encoder = EncoderFactory.get().directBinaryEncoder(bytes, null);
    new GenericDatumWriter<>(schema).write(value, encoder);
    return bytes.toByteArray();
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
