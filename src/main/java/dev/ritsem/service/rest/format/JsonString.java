package dev.ritsem.service.rest.format;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The text in a JSON string, in UTF-8. By way of a {@link String}, a long text would take nine
 * times its size.
 */
final class JsonString {
  private static final int UNICODE_ESCAPE_BYTES = 6;

  private final byte[] json;

  /** The position of the closing quote. */
  private final int end;

  /** Null if the bytes are only counted. */
  private final byte @Nullable [] text;

  private int at;
  private int length;

  private JsonString(ByteBuffer string, byte @Nullable [] text) {
    this.json = string.array();
    this.at = string.arrayOffset() + string.position() + 1;
    this.end = string.arrayOffset() + string.limit() - 1;
    this.text = text;
  }

  /**
   * Removes quotes and escapes. Half a surrogate pair becomes a question mark, as in {@link
   * String#getBytes}.
   *
   * @param string valid, in UTF-8 and with its quotes
   * @return a part of the string if that has no escapes
   */
  static ByteBuffer textOf(ByteBuffer string) {
    int length = new JsonString(string, null).unescape();
    // Every escape is longer than its character.
    if (length == string.remaining() - 2) {
      return string.slice(string.position() + 1, length);
    }
    byte[] text = new byte[length];
    return ByteBuffer.wrap(text, 0, new JsonString(string, text).unescape());
  }

  /** Returns the length of the text. */
  private int unescape() {
    while (at < end) {
      if (json[at] != '\\') {
        put(json[at++]);
      } else if (json[at + 1] == 'u') {
        putCharacter(escapedCharacter());
      } else {
        put("\"\\/\b\f\n\r\t".charAt("\"\\/bfnrt".indexOf(json[at + 1])));
        at += 2;
      }
    }
    return length;
  }

  /** Reads one escape with hex digits, or the two of a surrogate pair. */
  private int escapedCharacter() {
    char first = peekEscape();
    at += UNICODE_ESCAPE_BYTES;
    if (!Character.isSurrogate(first)) {
      return first;
    }
    char second = json[at] == '\\' && json[at + 1] == 'u' ? peekEscape() : first;
    if (!Character.isSurrogatePair(first, second)) {
      return '?';
    }
    at += UNICODE_ESCAPE_BYTES;
    return Character.toCodePoint(first, second);
  }

  private char peekEscape() {
    int unit = 0;
    for (int i = 2; i < UNICODE_ESCAPE_BYTES; i++) {
      unit = (unit << 4) | Character.digit(json[at + i], 16);
    }
    return (char) unit;
  }

  private void putCharacter(int character) {
    if (character < 0x80) {
      put(character);
      return;
    }
    int following = character < 0x800 ? 1 : character < 0x10000 ? 2 : 3;
    put((0xFF80 >> following) | (character >> (6 * following)));
    for (int i = following - 1; i >= 0; i--) {
      put(0x80 | ((character >> (6 * i)) & 0x3F));
    }
  }

  private void put(int lowByte) {
    if (text != null) {
      text[length] = (byte) lowByte;
    }
    length++;
  }
}
