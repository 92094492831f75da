package dev.ritsem.schema;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.squareup.wire.schema.ErrorCollector;
import com.squareup.wire.schema.Linker;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.ProtoFile;
import com.squareup.wire.schema.ProtoType;
import com.squareup.wire.schema.Schema;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A file of Protobuf. Groups and editions are not supported, because Wire does not know them. */
final class ProtobufSchema implements ParsedSchema {
  private static final String DESCRIPTOR_FILE = "google/protobuf/descriptor.proto";

  /** Never a valid text, because that has spaces and semicolons. */
  private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/]+=*");

  private final Schema schema;
  private final ProtoFile file;
  private final ProtoFileElement element;
  private final String canonicalText;
  private final ProtobufValues values;

  private ProtobufSchema(
      Schema schema, ProtoFile file, ProtoFileElement element, String canonicalText) {
    this.schema = schema;
    this.file = file;
    this.element = element;
    this.canonicalText = canonicalText;
    this.values = new ProtobufValues(schema, file);
  }

  /**
   * See {@link SchemaType#parse}.
   *
   * @param text a {@code .proto} file, or the base64 of a {@code FileDescriptorProto}
   */
  static ProtobufSchema parse(String text, List<ReferencedSchema> references)
      throws InvalidSchemaException {
    Map<String, ProtoFile> files = new LinkedHashMap<>();
    for (ReferencedSchema reference : references) {
      String what = "The reference " + reference.name();
      files.putIfAbsent(
          reference.name(),
          ProtoFile.Companion.get(element(reference.name(), reference.text(), what)));
    }
    String name = "schema.proto";
    while (files.containsKey(name)) {
      name = '_' + name;
    }
    String written = BASE64.matcher(text).matches() ? textOf(text, name, files) : text;
    ProtoFileElement element = element(name, written, "The schema");
    Schema schema = link(files, name, element);
    return new ProtobufSchema(
        schema,
        Objects.requireNonNull(schema.protoFile(name)),
        element,
        ProtobufText.canonical(element));
  }

  // Wire throws many kinds of exceptions for texts that are not valid.
  @SuppressWarnings("IllegalCatch")
  static ProtoFileElement element(String path, String text, String what)
      throws InvalidSchemaException {
    try {
      ProtobufOutline.check(text);
      ProtoFileElement file = ProtoParser.Companion.parse(Location.get(path), text);
      ProtobufOutline.check(Objects.requireNonNullElse(file.getPackageName(), ""), file.getTypes());
      return file;
    } catch (InvalidSchemaException | RuntimeException e) {
      throw invalid(what, e);
    }
  }

  @SuppressWarnings("IllegalCatch")
  private static String textOf(String base64, String name, Map<String, ProtoFile> references)
      throws InvalidSchemaException {
    try {
      byte[] descriptor = Base64.getDecoder().decode(base64);
      ProtoFileElement file =
          ProtobufDescriptorReader.read(
              descriptor, link(references, name, ProtoFileElement.empty(name)));
      if (file.getImports().contains(DESCRIPTOR_FILE)) {
        // The file may define options itself, and use them.
        ProtoFileElement options = element(name, ProtobufText.canonical(file), "The schema");
        file = ProtobufDescriptorReader.read(descriptor, link(references, name, options));
      }
      return ProtobufText.canonical(file);
    } catch (IOException | RuntimeException e) {
      throw invalid("The schema", e);
    }
  }

  private static InvalidSchemaException invalid(String what, Exception e) {
    return new InvalidSchemaException(
        what + " is not valid Protobuf: " + String.valueOf(e.getMessage()).replaceAll("\\s+", " "),
        e);
  }

  /** Resolves all names. */
  @SuppressWarnings("IllegalCatch")
  private static Schema link(
      Map<String, ProtoFile> references, String name, ProtoFileElement element)
      throws InvalidSchemaException {
    Map<String, ProtoFile> files = new LinkedHashMap<>(references);
    KnownProtoFiles known = new KnownProtoFiles();
    try {
      files.put(name, ProtoFile.Companion.get(element));
      files.computeIfAbsent(DESCRIPTOR_FILE, known::load);
      addImports(files, known);
      return new Linker(known, new ErrorCollector(), true, false).link(files.values());
    } catch (RuntimeException e) {
      throw invalid("The schema", e);
    }
  }

  /** Without this, messages of imported files would have no fields. */
  private static void addImports(Map<String, ProtoFile> files, KnownProtoFiles known) {
    Deque<ProtoFile> open = new ArrayDeque<>(files.values());
    while (!open.isEmpty()) {
      ProtoFile file = open.remove();
      List<String> paths = new ArrayList<>(file.getImports());
      paths.addAll(file.getPublicImports());
      for (String path : paths) {
        if (!files.containsKey(path)) {
          ProtoFile imported = known.load(path);
          files.put(path, imported);
          open.add(imported);
        }
      }
    }
  }

  @Override
  public SchemaType type() {
    return SchemaType.PROTOBUF;
  }

  @Override
  public String canonicalText() {
    return canonicalText;
  }

  @Override
  public String normalizedText() {
    return ProtobufText.normalized(
        element, schema.getTypes().stream().map(ProtoType::toString).collect(Collectors.toSet()));
  }

  @Override
  public String text(String format) {
    return format.equals("serialized")
        ? ProtobufDescriptorWriter.write(schema, file, element).base64()
        : canonicalText;
  }

  @Override
  public List<String> problemsReading(ParsedSchema writer, CompatibilityPolicy policy) {
    return writer instanceof ProtobufSchema other
        ? ProtobufComparison.problems(schema, file, other.schema, other.file)
        : List.of("it is " + writer.type() + ", and not " + type());
  }

  @Override
  public void writeJson(ByteBuffer value, JsonGenerator out) throws IOException {
    values.write(value, out);
  }

  @Override
  public byte[] bytesOf(String json) throws IOException {
    ByteBuffer value = readJson(JsonText.read(json));
    byte[] bytes = new byte[value.remaining()];
    value.get(bytes);
    return bytes;
  }

  @Override
  public String problemOf(ByteBuffer value) {
    return ValueCheck.problem(this, value);
  }

  /** The first message of the file. */
  @Override
  public ByteBuffer readJson(JsonNode value) throws IOException {
    return values.read(value);
  }

  @Override
  public JsonNode example() {
    return values.example();
  }
}
