package dev.ritsem.wire.schema;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.TypeRegistry;
import com.google.protobuf.util.JsonFormat;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The messages of one file. In front of a message stands which one of the file's it is: the number
 * of indexes, and the index at each level; 0 alone for the first message.
 */
final class ProtobufValues {
  private static final int NESTED_MAX = 100;

  private static final Pattern ESCAPED_ASCII = Pattern.compile("\\\\u00[4-7]");

  private final List<Descriptor> topLevel;
  private final TypeRegistry types;
  private final long largestBytes;
  private final long missingBytes;
  private final long constantBytes;

  /** Types of the schema with names that protobuf-java would take for those of its own. */
  private final List<String> forged;

  ProtobufValues(ProtobufFiles files) {
    this.topLevel = files.main().getMessageTypes();
    this.types = TypeRegistry.newBuilder().add(files.messages()).build();
    this.largestBytes = ProtobufBudget.sizeOfLargest(files.messages());
    this.missingBytes = ProtobufBudget.sizeOfMissing(files.messages());
    this.constantBytes = ProtobufBudget.sizeOfUnknownConstant(files.messages());
    this.forged =
        files.messages().stream()
            .filter(type -> !isWellKnown(type))
            .map(Descriptor::getFullName)
            .filter(name -> name.startsWith("google.protobuf."))
            .toList();
  }

  private ProtobufBudget budget() throws IOException {
    if (!forged.isEmpty()) {
      throw new IOException(
          "the schema defines %s; import the standard type instead".formatted(forged.get(0)));
    }
    return new ProtobufBudget(ExtensionRegistry.getEmptyRegistry());
  }

