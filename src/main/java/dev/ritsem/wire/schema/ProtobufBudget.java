package dev.ritsem.wire.schema;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.Any;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.WireFormat;
import dev.ritsem.base.limit.OperationLimit;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the memory of messages before protobuf-java builds them: two bytes on the wire, or in
 * JSON, can stand for a message of hundreds or thousands of bytes. For one value.
 */
final class ProtobufBudget {
  static final String ANY = "google.protobuf.Any";
  static final FieldDescriptor URL = Any.getDescriptor().findFieldByName("type_url");

  /** Fixed, because it decides on the normalized form of a schema. */
  private static final long OPTIONS_BYTES_MAX = 32_000_000;

  /** Several threads build values at the same time. */
  private static final long VALUE_BYTES_MAX =
      Math.min(OPTIONS_BYTES_MAX, OperationLimit.PARSED_VALUE.bytes());

  private static final int MESSAGE_BYTES = 200;
  private static final int BYTES_PER_DECLARED_FIELD = 4;
  private static final int SCALAR_BYTES = 24;

  /** The JSON printer keeps a map of all declared fields for each message that it is in. */
  private static final int BYTES_PER_OPEN_FIELD = 40;

  /** protobuf-java makes a text with the whole path of each missing required field. */
  private static final int MISSING_FIELD_BYTES = 64;

  /** Texts are copied as they are joined. */
  private static final int BYTES_PER_NAME_CHARACTER = 4;

  /**
   * The printer escapes a type's URL and the paths of a mask as a whole, in a buffer that doubles.
   */
  private static final int BYTES_PER_ESCAPED_BYTE = 40;

  /** An error quotes a value of JSON several times, with six characters for U+2028 and U+2029. */
  private static final int BYTES_PER_SEPARATOR = 60;

  private static final String FIELD_MASK = "google.protobuf.FieldMask";

  /** The parser splits a mask at commas, however they are written. */
  private static final Pattern COMMA = Pattern.compile(",|\\\\u002[cC]");

  /** Each value of an option becomes an element and a line of the text. */
  private static final int OPTION_VALUE_BYTES = 250;

  /** A Value, its ListValue, and the first element. */
  private static final int MESSAGES_PER_LIST = 3;

  /** As in protobuf-java, which starts counting anew inside an {@code Any}. */
  private static final int DEPTH_MAX = 100;

  private final ExtensionRegistry extensions;
  private final long bytesMax;
  private long bytes;
  private long openFields;
  private long mostOpenFields;
  private int longestUrlBytes;
  private boolean countsNames;
  private boolean isInOptions;

  /** What a message has so far. All occurrences of a singular field are merged into one message. */
  private static final class Merged {
    final Map<FieldDescriptor, Merged> singular = new HashMap<>();

    /** protobuf-java copies them at each further occurrence. */
    long unknownFields;

    Merged of(FieldDescriptor field) {
      return field.isRepeated()
          ? new Merged()
          : singular.computeIfAbsent(field, first -> new Merged());
    }
  }

  ProtobufBudget(ExtensionRegistry extensions) {
    this(extensions, VALUE_BYTES_MAX);
  }

  private ProtobufBudget(ExtensionRegistry extensions, long bytesMax) {
    this.extensions = extensions;
    this.bytesMax = bytesMax;
  }

  /** For all options of a file. */
  static ProtobufBudget ofOptions(ExtensionRegistry extensions) {
    return new ProtobufBudget(extensions, OPTIONS_BYTES_MAX);
  }

  /**
   * For a descriptor that becomes a text, in which each value repeats the names of its field and
   * constant.
   */
  ProtobufBudget countingNames() {
    countsNames = true;
    return this;
  }

  /**
   * protobuf-java makes a descriptor, with the name of the enum, for each number that it does not
   * know.
   */
  static long sizeOfUnknownConstant(int enumNameLength) {
    return MESSAGE_BYTES + 2L * enumNameLength;
  }

