package dev.ritsem.wire.schema;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.squareup.wire.schema.internal.parser.OptionElement;
import com.squareup.wire.schema.internal.parser.OptionElement.Kind;
import com.squareup.wire.schema.internal.parser.OptionElement.OptionPrimitive;
import dev.ritsem.base.limit.HeapGuard;
import dev.ritsem.base.limit.PeakMemory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Converts options between Wire's elements and the messages of a descriptor. */
final class ProtobufOptions {
  /** Of all options of a file. A list of extension ranges repeats its options for each. */
  private static final long CHARACTERS_MAX = 4_000_000;

  /** What the objects of even the shortest option take. */
  private static final int CHARACTERS_PER_OPTION = 100;

  private final ExtensionRegistry extensions;
  private final long messageBytes;
  private final long constantBytes;
  private final ProtobufBudget budget;
  private final SchemaMemory memory =
      new SchemaMemory(HeapGuard.currentMemory(), PeakMemory.Buffer.COMPARISON);
  private long characters;

  /** For compiling the options of one file. */
  ProtobufOptions(ProtobufFiles files) {
    this.extensions = files.extensions();
    this.messageBytes = ProtobufBudget.sizeOfLargest(files.messages());
    this.budget = ProtobufBudget.ofOptions(extensions);
    this.constantBytes = ProtobufBudget.sizeOfUnknownConstant(files.messages());
  }

  /**
   * Sets options. Those that only Wire understands become uninterpreted options.
   *
   * @param scope the full name of what they belong to
   */
  void compile(List<OptionElement> options, String scope, Message.Builder target) {
    for (OptionElement option : options) {
      HeapGuard.checkpoint();
      String value = ProtobufText.value(option.getKind(), option.getValue());
      String name =
          option.isParenthesized()
              ? '[' + extension(option.getName(), scope) + ']'
              : option.getName();
      // In a descriptor each member of a list has the name.
      characters +=
          CHARACTERS_PER_OPTION
              + name.length() * (1 + value.chars().filter(c -> c == ',').count())
              + value.length();
      if (characters > CHARACTERS_MAX) {
        throw new SchemaLimitException("its options are too long once each range has its own");
      }
      try {
        long counted = budget.bytes();
        budget.addText(value, messageBytes, elementBytes(option, scope));
        memory.add(budget.bytes() - counted);
        Message.Builder one = target.getDefaultInstanceForType().newBuilderForType();
        TextFormat.merge(name + ": " + value, extensions, one);
        // As bytes, because merging a message lists all required fields that are still missing.
        target.mergeFrom(one.buildPartial().toByteString(), extensions);
      } catch (IOException | SchemaLimitException e) {
        target.addRepeatedField(
            target.getDescriptorForType().findFieldByName("uninterpreted_option"),
            UninterpretedOption.newBuilder()
                .addName(
                    UninterpretedOption.NamePart.newBuilder()
                        .setNamePart(option.getName())
                        .setIsExtension(option.isParenthesized()))
                .setAggregateValue(value)
                .build());
      }
    }
    String missing = ProtobufRequiredFields.problemOf(target.buildPartial());
    if (missing != null) {
      throw new SchemaLimitException("its options are " + missing);
    }
  }

  /** An extension's own enum need not be used by any message. */
  private long elementBytes(OptionElement option, String scope) {
    ExtensionRegistry.ExtensionInfo found =
        extensions.findImmutableExtensionByName(extension(option.getName(), scope));
    return found != null && ProtobufBudget.isEnum(found.descriptor)
        ? ProtobufBudget.sizeOfUnknownConstant(
            found.descriptor.getEnumType().getFullName().length())
        : constantBytes;
  }

  private String extension(String name, String scope) {
    return ProtobufScopes.resolve(
        name, scope, full -> extensions.findImmutableExtensionByName(full) != null);
  }

  /**
   * The elements for the options of a descriptor. Each member of a list is an option. The kind of
   * an element matters only for plain strings.
   */
  static List<OptionElement> elements(Message options) {
    List<OptionElement> elements = new ArrayList<>();
    options
        .getAllFields()
        .forEach((field, all) -> {
          for (Object value : all instanceof List<?> members ? members : List.of(all)) {
            if (!(value instanceof UninterpretedOption raw)) {
              elements.add(
                  new OptionElement(
                      field.isExtension() ? field.getFullName() : field.getName(),
                      Kind.STRING,
                      value(field, value),
                      field.isExtension()));
            } else if (raw.getNameCount() == 1 && raw.hasAggregateValue()) {
              elements.add(
                  new OptionElement(
                      raw.getName(0).getNamePart(),
                      Kind.ENUM,
                      raw.getAggregateValue(),
                      raw.getName(0).getIsExtension()));
            }
          }
        });
    return elements;
  }

  private static Object value(FieldDescriptor field, Object value) {
    HeapGuard.checkpoint();
    return switch (value) {
      case List<?> members -> members.stream().map(member -> value(field, member)).toList();
      case Message message -> {
        Map<String, Object> members = new LinkedHashMap<>();
        message
            .getAllFields()
            .forEach((member, inner) ->
                members.put(
                    member.isExtension() ? '[' + member.getFullName() + ']' : member.getName(),
                    value(member, inner)));
        yield members;
      }
      case ByteString bytes ->
          bytes.toString(
              bytes.isValidUtf8() ? StandardCharsets.UTF_8 : StandardCharsets.ISO_8859_1);
      default ->
          value instanceof String ? value : new OptionPrimitive(Kind.NUMBER, literal(field, value));
    };
  }

  private static String literal(FieldDescriptor field, Object value) {
    return switch (field.getType()) {
      case UINT32, FIXED32 -> Integer.toUnsignedString((Integer) value);
      case UINT64, FIXED64 -> Long.toUnsignedString((Long) value);
      case ENUM -> ((EnumValueDescriptor) value).getName();
      default -> value.toString().replace("Infinity", "inf").replace("NaN", "nan");
    };
  }
}
