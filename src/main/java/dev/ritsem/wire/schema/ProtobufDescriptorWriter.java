package dev.ritsem.wire.schema;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.squareup.wire.Syntax;
import com.squareup.wire.schema.EnumType;
import com.squareup.wire.schema.Field;
import com.squareup.wire.schema.ProtoType;
import com.squareup.wire.schema.Schema;
import com.squareup.wire.schema.internal.parser.EnumConstantElement;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.ExtendElement;
import com.squareup.wire.schema.internal.parser.ExtensionsElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.OneOfElement;
import com.squareup.wire.schema.internal.parser.OptionElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ReservedElement;
import com.squareup.wire.schema.internal.parser.RpcElement;
import com.squareup.wire.schema.internal.parser.ServiceElement;
import com.squareup.wire.schema.internal.parser.TypeElement;
import dev.ritsem.base.LetterCase;
import dev.ritsem.base.limit.HeapGuard;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import kotlin.ranges.IntRange;
import org.jspecify.annotations.Nullable;

/**
 * Turns a parsed file into a {@code FileDescriptorProto}. The entry types of {@code map} fields
 * follow the declared messages, so that these have the indexes that they have in the text.
 */
final class ProtobufDescriptorWriter {
  private final Schema linked;
  private final boolean isProto3;
  private final @Nullable ProtobufOptions options;

  private ProtobufDescriptorWriter(
      Schema linked, ProtoFileElement file, @Nullable ProtobufOptions options) {
    this.linked = linked;
    this.isProto3 = file.getSyntax() == Syntax.PROTO_3;
    this.options = options;
  }

  /** The structure, from which the types of custom options can be built. */
  static FileDescriptorProto withoutOptions(Schema linked, String path, ProtoFileElement file) {
    return new ProtobufDescriptorWriter(linked, file, null).file(path, file);
  }

  static FileDescriptorProto withOptions(
      Schema linked, String path, ProtoFileElement file, ProtobufOptions options) {
    return new ProtobufDescriptorWriter(linked, file, options).file(path, file);
  }

  private FileDescriptorProto file(String path, ProtoFileElement file) {
    FileDescriptorProto.Builder built =
        FileDescriptorProto.newBuilder().setName(path).addAllDependency(file.getImports());
    String scope = Objects.requireNonNullElse(file.getPackageName(), "");
    if (!scope.isEmpty()) {
      built.setPackage(scope);
    }
    if (isProto3) {
      built.setSyntax("proto3");
    }
    file.getPublicImports()
        .forEach(one -> built.addPublicDependency(built.getDependencyCount()).addDependency(one));
    file.getWeakImports()
        .forEach(one -> built.addWeakDependency(built.getDependencyCount()).addDependency(one));
    for (TypeElement type : file.getTypes()) {
      if (type instanceof MessageElement message) {
        built.addMessageType(message(message, scope));
      } else {
        built.addEnumType(enumeration((EnumElement) type, scope));
      }
    }
    built.addAllExtension(extensions(file.getExtendDeclarations(), scope));
    file.getServices().forEach(service -> built.addService(service(service, scope)));
    options(file.getOptions(), scope, built::getOptionsBuilder);
    return built.build();
  }

  private DescriptorProto message(MessageElement message, String outer) {
    String scope = ProtobufScopes.inside(outer, message.getName());
    DescriptorProto.Builder built = DescriptorProto.newBuilder().setName(message.getName());
    for (TypeElement type : message.getNestedTypes()) {
      if (type instanceof MessageElement nested) {
        built.addNestedType(message(nested, scope));
      } else {
        built.addEnumType(enumeration((EnumElement) type, scope));
      }
    }
    fields(message, scope, built);
    built.addAllExtension(extensions(message.getExtendDeclarations(), scope));
    for (ExtensionsElement extensions : message.getExtensions()) {
      for (IntRange range : ranges(extensions.getValues())) {
        var added =
            built.addExtensionRangeBuilder().setStart(range.getFirst()).setEnd(range.getLast() + 1);
        options(extensions.getOptions(), scope, added::getOptionsBuilder);
      }
    }
    for (ReservedElement reserved : message.getReserveds()) {
      built.addAllReservedName(names(reserved));
      ranges(reserved.getValues())
          .forEach(range ->
              built
                  .addReservedRangeBuilder()
                  .setStart(range.getFirst())
                  .setEnd(range.getLast() + 1));
    }
    options(message.getOptions(), scope, built::getOptionsBuilder);
    if (isMapEntry(message.getOptions())) {
      built.getOptionsBuilder().setMapEntry(true);
    }
    return built.build();
  }

  /** Whether the options are those of an entry type that a text spells out. */
  static boolean isMapEntry(List<OptionElement> options) {
    return options.stream()
        .anyMatch(option ->
            option.getName().equals("map_entry")
                && !option.isParenthesized()
                && option.getValue().equals("true"));
  }

  /** An optional field of proto3 has a oneof of its own, behind the declared ones. */
  private void fields(MessageElement message, String scope, DescriptorProto.Builder built) {
    for (FieldElement field : message.getFields()) {
      built.addField(
          field.getType().startsWith("map<")
              ? map(field, scope, built)
              : field(field, field.getType(), scope));
    }
    for (OneOfElement oneOf : message.getOneOfs()) {
      if (!oneOf.getFields().isEmpty()) {
        int index = built.getOneofDeclCount();
        options(
            oneOf.getOptions(),
            scope,
            built.addOneofDeclBuilder().setName(oneOf.getName())::getOptionsBuilder);
        oneOf
            .getFields()
            .forEach(
                field -> built.addField(field(field, field.getType(), scope).setOneofIndex(index)));
      }
    }
    Set<String> taken = new HashSet<>();
    built.getFieldOrBuilderList().forEach(field -> taken.add(field.getName()));
    message.getOneOfs().forEach(oneOf -> taken.add(oneOf.getName()));
    for (FieldDescriptorProto.Builder field : built.getFieldBuilderList()) {
      if (field.getProto3Optional()) {
        String name = '_' + field.getName();
        while (!taken.add(name)) {
          name = 'X' + name;
        }
        field.setOneofIndex(built.getOneofDeclCount());
        built.addOneofDeclBuilder().setName(name);
      }
    }
  }

