package dev.ritsem.wire.schema;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.OneofDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.TextFormat;
import com.squareup.wire.Syntax;
import com.squareup.wire.schema.Field;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.EnumConstantElement;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.ExtendElement;
import com.squareup.wire.schema.internal.parser.ExtensionsElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.OneOfElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ReservedElement;
import com.squareup.wire.schema.internal.parser.RpcElement;
import com.squareup.wire.schema.internal.parser.ServiceElement;
import com.squareup.wire.schema.internal.parser.TypeElement;
import dev.ritsem.base.LetterCase;
import dev.ritsem.base.limit.HeapGuard;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import kotlin.ranges.IntRange;
import org.jspecify.annotations.Nullable;

/**
 * Turns a {@code FileDescriptorProto} into the elements of its text.
 *
 * <p>Records name nested messages by their indexes, and the entry type of a {@code map} field has
 * one too. So an entry type that stands before another message is spelled out in the text.
 */
final class ProtobufDescriptorReader {
  private static final Location NOWHERE = Location.get("");

  private final boolean isProto3;

  private ProtobufDescriptorReader(boolean isProto3) {
    this.isProto3 = isProto3;
  }

  /**
   * Reads a descriptor.
   *
   * @throws RuntimeException if it is not valid
   */
  static ProtoFileElement read(FileDescriptorProto file) {
    // protoc names only the newer one.
    Syntax syntax = Syntax.Companion.get(file.getSyntax().isEmpty() ? "proto2" : file.getSyntax());
    ProtobufDescriptorReader reader = new ProtobufDescriptorReader(syntax == Syntax.PROTO_3);
    List<String> publicImports =
        file.getPublicDependencyList().stream().map(file::getDependency).toList();
    List<String> weakImports =
        file.getWeakDependencyList().stream().map(file::getDependency).toList();
    Set<String> imports = new LinkedHashSet<>(file.getDependencyList());
    publicImports.forEach(imports::remove);
    weakImports.forEach(imports::remove);
    return new ProtoFileElement(
        NOWHERE,
        file.getPackage().isEmpty() ? null : file.getPackage(),
        syntax,
        List.copyOf(imports),
        publicImports,
        weakImports,
        reader.types(file.getMessageTypeList(), file.getEnumTypeList(), file.getPackage()),
        file.getServiceList().stream().map(ProtobufDescriptorReader::service).toList(),
        reader.extensions(file.getExtensionList()),
        ProtobufOptions.elements(file.getOptions()));
  }

  /** Counts the names that {@link #read} would make of a descriptor that a client has sent. */
  static void checkNames(FileDescriptorProto file) throws InvalidSchemaException {
    SchemaNames names = new SchemaNames();
    for (List<Integer> imports :
        List.of(file.getPublicDependencyList(), file.getWeakDependencyList())) {
      for (int index : imports) {
        names.checked(file.getDependency(index));
      }
    }
    checkNames(file.getMessageTypeList(), names.checked(file.getPackage()), names);
  }

  private static void checkNames(List<DescriptorProto> messages, String outer, SchemaNames names)
      throws InvalidSchemaException {
    for (DescriptorProto message : messages) {
      String scope = names.checked(ProtobufScopes.inside(outer, message.getName()));
      // A field of a map repeats the types of its entry.
      long longestEntry =
          message.getNestedTypeList().stream()
              .filter(nested -> nested.getOptions().getMapEntry())
              .mapToLong(DescriptorProto::getSerializedSize)
              .max()
              .orElse(0);
      names.count(message.getFieldCount() * longestEntry);
      checkNames(message.getNestedTypeList(), scope, names);
    }
  }

  private List<TypeElement> types(
      List<DescriptorProto> messages, List<EnumDescriptorProto> enums, String scope) {
    return Stream.<TypeElement>concat(
            messages.stream().map(message -> message(message, scope)),
            enums.stream().map(ProtobufDescriptorReader::enumeration))
        .toList();
  }

  private MessageElement message(DescriptorProto message, String outer) {
    HeapGuard.checkpoint();
    String scope = ProtobufScopes.inside(outer, message.getName());
    int declared = message.getNestedTypeCount();
    Map<String, DescriptorProto> maps = new HashMap<>();
    while (declared > 0 && message.getNestedType(declared - 1).getOptions().getMapEntry()) {
      DescriptorProto entry = message.getNestedType(--declared);
      maps.put('.' + scope + '.' + entry.getName(), entry);
    }
    List<FieldElement> fields = new ArrayList<>();
    Map<Integer, List<FieldElement>> oneOfs = new TreeMap<>();
    for (FieldDescriptorProto field : message.getFieldList()) {
      if (field.hasOneofIndex() && !field.getProto3Optional()) {
        oneOfs
            .computeIfAbsent(field.getOneofIndex(), first -> new ArrayList<>())
            .add(field(field, null, typeName(field)));
      } else {
        DescriptorProto entry =
            maps.get(
                field.getTypeName().startsWith(".")
                    ? field.getTypeName()
                    : '.' + scope + '.' + field.getTypeName());
        fields.add(
            entry == null
                ? field(field)
                : field(
                    field,
                    null,
                    "map<%s, %s>"
                        .formatted(typeName(entry.getField(0)), typeName(entry.getField(1)))));
      }
    }
    return new MessageElement(
        NOWHERE,
        message.getName(),
        "",
        types(message.getNestedTypeList().subList(0, declared), message.getEnumTypeList(), scope),
        ProtobufOptions.elements(message.getOptions()),
        reserved(
            message.getReservedRangeList().stream()
                .map(range -> range(range.getStart(), range.getEnd() - 1))
                .toList(),
            message.getReservedNameList()),
        fields,
        oneOfs.entrySet().stream()
            .map(oneOf -> oneOf(message.getOneofDecl(oneOf.getKey()), oneOf.getValue()))
            .toList(),
        message.getExtensionRangeList().stream()
            .map(range ->
                new ExtensionsElement(
                    NOWHERE,
                    "",
                    List.of(range(range.getStart(), range.getEnd() - 1)),
                    ProtobufOptions.elements(range.getOptions())))
            .toList(),
        List.of(),
        extensions(message.getExtensionList()));
  }