  /** The bytes of the first message of the file, for a value in Protobuf's JSON mapping. */
  byte[] encode(String json) throws IOException {
    DynamicMessage.Builder message = DynamicMessage.newBuilder(at(topLevel, 0));
    try {
      // The parser checks the required fields of an Any, whose key may be written with escapes.
      boolean mayHaveAny = json.contains("@type") || ESCAPED_ASCII.matcher(json).find();
      ProtobufBudget budget = budget();
      budget.addText(json, largestBytes + (mayHaveAny ? missingBytes : 0), constantBytes);
      budget.addSeparators(json);
      if (mayHaveAny) {
        budget.addUrls(json);
      }
      ValueMemory.hold(budget.bytes());
    } catch (SchemaLimitException e) {
      throw new IOException(e.getMessage(), e);
    }
    try {
      JsonFormat.parser().usingTypeRegistry(types).merge(json, message);
    } catch (InvalidProtocolBufferException e) {
      // Without the cause, whose message can quote the whole value.
      throw new IOException(ValueCheck.cut(String.valueOf(e.getMessage())));
    }
    Message built = message.buildPartial();
    String missing = ProtobufRequiredFields.problemOf(built);
    if (missing != null) {
      throw new IOException("the value is " + missing);
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    bytes.write(0);
    built.writeTo(bytes);
    return bytes.toByteArray();
  }

  /** Reads all that is left of a value. */
  Message decode(ByteBuffer value) throws IOException {
    int depth = ZigZag.readInt(value);
    if (depth < 0 || depth > NESTED_MAX) {
      throw new IOException("the value does not identify a message type in its schema");
    }
    Descriptor type = at(topLevel, depth == 0 ? 0 : ZigZag.readInt(value));
    for (int level = 1; level < depth; level++) {
      type = at(type.getNestedTypes(), ZigZag.readInt(value));
    }
    try {
      return parse(type, ByteString.copyFrom(value), budget(), 0);
    } catch (InvalidProtocolBufferException e) {
      throw new IOException(
          "the value is not a valid %s: %s".formatted(type.getFullName(), e.getMessage()), e);
    }
  }

  private Message parse(Descriptor type, ByteString encoded, ProtobufBudget budget, int depth)
      throws IOException {
    budget.addMessage(type, encoded.newCodedInput(), depth);
    ValueMemory.hold(budget.bytes());
    Message message = DynamicMessage.newBuilder(type).mergeFrom(encoded).buildPartial();
    String missing = ProtobufRequiredFields.problemOf(message);
    if (missing != null) {
      throw new InvalidProtocolBufferException(missing);
    }
    if (types.find(ProtobufBudget.ANY) != null) {
      parsePacked(message, budget, depth);
    }
    return message;
  }

  /** The printer parses the content of each {@code Any} without limits, so that is tried first. */
  private void parsePacked(Message message, ProtobufBudget budget, int depth) throws IOException {
    Descriptor packed = packedType(message);
    if (packed != null) {
      Object content = message.getField(message.getDescriptorForType().findFieldByName("value"));
      parse(packed, (ByteString) content, budget, depth + 1);
    }
    for (Object field : message.getAllFields().values()) {
      for (Object value : field instanceof List<?> all ? all : List.of(field)) {
        if (value instanceof Message inner) {
          parsePacked(inner, budget, depth + 1);
        }
      }
    }
  }

  /**
   * What an {@code Any} holds, by the printer's own lookup. Null if unknown, or for other types.
   */
  private @Nullable Descriptor packedType(Message message) {
    try {
      return isAny(message)
          ? types.getDescriptorForTypeUrl((String) message.getField(ProtobufBudget.URL))
          : null;
    } catch (InvalidProtocolBufferException notAUrl) {
      return null;
    }
  }

  private static boolean isAny(Message message) {
    return message.getDescriptorForType().equals(ProtobufBudget.URL.getContainingType());
  }

  private static Descriptor at(List<Descriptor> messages, int index) throws IOException {
    if (index < 0 || index >= messages.size()) {
      throw new IOException("the schema has no message %s".formatted(index));
    }
    return messages.get(index);
  }

  JsonNode example() {
    return topLevel.isEmpty()
        ? JsonNodeFactory.instance.objectNode()
        : new ProtobufExample().message(topLevel.get(0));
  }

  /** Writes a message in Protobuf's JSON mapping, with the fields that have their defaults. */
  void writeStandard(Message message, JsonGenerator out) throws IOException {
    out.writeRawValue("");
    JsonFormat.printer()
        .usingTypeRegistry(types)
        .alwaysPrintFieldsWithNoPresence()
        .omittingInsignificantWhitespace()
        .appendTo(message, new RawJson(out));
  }

  /** Passes the printer's text on at once, so that the limit of the generator ends the work. */
  private record RawJson(JsonGenerator out) implements Appendable {
    @Override
    public Appendable append(CharSequence text) throws IOException {
      out.writeRaw(text.toString());
      return this;
    }

    @Override
    public Appendable append(CharSequence text, int start, int end) throws IOException {
      return append(text.subSequence(start, end));
    }

    @Override
    public Appendable append(char one) throws IOException {
      out.writeRaw(one);
      return this;
    }
  }

  /** Writes a message for people: with the names of the schema, and all numbers as numbers. */
  void writeReadable(Message message, JsonGenerator out) throws IOException {
    Descriptor type = message.getDescriptorForType();
    if (isWellKnown(type) && (!isAny(message) || packedType(message) != null)) {
      writeStandard(message, out);
      return;
    }
    boolean isProto3 = type.getFile().toProto().getSyntax().equals("proto3");
    out.writeStartObject();
    for (FieldDescriptor field : type.getFields()) {
      if (field.isRepeated()
          ? message.getRepeatedFieldCount(field) > 0
          : message.hasField(field) || !field.hasPresence()) {
        out.writeFieldName(field.getName());
        writeField(field, message.getField(field), out);
      } else if (isProto3 && !field.isRepeated() && field.getContainingOneof() == null) {
        out.writeNullField(field.getName());
      }
    }
    out.writeEndObject();
  }

  /** Whether JSON has a form of its own for a type, such as a text for a {@code Timestamp}. */
  static boolean isWellKnown(Descriptor type) {
    return KnownProtoFiles.STANDARD.containsKey(type.getFile().getName());
  }

  private void writeField(FieldDescriptor field, Object value, JsonGenerator out)
      throws IOException {
    if (field.isMapField()) {
      List<FieldDescriptor> parts = field.getMessageType().getFields();
      out.writeStartObject();
      for (Object entry : (List<?>) value) {
        out.writeFieldName(
            String.valueOf(plain(parts.get(0), ((Message) entry).getField(parts.get(0)))));
        writeField(parts.get(1), ((Message) entry).getField(parts.get(1)), out);
      }
      out.writeEndObject();
    } else if (value instanceof List<?> members) {
      out.writeStartArray();
      for (Object member : members) {
        writeField(field, member, out);
      }
      out.writeEndArray();
    } else if (value instanceof Message message) {
      writeReadable(message, out);
    } else {
      out.writeObject(plain(field, value));
    }
  }

  private static Object plain(FieldDescriptor field, Object value) {
    return switch (field.getType()) {
      case UINT32, FIXED32 -> Integer.toUnsignedLong((Integer) value);
      case UINT64, FIXED64 -> new BigInteger(Long.toUnsignedString((Long) value));
      case BYTES -> ((ByteString) value).toByteArray();
      case ENUM -> {
        int number = ((EnumValueDescriptor) value).getNumber();
        EnumValueDescriptor known = field.getEnumType().findValueByNumber(number);
        yield known == null ? number : known.getName();
      }
      default -> value;
    };
  }
}
