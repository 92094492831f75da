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
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.util.JsonFormat;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The messages of one file. In front of a message stands which one of the file's it is: the number
 * of indexes, and the index at each level; 0 alone for the first message.
 */
final class ProtobufValues {
  private static final int NESTED_MAX = 100;

  private static final Pattern ESCAPED_ASCII = Pattern.compile("\\\\u00[4-7]");

  private final List<Descriptor> topLevel;
  private final JsonFormat.TypeRegistry types;
  private final long largestBytes;
  private final long missingBytes;
  private final long constantBytes;

  /** Types of the schema with names that protobuf-java would take for those of its own. */
  private final List<String> forged;

  ProtobufValues(ProtobufFiles files) {
    this.topLevel = files.main().getMessageTypes();
    this.types = JsonFormat.TypeRegistry.newBuilder().add(files.messages()).build();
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
    return new ProtobufBudget(ExtensionRegistry.getEmptyRegistry(), types);
  }

  /** The bytes of the first message of the file, for a value in Protobuf's JSON mapping. */
  byte[] encode(String json) throws IOException {
    DynamicMessage.Builder message = DynamicMessage.newBuilder(at(topLevel, 0));
    try {
      // The parser checks the required fields of an Any, whose key may be written with escapes.
      boolean mayHaveAny = json.contains("@type") || ESCAPED_ASCII.matcher(json).find();
      budget().addText(json, largestBytes + (mayHaveAny ? missingBytes : 0), constantBytes);
    } catch (SchemaLimitException e) {
      throw new IOException(e.getMessage(), e);
    }
    try {
      JsonFormat.parser().usingTypeRegistry(types).merge(json, message);
    } catch (InvalidProtocolBufferException e) {
      // Without the cause, whose message can quote the whole value.
      throw new IOException(ValueCheck.cut(String.valueOf(e.getMessage())));
    }
    if (!message.isInitialized()) {
      throw new IOException("the value is missing " + firstMissing(message));
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    bytes.write(0);
    message.buildPartial().writeTo(bytes);
    return bytes.toByteArray();
  }

  /** The path of one missing required field; a list of all can be far larger than the value. */
  private static String firstMissing(MessageOrBuilder message) {
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      if (field.isRequired() && !message.hasField(field)) {
        return field.getName();
      }
    }
    for (Map.Entry<FieldDescriptor, Object> field : message.getAllFields().entrySet()) {
      for (Object value :
          field.getValue() instanceof List<?> all ? all : List.of(field.getValue())) {
        if (value instanceof Message inner && !inner.isInitialized()) {
          return field.getKey().getName() + "." + firstMissing(inner);
        }
      }
    }
    return "a required field";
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
      budget().addMessage(type, value);
      return DynamicMessage.parseFrom(type, ByteString.copyFrom(value));
    } catch (InvalidProtocolBufferException e) {
      throw new IOException(
          "the value is not a valid %s: %s".formatted(type.getFullName(), e.getMessage()), e);
    }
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
    if (isWellKnown(type) && !holdsUnknownType(message)) {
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

  private boolean holdsUnknownType(Message message) {
    Descriptor type = message.getDescriptorForType();
    if (!type.getFullName().equals(ProtobufBudget.ANY)) {
      return false;
    }
    String url = (String) message.getField(type.findFieldByName("type_url"));
    return types.find(url.substring(url.lastIndexOf('/') + 1)) == null;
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