  /** The same for the worst enum that some types use. */
  static long sizeOfUnknownConstant(List<Descriptor> types) {
    return sizeOfUnknownConstant(
        types.stream()
            .flatMap(type -> type.getFields().stream())
            .filter(ProtobufBudget::isEnum)
            .mapToInt(field -> field.getEnumType().getFullName().length())
            .max()
            .orElse(0));
  }

  static boolean isEnum(FieldDescriptor field) {
    return field.getJavaType() == FieldDescriptor.JavaType.ENUM;
  }

  static long sizeOf(Descriptor type) {
    return MESSAGE_BYTES + (long) BYTES_PER_DECLARED_FIELD * type.getFields().size();
  }

  static long sizeOfLargest(List<Descriptor> types) {
    return types.stream().mapToLong(ProtobufBudget::sizeOf).max().orElse(MESSAGE_BYTES);
  }

  /** What the names of its missing required fields can take, for the worst of some types. */
  static long sizeOfMissing(List<Descriptor> types) {
    long longestName =
        types.stream()
            .flatMap(type -> type.getFields().stream())
            .mapToLong(field -> field.getName().length())
            .max()
            .orElse(0);
    long required =
        types.stream()
            .mapToLong(
                type -> type.getFields().stream().filter(FieldDescriptor::isRequired).count())
            .max()
            .orElse(0);
    return required * (MISSING_FIELD_BYTES + DEPTH_MAX * longestName);
  }

  /**
   * Counts the messages in JSON or in Protobuf's text format. With well-known types, each element
   * of a list can be a message, and a list itself two.
   *
   * @param elementBytes what another element may take, such as an unknown constant
   * @throws SchemaLimitException if they are too many
   */
  void addText(String text, long messageBytes, long elementBytes) {
    add(
        messageBytes * text.chars().filter(c -> c == '{').count()
            + MESSAGES_PER_LIST * MESSAGE_BYTES * text.chars().filter(c -> c == '[').count()
            + elementBytes * COMMA.matcher(text).results().count());
  }

  /** Counts the characters of JSON that grow if an error quotes them. */
  void addSeparators(String json) {
    add(BYTES_PER_SEPARATOR * json.chars().filter(c -> c == 0x2028 || c == 0x2029).count());
  }

