package dev.ritsem.service.rest.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonToken;
import dev.ritsem.base.LetterCase;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.wire.schema.SchemaType;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** How keys and values stand in the JSON of a request or response. */
public enum EmbeddedFormat {
  /** In base64. */
  BINARY {
    @Override
    ByteBuffer read(BodyParser json) throws IOException {
      requireString(json, "base64");
      return ByteBuffer.wrap(json.getBinaryValue());
    }

    @Override
    String writeBytes(ByteBuffer bytes) {
      return '"' + UTF_8.decode(Base64.getEncoder().encode(bytes.duplicate())).toString() + '"';
    }
  },

  /** As JSON. Its bytes stay as they are, with all digits of numbers. */
  JSON {
    @Override
    ByteBuffer read(BodyParser json) throws IOException {
      return json.value();
    }

    @Override
    @Nullable String writeBytes(ByteBuffer bytes) {
      String text = RecordText.utf8(bytes);
      return text == null ? null : RecordText.json(text);
    }
  },

  /** As a string, which is stored in UTF-8. */
  TEXT {
    @Override
    ByteBuffer read(BodyParser json) throws IOException {
      requireString(json, "text");
      return json.utf8();
    }

    @Override
    @Nullable String writeBytes(ByteBuffer bytes) {
      String text = RecordText.utf8(bytes);
      return text == null || text.chars().filter(c -> c < ' ').count() > CONTROL_CHARACTERS_MAX
          ? null
          : RecordText.quoted(text);
    }
  };

  /** The prefix of all types with records, and of {@link #PLAIN_TYPE}. */
  public static final String TYPE_PREFIX = "application/vnd.kafka.";

  private static final String SUFFIX = ".v2+json";

  /** JSON needs up to six bytes for each. With more, a value does not count as text. */
  private static final int CONTROL_CHARACTERS_MAX = 256 * 1024;

  private static final int UNSUPPORTED_TYPE = 415;

  /** The type of responses without records. */
  public static final String PLAIN_TYPE = "application/vnd.kafka.v2+json";

  private final String type = typeOf(LetterCase.lower(name()));

  /** The media type of bodies with such records. */
  String type() {
    return type;
  }

  /** The media type of a format, also of those with schemas. */
  public static String typeOf(String format) {
    return TYPE_PREFIX + format + SUFFIX;
  }

  /**
   * The format of a body with records.
   *
   * @param type the header Content-Type; bodies without a format have {@link #BINARY} at REST
   *     proxies, and {@link #JSON} if they are just JSON
   * @throws HttpException if this node does not know it
   */
  public static EmbeddedFormat ofType(@Nullable String type) {
    String plain = type == null ? "" : LetterCase.lower(type.split(";", 2)[0].strip());
    if (plain.equals(PLAIN_TYPE)) {
      return BINARY;
    }
    if (!plain.startsWith(TYPE_PREFIX)) {
      return JSON;
    }
    return Stream.of(values())
        .filter(format -> format.type().equals(plain))
        .findFirst()
        .orElseThrow(() ->
            new HttpException(
                UNSUPPORTED_TYPE,
                "records must be sent as %s, not %s"
                    .formatted(
                        String.join(", ", Stream.of(values()).map(EmbeddedFormat::type).toList()),
                        plain)));
  }

  /** The schemas of a body whose records have some; null if they have none. */
  public static @Nullable SchemaType schemaOf(String type) {
    String plain = LetterCase.lower(type.split(";", 2)[0].strip());
    return switch (plain) {
      case TYPE_PREFIX + "avro" + SUFFIX -> SchemaType.AVRO;
      case TYPE_PREFIX + "jsonschema" + SUFFIX -> SchemaType.JSON;
      case TYPE_PREFIX + "protobuf" + SUFFIX -> SchemaType.PROTOBUF;
      default -> null;
    };
  }

  /**
   * The format of a new consumer.
   *
   * @throws HttpException if this node does not know it
   */
  public static EmbeddedFormat named(String name) {
    return Stream.of(values())
        .filter(format -> LetterCase.lower(format.name()).equals(name))
        .findFirst()
        .orElseThrow(() ->
            HttpException.badRequest(
                "format must be binary, json, text, avro, jsonschema or protobuf, not " + name));
  }

  /**
   * Reads the key or value at which the parser stands; not null.
   *
   * @return may be a part of the body
   */
  abstract ByteBuffer read(BodyParser json) throws IOException;

  /** A key or value as JSON; null if it has no such form. */
  public @Nullable String write(@Nullable ByteBuffer bytes) {
    return bytes == null ? "null" : writeBytes(bytes);
  }

  abstract @Nullable String writeBytes(ByteBuffer bytes);

  /** For messages. */
  public String describe() {
    return this == TEXT ? "UTF-8 text" : "JSON";
  }

  private static void requireString(BodyParser json, String content) {
    if (!json.hasToken(JsonToken.VALUE_STRING)) {
      throw HttpException.badRequest(
          "with this content type, keys and values must be strings containing %s; for other values, send Content-Type: %s"
              .formatted(content, JSON.type()));
    }
  }
}
