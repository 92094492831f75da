package dev.ritsem.wire.schema;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.ExtensionRegistry;
import com.squareup.wire.schema.Linker;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.ProtoFile;
import com.squareup.wire.schema.Schema;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import dev.ritsem.base.limit.PeakMemory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A file of Protobuf. Groups and editions are not supported, because Wire does not know them. */
final class ProtobufSchema implements ParsedSchema {
  private static final String DESCRIPTOR_FILE = "google/protobuf/descriptor.proto";

  /** Never a valid text, because that has spaces and semicolons. */
  private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/]+=*");

  /** A linked file of the size of those that need no reference. */
  private static final long FILE_BYTES = 15_000;

  private final Schema linked;
  private final ProtoFile file;
  private final ProtobufFiles compiled;
  private final ProtobufValues values;
  private final String canonicalText;
  private final long expandedBytes;
  private final boolean isFromDescriptor;

  // Wire throws many kinds of exceptions for texts that are not valid.
  private ProtobufSchema(
      String text,
      Map<String, ProtoFileElement> references,
      boolean isFromDescriptor,
      SchemaMemory memory)
      throws InvalidSchemaException {
    String path = "schema.proto";
    while (references.containsKey(path)) {
      path = '_' + path;
    }
    ProtoFileElement element = element(path, text, "The schema");
    SchemaNames names = new SchemaNames(memory);
    Map<String, ProtoFileElement> sources;
    try {
      sources = withImports(references, path, element);
      for (ProtoFileElement source : sources.values()) {
        ProtobufOutline.check(source, sources.size(), names);
      }
      this.canonicalText = ProtobufText.canonical(element);
      this.linked =
          new Linker(new KnownProtoFiles(), ProtobufErrors.boundedCollector(), true, false)
              .link(sources.values().stream().map(ProtoFile.Companion::get).toList());
      this.compiled = new ProtobufFiles(linked, sources, path);
    } catch (DescriptorValidationException | InvalidSchemaException | RuntimeException e) {
      throw invalid("The schema", e);
    }
    this.file = Objects.requireNonNull(linked.protoFile(path));
    this.values = new ProtobufValues(compiled);
    this.isFromDescriptor = isFromDescriptor;
    this.expandedBytes = names.sizeInBytes() + FILE_BYTES * sources.size() + canonicalText.length();
  }

  /**
   * See {@link SchemaType#parse}.
   *
   * @param text a {@code .proto} file, or the base64 of a {@code FileDescriptorProto}
   */
  static ProtobufSchema parse(String text, List<ReferencedSchema> references, SchemaMemory memory)
      throws InvalidSchemaException {
    Map<String, ProtoFileElement> files = new LinkedHashMap<>();
    for (ReferencedSchema reference : references) {
      files.putIfAbsent(
          reference.name(),
          element(reference.name(), reference.text(), "The reference " + reference.name()));
    }
    return BASE64.matcher(text).matches()
        ? ofDescriptor(text, files, memory)
        : new ProtobufSchema(text, files, false, memory).withCheckedOptions();
  }

  /** Only the options of extension ranges can be longer in a descriptor than in the text. */
  private ProtobufSchema withCheckedOptions() throws InvalidSchemaException {
    try {
      if (canonicalText.contains("extensions")) {
        var _ = compiled.descriptor();
      }
      return this;
    } catch (SchemaLimitException e) {
      throw invalid("The schema", e);
    }
  }

  // Wire throws many kinds of exceptions for texts that are not valid.
  static ProtoFileElement element(String path, String text, String what)
      throws InvalidSchemaException {
    try {
      ProtobufOutline.check(text);
      ProtoFileElement file = ProtoParser.Companion.parse(Location.get(path), text);
      ProtobufOutline.check(file, 1, new SchemaNames());
      return file;
    } catch (InvalidSchemaException | RuntimeException e) {
      throw invalid(what, e);
    }
  }

  /** Custom options can be read only when the files that define them are compiled. */
  private static ProtobufSchema ofDescriptor(
      String base64, Map<String, ProtoFileElement> references, SchemaMemory memory)
      throws InvalidSchemaException {
    try {
      byte[] bytes = Base64.getDecoder().decode(base64);
      ProtobufSchema draft =
          ofDescriptor(bytes, ExtensionRegistry.getEmptyRegistry(), references, memory);
      try {
        return ofDescriptor(bytes, draft.compiled.extensions(), references, memory);
      } finally {
        draft.compiled.forgetUnknownConstants();
      }
    } catch (IOException | RuntimeException e) {
      throw invalid("The schema", e);
    }
  }

  private static ProtobufSchema ofDescriptor(
      byte[] descriptor,
      ExtensionRegistry options,
      Map<String, ProtoFileElement> references,
      SchemaMemory memory)
      throws IOException, InvalidSchemaException {
    String text = textOf(descriptor, options);
    // Base64 does not show the weight.
    memory.add(SchemaType.PROTOBUF.weight(text, List.of()) * SchemaCache.BYTES_PER_CHARACTER);
    return new ProtobufSchema(text, references, true, memory);
  }

  private static String textOf(byte[] descriptor, ExtensionRegistry options)
      throws IOException, InvalidSchemaException {
    new ProtobufBudget(options)
        .countingNames()
        .addMessage(
            FileDescriptorProto.getDescriptor(), CodedInputStream.newInstance(descriptor), 0);
    FileDescriptorProto file = FileDescriptorProto.parser().parsePartialFrom(descriptor, options);
    String missing = ProtobufRequiredFields.problemOf(file);
    if (missing != null) {
      throw new IOException("it is " + missing);
    }
    ProtobufDescriptorReader.checkNames(file);
    String text = ProtobufText.canonical(ProtobufDescriptorReader.read(file));
    SchemaType.PROTOBUF.checkWeight(text, List.of());
    return text;
  }

  private static InvalidSchemaException invalid(String what, Exception e) {
    return new InvalidSchemaException(
        what + " is not valid Protobuf: " + String.valueOf(e.getMessage()).replaceAll("\\s+", " "),
        e);
  }

  /** A file, its references, and the known files that these import. */
  private static Map<String, ProtoFileElement> withImports(
      Map<String, ProtoFileElement> references, String path, ProtoFileElement element) {
    Map<String, ProtoFileElement> files = new LinkedHashMap<>(references);
    files.put(path, element);
    files.computeIfAbsent(DESCRIPTOR_FILE, KnownProtoFiles::element);
    Deque<ProtoFileElement> open = new ArrayDeque<>(files.values());
    while (!open.isEmpty()) {
      ProtoFileElement file = open.remove();
      for (String imported :
          Stream.concat(file.getImports().stream(), file.getPublicImports().stream()).toList()) {
        if (!files.containsKey(imported)) {
          ProtoFileElement known = KnownProtoFiles.element(imported);
          files.put(imported, known);
          open.add(known);
        }
      }
    }
    return files;
  }

  @Override
  public SchemaType type() {
    return SchemaType.PROTOBUF;
  }

  @Override
  public long expandedBytes() {
    return expandedBytes;
  }

  @Override
  public String canonicalText() {
    return canonicalText;
  }

  /** A descriptor has one form for all the spellings of a text. */
  @Override
  public String normalizedText() {
    return ProtobufText.sorted(ProtobufDescriptorReader.read(compiled.descriptor()));
  }

  /** A descriptor does not know how its text was spelled. */
  @Override
  public boolean standsFor(ParsedSchema stored, boolean normalize, boolean sameReferences) {
    return ParsedSchema.super.standsFor(stored, normalize || isFromDescriptor, sameReferences);
  }

  @Override
  public String text(String format) {
    return format.equals("serialized")
        ? Base64.getEncoder().encodeToString(compiled.descriptor().toByteArray())
        : canonicalText;
  }

  @Override
  public List<String> problemsReading(
      ParsedSchema writer, CompatibilityPolicy policy, PeakMemory memory) {
    return writer instanceof ProtobufSchema other
        ? ProtobufComparison.problems(linked, file, other.linked, other.file)
        : List.of("the schema type is " + writer.type() + ", not " + type());
  }

  @Override
  public void writeJson(ByteBuffer value, JsonGenerator out) throws IOException {
    try {
      values.writeReadable(values.decode(value), out);
    } finally {
      compiled.forgetUnknownConstants();
    }
  }

  @Override
  public void writeStandardJson(ByteBuffer value, JsonGenerator out) throws IOException {
    try {
      values.writeStandard(values.decode(value), out);
    } finally {
      compiled.forgetUnknownConstants();
    }
  }

  @Override
  public byte[] bytesOf(String json) throws IOException {
    JsonText.check(json);
    try {
      return values.encode(json);
    } finally {
      compiled.forgetUnknownConstants();
    }
  }

  @Override
  public String problemOf(ByteBuffer value) {
    try {
      return ValueCheck.problem(value, (bytes, nowhere) -> values.decode(bytes));
    } finally {
      compiled.forgetUnknownConstants();
    }
  }

  /** The first message of the file. */
  @Override
  public ByteBuffer readJson(JsonNode value) throws IOException {
    try {
      return ByteBuffer.wrap(values.encode(value.toString()));
    } finally {
      compiled.forgetUnknownConstants();
    }
  }

  @Override
  public JsonNode example() {
    return values.example();
  }
}
