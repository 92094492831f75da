package dev.ritsem.broker.registry;

import com.fasterxml.jackson.databind.JsonNode;
import dev.ritsem.wire.registryclient.RegistryException;
import java.util.HexFormat;

/** Halves of surrogate pairs. An escape in JSON can name one, but UTF-8 cannot encode it. */
final class LoneSurrogates {
  private LoneSurrogates() {}

  /** Throws a {@link RegistryException} if the text has one. */
  static void refuse(String text) {
    if (isIn(text)) {
      throw RegistryException.badRequest(
          "The request has text that is not valid Unicode: half of a surrogate pair.");
    }
  }

  /** The same for all names and texts of a tree. */
  static void refuse(JsonNode tree) {
    if (tree.isTextual()) {
      refuse(tree.textValue());
    }
    tree.properties().forEach(field -> refuse(field.getKey()));
    for (JsonNode child : tree) {
      refuse(child);
    }
  }

  /** The same JSON with an escape for each of them. */
  static String escaped(String json) {
    if (!isIn(json)) {
      return json;
    }
    StringBuilder escaped = new StringBuilder();
    json.codePoints()
        .forEach(point -> {
          if (isLone(point)) {
            escaped.append("\\u").append(HexFormat.of().toHexDigits((char) point));
          } else {
            escaped.appendCodePoint(point);
          }
        });
    return escaped.toString();
  }

  private static boolean isIn(String text) {
    return text.codePoints().anyMatch(LoneSurrogates::isLone);
  }

  private static boolean isLone(int point) {
    return point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE;
  }
}