  /** Counts the type URLs in JSON, which the parser splits at each slash. */
  void addUrls(String json) throws IOException {
    try (JsonParser parser = JsonText.parser(json)) {
      boolean isUrl = false;
      for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
        if (isUrl && token == JsonToken.VALUE_STRING) {
          add(sizeOfEscaping(parser.getTextLength()));
        }
        // The parser takes a list of one text for that text.
        if (token != JsonToken.START_ARRAY) {
          isUrl = token == JsonToken.FIELD_NAME && parser.currentName().equals("@type");
        }
      }
    }
  }

  /**
   * Counts an encoded message. The content of an {@code Any} counts only as bytes.
   *
   * @param depth how many messages it is in
   * @throws SchemaLimitException if it has too many parts or levels
   */
  void addMessage(Descriptor type, CodedInputStream in, int depth) throws IOException {
    addMessage(type, in, new Merged(), depth);
  }

  private void addMessage(Descriptor type, CodedInputStream in, Merged merged, int depth)
      throws IOException {
    if (depth > DEPTH_MAX) {
      throw new SchemaLimitException(
          "the value is nested more than %s levels deep".formatted(DEPTH_MAX));
    }
    boolean wasInOptions = isInOptions;
    isInOptions |= type.getName().endsWith("Options");
    add(sizeOf(type) + MESSAGE_BYTES * merged.unknownFields);
    add(type.getOptions().getMapEntry() ? sizeOfDefaults(type) : 0);
    open(type);
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      FieldDescriptor field = field(type, tag);
      int wireType = WireFormat.getTagWireType(tag);
      if (wireType == WireFormat.WIRETYPE_START_GROUP
          || wireType == WireFormat.WIRETYPE_END_GROUP) {
        throw new IOException("the value has a group, which is not supported");
      }
      if (field != null) {
        addNames(field, 1);
      }
      if (field != null && isEnum(field) && wireType == WireFormat.WIRETYPE_VARINT) {
        addConstant(field, in.readEnum(), merged);
      } else if (field == null) {
        add(MESSAGE_BYTES);
        merged.unknownFields++;
        in.skipField(tag);
      } else if (wireType != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
        add(SCALAR_BYTES);
        in.skipField(tag);
      } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
        int outer = in.pushLimit(in.readRawVarint32());
        addMessage(field.getMessageType(), in, merged.of(field), depth + 1);
        in.popLimit(outer);
      } else if (isEnum(field)) {
        int outer = in.pushLimit(in.readRawVarint32());
        while (!in.isAtEnd()) {
          addNames(field, 1);
          addConstant(field, in.readEnum(), merged);
        }
        in.popLimit(outer);
      } else {
        int length = in.readRawVarint32();
        in.skipRawBytes(length);
        addNames(field, field.isPackable() ? length : 0);
        add(field.isPackable() ? (long) SCALAR_BYTES * length : SCALAR_BYTES + length);
        add(type.getFullName().equals(FIELD_MASK) ? (long) BYTES_PER_ESCAPED_BYTE * length : 0);
        add(field.equals(URL) ? sizeOfEscaping(length) : 0);
      }
    }
    isInOptions = wasInOptions;
    openFields -= type.getFields().size();
  }

  /** An entry of a map gets defaults for what it lacks, and a default message is a new one. */
  private static long sizeOfDefaults(Descriptor entry) {
    long size = 0;
    for (FieldDescriptor field : entry.getFields()) {
      if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
        size += sizeOf(field.getMessageType());
      }
    }
    return size;
  }

  /** URLs are split and printed one after the other, so only the longest counts. */
  private long sizeOfEscaping(int urlBytes) {
    int more = Math.max(0, urlBytes - longestUrlBytes);
    longestUrlBytes += more;
    return (long) BYTES_PER_ESCAPED_BYTE * more;
  }

  /** Only the path with the most declared fields counts. */
  private void open(Descriptor type) {
    openFields += type.getFields().size();
    if (openFields > mostOpenFields) {
      add(BYTES_PER_OPEN_FIELD * (openFields - mostOpenFields));
      mostOpenFields = openFields;
    }
  }

  private void addNames(FieldDescriptor field, long values) {
    if (countsNames) {
      String name = field.isExtension() ? field.getFullName() : field.getName();
      add(
          values
              * ((isInOptions ? OPTION_VALUE_BYTES : 0)
                  + BYTES_PER_NAME_CHARACTER * name.length()));
    }
  }

  private void addConstant(FieldDescriptor field, int number, Merged merged) {
    EnumValueDescriptor known = field.getEnumType().findValueByNumber(number);
    if (known == null) {
      add(sizeOfUnknownConstant(field.getEnumType().getFullName().length()));
      if (field.legacyEnumFieldTreatedAsClosed()) {
        merged.unknownFields++;
      }
    } else {
      add(
          SCALAR_BYTES
              + (countsNames ? (long) BYTES_PER_NAME_CHARACTER * known.getName().length() : 0));
    }
  }

  /** Null for what becomes an unknown field, as a declared one does with another wire type. */
  private @Nullable FieldDescriptor field(Descriptor type, int tag) {
    int number = WireFormat.getTagFieldNumber(tag);
    int wireType = WireFormat.getTagWireType(tag);
    ExtensionRegistry.ExtensionInfo extension =
        type.isExtensionNumber(number)
            ? extensions.findImmutableExtensionByNumber(type, number)
            : null;
    FieldDescriptor field =
        extension == null ? type.findFieldByNumber(number) : extension.descriptor;
    boolean fits =
        field != null
            && (wireType == field.getLiteType().getWireType()
                || (field.isPackable() && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED));
    return fits ? field : null;
  }

  /** All that was counted. */
  long bytes() {
    return bytes;
  }

  private void add(long more) {
    bytes += more;
    if (bytes > bytesMax) {
      throw SchemaLimitException.ofMemory(bytesMax);
    }
  }
}
