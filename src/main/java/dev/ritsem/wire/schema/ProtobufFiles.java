package dev.ritsem.wire.schema;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.ExtensionRegistry;
import com.squareup.wire.schema.Schema;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** A linked file and all that it imports, compiled to the descriptors of protobuf-java. */
final class ProtobufFiles {
  private final Schema linked;
  private final Map<String, ProtoFileElement> sources;
  private final Map<String, FileDescriptor> compiled = new HashMap<>();
  private final List<Descriptor> messages = new ArrayList<>();
  private final List<EnumDescriptor> enums = new ArrayList<>();
  private final ExtensionRegistry extensions = ExtensionRegistry.newInstance();

  /** One for each type, because each has an array as long as the type has oneofs. */
  private final Map<Descriptor, DynamicMessage> defaults = new HashMap<>();

  private final FileDescriptor main;

  /**
   * Compiles a file.
   *
   * @param linked resolves names; it has found no cycle of imports
   * @param sources by path: the file and those that it imports
   */
  ProtobufFiles(Schema linked, Map<String, ProtoFileElement> sources, String path)
      throws DescriptorValidationException {
    this.linked = linked;
    this.sources = sources;
    this.main = compile(path);
  }

  private FileDescriptor compile(String path) throws DescriptorValidationException {
    FileDescriptor known = compiled.get(path);
    if (known != null) {
      return known;
    }
    FileDescriptorProto structure =
        ProtobufDescriptorWriter.withoutOptions(
            linked, path, Objects.requireNonNull(sources.get(path), path));
    List<FileDescriptor> imports = new ArrayList<>();
    for (String imported : structure.getDependencyList()) {
      // A weak import may be missing.
      if (sources.containsKey(imported)) {
        imports.add(compile(imported));
      }
    }
    // Options can only extend the library's own descriptor.proto.
    FileDescriptor file = KnownProtoFiles.STANDARD.get(path);
    if (file == null) {
      file = FileDescriptor.buildFrom(structure, imports.toArray(FileDescriptor[]::new));
    }
    compiled.put(path, file);
    enums.addAll(file.getEnumTypes());
    add(file.getMessageTypes(), file.getExtensions());
    return file;
  }

  private void add(List<Descriptor> types, List<FieldDescriptor> declared) {
    for (FieldDescriptor extension : declared) {
      if (extension.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
        extensions.add(
            extension,
            defaults.computeIfAbsent(
                extension.getMessageType(), DynamicMessage::getDefaultInstance));
      } else {
        extensions.add(extension);
      }
    }
    types.forEach(ProtobufMapEntries::check);
    messages.addAll(types);
    types.forEach(type -> enums.addAll(type.getEnumTypes()));
    types.forEach(type -> add(type.getNestedTypes(), type.getExtensions()));
  }

  /** The file itself, without options. */
  FileDescriptor main() {
    return main;
  }

  /** The messages of all files. */
  List<Descriptor> messages() {
    return messages;
  }

  /** To be called after reading or writing values of these types, also if that fails. */
  void forgetUnknownConstants() {
    UnknownConstants.forget(enums);
  }

  /** The extensions of all files, among them custom options. */
  ExtensionRegistry extensions() {
    return extensions;
  }

  /** The file as protoc would compile it, with its options. */
  FileDescriptorProto descriptor() {
    return ProtobufDescriptorWriter.withOptions(
        linked,
        main.getName(),
        Objects.requireNonNull(sources.get(main.getName())),
        new ProtobufOptions(this));
  }
}
