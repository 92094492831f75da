package dev.ritsem.service.rest.format;

import java.util.Arrays;

/**
 * Finds the ends of values in JSON, several times as fast as a parser that reads them. It knows
 * only what is common: a parser must decide about all other values, and say what is wrong.
 */
final class JsonValues {
  /** By byte: whether it is a character of a string that needs no closer look. */
  private static final boolean[] PLAIN = new boolean[256];

  static {
    Arrays.fill(PLAIN, ' ', 128, true);
    PLAIN['"'] = false;
    PLAIN['\\'] = false;
  }

  private static final int DEPTH_MAX = Long.SIZE;

  /** Parsers have limits for both, which are higher. */
  private static final int NUMBER_BYTES_MAX = 500;

  private static final int NAME_BYTES_MAX = 10_000;

  /** By length in UTF-8: the first character that needs as many bytes. */
  private static final int[] FIRST_CHARACTERS = {0, 0, 0x80, 0x800, 0x10000};

  private JsonValues() {}

  /**
   * The position behind a value that is valid.
   *
   * @param start of its first byte
   * @return -1 if a parser must decide
   */
  static int end(byte[] json, int start) {
    // One bit for each open object and array, the innermost in the lowest: whether it is an object.
    long objects = 0;
    int depth = 0;
    int at = start;
    while (at >= 0) {
      byte first = byteAt(json, at);
      boolean isObject = first == '{';
      if (isObject || first == '[') {
        if (depth++ == DEPTH_MAX) {
          return -1;
        }
        objects = objects << 1 | (isObject ? 1 : 0);
        at = spacesEnd(json, at + 1);
        if (byteAt(json, at) != (isObject ? '}' : ']')) {
          at = isObject ? nameEnd(json, at) : at;
          continue;
        }
      } else {
        at = scalarEnd(json, at, first);
      }
      // Closes what ends here, up to the next member.
      while (at >= 0) {
        if (depth == 0) {
          return at;
        }
        isObject = (objects & 1) == 1;
        at = spacesEnd(json, at);
        byte behind = byteAt(json, at++);
        if (behind == ',') {
          at = spacesEnd(json, at);
          at = isObject ? nameEnd(json, at) : at;
          break;
        }
        if (behind != (isObject ? '}' : ']')) {
          return -1;
        }
        objects >>>= 1;
        depth--;
      }
    }
    return -1;
  }

  /** Whether some bytes are UTF-8. */
  static boolean isUtf8(byte[] json, int start, int end) {
    int at = start;
    while (at >= 0 && at < end) {
      at = json[at] < 0 ? characterEnd(json, at) : at + 1;
    }
    return at == end;
  }

  /** The byte; 0 outside of the array. */
  private static byte byteAt(byte[] json, int at) {
    return at >= 0 && at < json.length ? json[at] : 0;
  }

  private static int spacesEnd(byte[] json, int start) {
    return byteAt(json, start) > ' ' ? start : someSpacesEnd(json, start);
  }

  private static int someSpacesEnd(byte[] json, int start) {
    int at = start;
    while (at < json.length && isSpace(json[at])) {
      at++;
    }
    return at;
  }

  private static boolean isSpace(byte one) {
    return one == ' ' || one == '\n' || one == '\r' || one == '\t';
  }

  /** Behind the name and its colon, where the value begins. */
  private static int nameEnd(byte[] json, int start) {
    if (byteAt(json, start) != '"') {
      return -1;
    }
    int end = stringEnd(json, start);
    if (end < 0 || end - start > NAME_BYTES_MAX) {
      return -1;
    }
    int colon = spacesEnd(json, end);
    return byteAt(json, colon) == ':' ? spacesEnd(json, colon + 1) : -1;
  }

  private static int scalarEnd(byte[] json, int start, byte first) {
    return switch (first) {
      case '"' -> stringEnd(json, start);
      case 't' -> wordEnd(json, start, "true");
      case 'f' -> wordEnd(json, start, "false");
      case 'n' -> wordEnd(json, start, "null");
      default -> numberEnd(json, start);
    };
  }

  private static int wordEnd(byte[] json, int start, String word) {
    for (int i = 0; i < word.length(); i++) {
      if (byteAt(json, start + i) != word.charAt(i)) {
        return -1;
      }
    }
    return start + word.length();
  }

  private static int numberEnd(byte[] json, int start) {
    int digits = byteAt(json, start) == '-' ? start + 1 : start;
    int at = byteAt(json, digits) == '0' ? digits + 1 : digitsEnd(json, digits);
    if (at >= 0 && byteAt(json, at) == '.') {
      at = digitsEnd(json, at + 1);
    }
    if (at >= 0 && (byteAt(json, at) | ' ') == 'e') {
      byte sign = byteAt(json, at + 1);
      at = digitsEnd(json, sign == '+' || sign == '-' ? at + 2 : at + 1);
    }
    return at - start > NUMBER_BYTES_MAX ? -1 : at;
  }

  private static int digitsEnd(byte[] json, int start) {
    int at = start;
    while (at < json.length && json[at] >= '0' && json[at] <= '9') {
      at++;
    }
    return at == start ? -1 : at;
  }

  private static int stringEnd(byte[] json, int start) {
    int at = start + 1;
    while (at < json.length && PLAIN[json[at] & 0xFF]) {
      at++;
    }
    return byteAt(json, at) == '"' ? at + 1 : specialStringEnd(json, at);
  }

  /** The same for a string with a character at this place that is not plain. */
  private static int specialStringEnd(byte[] json, int start) {
    int at = start;
    while (at >= 0 && at < json.length) {
      byte next = json[at];
      if (next == '"') {
        return at + 1;
      }
      if (PLAIN[next & 0xFF]) {
        at++;
      } else {
        at = next == '\\' ? escapedEnd(json, at + 1) : next < 0 ? characterEnd(json, at) : -1;
      }
    }
    return -1;
  }

  private static int escapedEnd(byte[] json, int start) {
    byte escaped = byteAt(json, start);
    if (escaped != 'u') {
      return "\"\\/bfnrt".indexOf(escaped) < 0 ? -1 : start + 1;
    }
    for (int i = 1; i <= 4; i++) {
      if (Character.digit(byteAt(json, start + i), 16) < 0) {
        return -1;
      }
    }
    return start + 5;
  }

  /** Behind a character that has several bytes in UTF-8, and no more than it needs. */
  private static int characterEnd(byte[] json, int start) {
    int length = Integer.numberOfLeadingZeros(~json[start] << 24);
    if (length < 2 || length > 4) {
      return -1;
    }
    int character = json[start] & (0x7F >> length);
    for (int i = 1; i < length; i++) {
      byte next = byteAt(json, start + i);
      if ((next & 0xC0) != 0x80) {
        return -1;
      }
      character = (character << 6) | (next & 0x3F);
    }
    boolean isSurrogate =
        character >= Character.MIN_SURROGATE && character <= Character.MAX_SURROGATE;
    return character >= FIRST_CHARACTERS[length]
            && character <= Character.MAX_CODE_POINT
            && !isSurrogate
        ? start + length
        : -1;
  }
}