  private FieldDescriptorProto.Builder map(
      FieldElement field, String scope, DescriptorProto.Builder owner) {
    String[] types =
        field.getType().substring("map<".length(), field.getType().length() - 1).split(",", 2);
    DescriptorProto.Builder entry =
        owner.addNestedTypeBuilder().setName(ProtobufScopes.entryName(field.getName()));
    entry.addField(typed(types[0].strip(), scope).setName("key").setNumber(1));
    entry.addField(typed(types[1].strip(), scope).setName("value").setNumber(2));
    entry.getOptionsBuilder().setMapEntry(true);
    return field(field, '.' + scope + '.' + entry.getName(), scope)
        .setLabel(FieldDescriptorProto.Label.LABEL_REPEATED);
  }

  private FieldDescriptorProto.Builder field(FieldElement field, String type, String scope) {
    FieldDescriptorProto.Builder built =
        typed(type, scope).setName(field.getName()).setNumber(field.getTag());
    if (field.getLabel() == Field.Label.REPEATED) {
      built.setLabel(FieldDescriptorProto.Label.LABEL_REPEATED);
    } else if (field.getLabel() == Field.Label.REQUIRED) {
      built.setLabel(FieldDescriptorProto.Label.LABEL_REQUIRED);
    } else if (field.getLabel() == Field.Label.OPTIONAL && isProto3) {
      built.setProto3Optional(true);
    }
    String value = field.getDefaultValue();
    if (value != null) {
      built.setDefaultValue(
          type.equals("bytes")
              ? TextFormat.escapeBytes(value.getBytes(StandardCharsets.ISO_8859_1))
              : value);
    }
    if (field.getJsonName() != null) {
      built.setJsonName(field.getJsonName());
    }
    options(field.getOptions(), scope, built::getOptionsBuilder);
    return built;
  }

  private FieldDescriptorProto.Builder typed(String type, String scope) {
    FieldDescriptorProto.Builder built =
        FieldDescriptorProto.newBuilder().setLabel(FieldDescriptorProto.Label.LABEL_OPTIONAL);
    if (ProtoType.get(type).isScalar()) {
      return built.setType(FieldDescriptorProto.Type.valueOf("TYPE_" + LetterCase.upper(type)));
    }
    String name = fullName(type, scope);
    return built
        .setTypeName(name)
        .setType(
            linked.getType(name.substring(1)) instanceof EnumType
                ? FieldDescriptorProto.Type.TYPE_ENUM
                : FieldDescriptorProto.Type.TYPE_MESSAGE);
  }

  private String fullName(String type, String scope) {
    return '.' + ProtobufScopes.resolve(type, scope, full -> linked.getType(full) != null);
  }

  private List<FieldDescriptorProto> extensions(List<ExtendElement> declarations, String scope) {
    return declarations.stream()
        .flatMap(extend ->
            extend.getFields().stream()
                .map(field ->
                    field(field, field.getType(), scope)
                        .setExtendee(fullName(extend.getName(), scope))
                        .build()))
        .toList();
  }

  private EnumDescriptorProto enumeration(EnumElement constants, String scope) {
    EnumDescriptorProto.Builder built =
        EnumDescriptorProto.newBuilder().setName(constants.getName());
    for (EnumConstantElement constant : constants.getConstants()) {
      var added = built.addValueBuilder().setName(constant.getName()).setNumber(constant.getTag());
      options(constant.getOptions(), scope, added::getOptionsBuilder);
    }
    for (ReservedElement reserved : constants.getReserveds()) {
      built.addAllReservedName(names(reserved));
      ranges(reserved.getValues())
          .forEach(range ->
              built.addReservedRangeBuilder().setStart(range.getFirst()).setEnd(range.getLast()));
    }
    options(constants.getOptions(), scope, built::getOptionsBuilder);
    return built.build();
  }

  private ServiceDescriptorProto service(ServiceElement service, String scope) {
    ServiceDescriptorProto.Builder built =
        ServiceDescriptorProto.newBuilder().setName(service.getName());
    for (RpcElement rpc : service.getRpcs()) {
      var added =
          built
              .addMethodBuilder()
              .setName(rpc.getName())
              .setInputType(fullName(rpc.getRequestType(), scope))
              .setOutputType(fullName(rpc.getResponseType(), scope))
              .setClientStreaming(rpc.getRequestStreaming())
              .setServerStreaming(rpc.getResponseStreaming());
      options(rpc.getOptions(), scope, added::getOptionsBuilder);
    }
    options(service.getOptions(), scope, built::getOptionsBuilder);
    return built.build();
  }

  private void options(List<OptionElement> given, String scope, Supplier<Message.Builder> target) {
    HeapGuard.checkpoint();
    if (options != null && !given.isEmpty()) {
      options.compile(given, scope, target.get());
    }
  }

  private static List<String> names(ReservedElement reserved) {
    return reserved.getValues().stream()
        .filter(String.class::isInstance)
        .map(String.class::cast)
        .toList();
  }

  private static List<IntRange> ranges(List<?> values) {
    return values.stream()
        .filter(value -> !(value instanceof String))
        .map(value ->
            value instanceof IntRange range ? range : new IntRange((int) value, (int) value))
        .toList();
  }
}
