package dev.ritsem.client.internal.browse;

import dev.ritsem.wire.registryclient.SchemaDecoder;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * A key, value or header as text.
 *
 * @param format {@code text}, {@code hex}, {@code null} for a value that does not exist, or that of
 *     its schema, for example {@code avro}; then the text is JSON
 * @param bytes the original size
 * @param schema its id in the schema registry; null if there is none
 * @param problem why the schema was not used; null if it was
 */
public record DecodedBytes(
    String format, String text, int bytes, @Nullable Integer schema, @Nullable String problem) {
  static final DecodedBytes NONE = new DecodedBytes("null", "", 0);

  private static final int LONG_ESCAPES_BASE = 64;
  private static final int CHARACTERS_PER_LONG_ESCAPE = 8;

  DecodedBytes(String format, String text, int bytes) {
    this(format, text, bytes, null, null);
  }

  /**
   * Decodes bytes with their schema, if they have one.
   *
   * @param schemas null without a schema registry
   * @param missing gets the schemas that have to be read first
   */
  static DecodedBytes of(
      @Nullable ByteBuffer bytes, @Nullable SchemaDecoder schemas, Collection<Integer> missing) {
    SchemaDecoder.Decoded decoded = schemas == null ? null : schemas.decode(bytes, missing);
    if (decoded == null || bytes == null) {
      return of(bytes);
    }
    if (decoded.json() != null) {
      return new DecodedBytes(
          decoded.format(), decoded.json(), bytes.remaining(), decoded.schema(), null);
    }
    DecodedBytes plain = of(bytes);
    return new DecodedBytes(
        plain.format(), plain.text(), plain.bytes(), decoded.schema(), decoded.problem());
  }

  /** Decodes bytes: as UTF-8 if they are readable text, otherwise as hexadecimal digits. */
  static DecodedBytes of(@Nullable ByteBuffer bytes) {
    if (bytes == null) {
      return NONE;
    }
    int size = bytes.remaining();
    try {
      CharBuffer text = StandardCharsets.UTF_8.newDecoder().decode(bytes.duplicate());
      if (text.chars().noneMatch(DecodedBytes::isUnreadable) && !hasManyLongEscapes(text)) {
        return new DecodedBytes("text", text.toString(), size);
      }
    } catch (CharacterCodingException e) {
      // Not text.
    }
    byte[] copy = new byte[size];
    bytes.duplicate().get(copy);
    return new DecodedBytes("hex", HexFormat.of().formatHex(copy), size);
  }

  private static boolean isUnreadable(int character) {
    return Character.isISOControl(character) && !Character.isWhitespace(character);
  }

  /** Whether JSON would make a text much longer: it needs six bytes for most control characters. */
  public static boolean hasManyLongEscapes(CharSequence text) {
    long escapes = text.chars().filter(c -> c < ' ' && "\b\t\n\f\r".indexOf(c) < 0).count();
    return escapes > LONG_ESCAPES_BASE + text.length() / CHARACTERS_PER_LONG_ESCAPE;
  }

  /** The same with at most so many characters. */
  DecodedBytes cut(int max) {
    return text.length() <= max
        ? this
        : new DecodedBytes(format, text.substring(0, max), bytes, schema, problem);
  }
}