  private static OneOfElement oneOf(OneofDescriptorProto oneOf, List<FieldElement> fields) {
    return new OneOfElement(
        oneOf.getName(),
        "",
        fields,
        List.of(),
        ProtobufOptions.elements(oneOf.getOptions()),
        NOWHERE);
  }

  /** An {@link IntRange}, or a single number. */
  private static Object range(int first, int last) {
    return first == last ? (Object) first : new IntRange(first, last);
  }

  private static List<ReservedElement> reserved(List<?> ranges, List<String> names) {
    return Stream.of(ranges, names)
        .filter(values -> !values.isEmpty())
        .map(values -> new ReservedElement(NOWHERE, "", values))
        .toList();
  }

  private FieldElement field(FieldDescriptorProto field) {
    HeapGuard.checkpoint();
    Field.Label label =
        switch (field.getLabel()) {
          case LABEL_REPEATED -> Field.Label.REPEATED;
          case LABEL_REQUIRED -> Field.Label.REQUIRED;
          case LABEL_OPTIONAL ->
              isProto3 && !field.getProto3Optional() ? null : Field.Label.OPTIONAL;
        };
    return field(field, label, typeName(field));
  }

  private static FieldElement field(
      FieldDescriptorProto field, Field.@Nullable Label label, String type) {
    boolean hasOwnJsonName =
        field.hasJsonName()
            && !field.getJsonName().equals(ProtobufScopes.jsonName(field.getName()));
    return new FieldElement(
        NOWHERE,
        label,
        type,
        field.getName(),
        field.hasDefaultValue() ? defaultValue(field) : null,
        hasOwnJsonName ? field.getJsonName() : null,
        field.getNumber(),
        "",
        ProtobufOptions.elements(field.getOptions()));
  }

  private static String defaultValue(FieldDescriptorProto field) {
    try {
      return field.getType() == FieldDescriptorProto.Type.TYPE_BYTES
          ? TextFormat.unescapeBytes(field.getDefaultValue()).toString(StandardCharsets.ISO_8859_1)
          : field.getDefaultValue();
    } catch (TextFormat.InvalidEscapeSequenceException e) {
      throw new IllegalArgumentException("the default of " + field.getName() + " is not valid", e);
    }
  }

  private static String typeName(FieldDescriptorProto field) {
    if (field.getType() == FieldDescriptorProto.Type.TYPE_GROUP) {
      throw new IllegalArgumentException("'group' is not supported");
    }
    return field.getTypeName().isEmpty()
        ? LetterCase.lower(field.getType().name().replace("TYPE_", ""))
        : field.getTypeName();
  }

  private static EnumElement enumeration(EnumDescriptorProto constants) {
    return new EnumElement(
        NOWHERE,
        constants.getName(),
        "",
        ProtobufOptions.elements(constants.getOptions()),
        constants.getValueList().stream()
            .map(constant ->
                new EnumConstantElement(
                    NOWHERE,
                    constant.getName(),
                    constant.getNumber(),
                    "",
                    ProtobufOptions.elements(constant.getOptions())))
            .toList(),
        reserved(
            constants.getReservedRangeList().stream()
                .map(range -> range(range.getStart(), range.getEnd()))
                .toList(),
            constants.getReservedNameList()));
  }

  private List<ExtendElement> extensions(List<FieldDescriptorProto> fields) {
    Map<String, List<FieldElement>> byType = new TreeMap<>();
    fields.forEach(field ->
        byType.computeIfAbsent(field.getExtendee(), type -> new ArrayList<>()).add(field(field)));
    return byType.entrySet().stream()
        .map(extend -> new ExtendElement(NOWHERE, extend.getKey(), "", extend.getValue()))
        .toList();
  }

  private static ServiceElement service(ServiceDescriptorProto service) {
    return new ServiceElement(
        NOWHERE,
        service.getName(),
        "",
        service.getMethodList().stream()
            .map(method ->
                new RpcElement(
                    NOWHERE,
                    method.getName(),
                    "",
                    method.getInputType(),
                    method.getOutputType(),
                    method.getClientStreaming(),
                    method.getServerStreaming(),
                    ProtobufOptions.elements(method.getOptions())))
            .toList(),
        ProtobufOptions.elements(service.getOptions()));
  }
}
