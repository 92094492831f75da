package dev.ritsem.tool.cli.output;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.regex.Pattern;

/** Writes JSON as YAML in its block style. */
final class YamlText {
  /** Texts that YAML takes for nothing but text. */
  private static final Pattern PLAIN =
      Pattern.compile("(?!(?i:true|false|null|yes|no|on|off|y|n)$)[A-Za-z][\\w./-]*");

  /** Characters that JSON leaves unescaped, but that YAML forbids or treats as line breaks. */
  private static final Pattern SPECIAL =
      Pattern.compile("[\\x7f-\\x9f\\u2028\\u2029\\ufffe\\uffff]");

  private YamlText() {}

  static String of(JsonNode value) {
    StringBuilder text = new StringBuilder();
    write(value, "", text);
    return text.toString();
  }

  private static void write(JsonNode value, String indent, StringBuilder text) {
    if (value.isObject() && !value.isEmpty()) {
      String before = "";
      for (var field : value.properties()) {
        text.append(before).append(scalar(field.getKey())).append(':');
        writeMember(field.getValue(), indent, text);
        before = indent;
      }
    } else if (value.isArray() && !value.isEmpty()) {
      String before = "";
      for (JsonNode item : value) {
        text.append(before).append("- ");
        write(item, indent + "  ", text);
        before = indent;
      }
    } else {
      text.append(value.isTextual() ? scalar(value.textValue()) : value.toString()).append('\n');
    }
  }

  private static void writeMember(JsonNode value, String indent, StringBuilder text) {
    if (value.isContainerNode() && !value.isEmpty()) {
      String inner = value.isArray() ? indent : indent + "  ";
      text.append('\n').append(inner);
      write(value, inner, text);
    } else {
      text.append(' ');
      write(value, indent, text);
    }
  }

  /** A text as it is, or in the quotes of JSON, which YAML understands. */
  private static String scalar(String text) {
    return PLAIN.matcher(text).matches()
        ? text
        : SPECIAL
            .matcher(JsonOutput.line(text))
            .replaceAll(found -> "\\\\u%04x".formatted((int) found.group().charAt(0)));
  }
}
