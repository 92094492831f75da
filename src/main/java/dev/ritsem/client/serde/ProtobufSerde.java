package dev.ritsem.client.serde;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Message;
import dev.ritsem.wire.schema.SchemaType;
import dev.ritsem.wire.schema.ZigZag;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Serdes for Protobuf, compatible with Confluent's {@code KafkaProtobufSerializer}. Each imported
 * file becomes a reference, with its path as the subject. Requires {@code
 * com.google.protobuf:protobuf-java} on the class path.
 */
public final class ProtobufSerde {
  /** Registries know the files in these directories without a reference. */
  private static final List<String> BUILT_IN =
      List.of("google/protobuf/", "google/type/", "confluent/");

  private ProtobufSerde() {}

  /**
   * A serde for one message type. Records of any other type cannot be deserialized.
   *
   * @param prototype any generated or dynamic message of the type, such as {@code
   *     Order.getDefaultInstance()}
   */
  public static <T extends Message> SchemaSerde<T> of(T prototype, SchemaRegistry registry) {
    return new SchemaSerde<>(new ProtobufPayloads<>(prototype, registry), registry);
  }

  /** The position of a message type in its file: the depth, then the index at each level. */
  private static byte[] indexesOf(Descriptor type) {
    List<Integer> indexes = new ArrayList<>();
    for (Descriptor level = type; level != null; level = level.getContainingType()) {
      indexes.add(0, level.getIndex());
    }
    if (indexes.equals(List.of(0))) {
      return new byte[] {0};
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ZigZag.writeLong(indexes.size(), out);
    indexes.forEach(index -> ZigZag.writeLong(index, out));
    return out.toByteArray();
  }

  /** Reads the position of a message type, and returns its full name. */
  private static String readTypeName(FileDescriptorProto file, ByteBuffer in) throws IOException {
    int depth = ZigZag.readInt(in);
    DescriptorProto type = file.getMessageType(depth == 0 ? 0 : ZigZag.readInt(in));
    StringBuilder name = new StringBuilder(file.getPackage());
    name.append(name.isEmpty() ? "" : ".").append(type.getName());
    for (int level = 1; level < depth; level++) {
      type = type.getNestedType(ZigZag.readInt(in));
      name.append('.').append(type.getName());
    }
    return name.toString();
  }

  private record ProtobufPayloads<T extends Message>(T prototype, SchemaRegistry registry)
      implements SerdeFormat<T> {
    @Override
    public SchemaType type() {
      return SchemaType.PROTOBUF;
    }

    @Override
    public JsonNode schema() throws IOException, InterruptedException {
      return schemaOf(prototype.getDescriptorForType().getFile(), new HashMap<>());
    }

    private JsonNode schemaOf(FileDescriptor file, Map<String, Integer> versions)
        throws IOException, InterruptedException {
      List<SchemaImport> imports = new ArrayList<>();
      for (FileDescriptor imported : file.getDependencies()) {
        String path = imported.getName();
        if (BUILT_IN.stream().noneMatch(path::startsWith)) {
          Integer version = versions.get(path);
          if (version == null) {
            version =
                registry.versionOf(path, schemaOf(imported, versions)).required("version").asInt();
            versions.put(path, version);
          }
          imports.add(new SchemaImport(path, path, version));
        }
      }
      return request(Base64.getEncoder().encodeToString(file.toProto().toByteArray()), imports);
    }

    @Override
    public PayloadWriter<T> writer() {
      byte[] indexes = indexesOf(prototype.getDescriptorForType());
      return (topic, value) -> {
        requireType(value.getDescriptorForType().getFullName());
        ByteArrayOutputStream out =
            new ByteArrayOutputStream(indexes.length + value.getSerializedSize());
        out.writeBytes(indexes);
        value.writeTo(out);
        return out.toByteArray();
      };
    }

    @Override
    @SuppressWarnings("unchecked") // The parser of a message returns messages of the same class.
    public PayloadReader<T> reader(JsonNode written) throws IOException {
      FileDescriptorProto file =
          FileDescriptorProto.parseFrom(
              Base64.getDecoder().decode(written.path("schema").asText()));
      return (topic, payload) -> {
        ByteBuffer in = ByteBuffer.wrap(payload);
        requireType(readTypeName(file, in));
        return (T) prototype.getParserForType().parseFrom(in);
      };
    }

    /** Protobuf would parse most other messages without an error, into wrong fields. */
    private void requireType(String name) throws IOException {
      String expected = prototype.getDescriptorForType().getFullName();
      if (!name.equals(expected)) {
        throw new IOException("the message type is " + name + ", not " + expected);
      }
    }
  }
}
