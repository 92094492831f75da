package dev.ritsem.wire.schema;

import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.ExtendElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ServiceElement;
import com.squareup.wire.schema.internal.parser.TypeElement;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/**
 * Limits the texts that Wire reads: its parser needs a part of the thread's stack for each level,
 * and compares each type with all others, and its linker each constant.
 */
final class ProtobufOutline {
  private static final int DEPTH_MAX = 100;
  private static final int DOTS_MAX = 500;
  private static final int BLOCKS_MAX = 10_000;
  private static final int OPTIONS_MAX = 5_000;
  private static final int CONSTANTS_MAX = 5_000;

  /** Reserved names and ranges of a message, times its fields. */
  private static final long RESERVED_MAX = 10_000_000;

  private final String text;
  private int position;

  private ProtobufOutline(String text) {
    this.text = text;
  }

  /**
   * Checks a text before it is parsed.
   *
   * @throws InvalidSchemaException if its blocks are too many or too deep
   */
  static void check(String text) throws InvalidSchemaException {
    new ProtobufOutline(text).check();
  }

  private void check() throws InvalidSchemaException {
    int depth = 0;
    int blocks = 0;
    int options = 0;
    int dots = 0;
    while (position < text.length()) {
      char c = text.charAt(position++);
      // Each part of an option's name is a level too.
      dots = c == '.' ? dots + 1 : ";,={}".indexOf(c) < 0 ? dots : 0;
      if (c == '{' || c == '[') {
        depth++;
        blocks++;
      } else if (c == '<') {
        depth++;
      } else if (c == '(' && ++options > OPTIONS_MAX) {
        throw new InvalidSchemaException(
            String.format(
                Locale.ROOT,
                "it has more than %,d custom options and RPC message types",
                OPTIONS_MAX));
      } else if (c == '}' || c == ']' || c == '>') {
        depth--;
      } else if (c == '"' || c == '\'') {
        skipString(c);
      } else if (c == '/' && text.startsWith("/", position)) {
        skipTo("\n");
      } else if (c == '/' && text.startsWith("*", position)) {
        position++;
        skipTo("*/");
      }
      if (depth > DEPTH_MAX || dots > DOTS_MAX || blocks > BLOCKS_MAX) {
        throw new InvalidSchemaException(
            String.format(
                Locale.ROOT,
                "it has more than %,d blocks or more than %,d nesting levels",
                BLOCKS_MAX,
                DEPTH_MAX));
      }
    }
  }

  private void skipString(char quote) {
    while (position < text.length() && text.charAt(position) != quote) {
      position += text.charAt(position) == '\\' ? 2 : 1;
    }
    position++;
  }

  private void skipTo(String end) {
    int found = text.indexOf(end, position);
    position = found < 0 ? text.length() : found + end.length();
  }

  /**
   * Checks a file before it is linked, and counts its full names.
   *
   * @param files how many are linked; each may keep all prefixes of this file's package
   * @throws InvalidSchemaException if a type or the names are too large
   */
  static void check(ProtoFileElement file, int files, SchemaNames names)
      throws InvalidSchemaException {
    String outer = names.checked(Objects.requireNonNullElse(file.getPackageName(), ""));
    names.count((long) files * outer.length());
    for (int dot = outer.indexOf('.'); dot >= 0; dot = outer.indexOf('.', dot + 1)) {
      names.count((long) files * dot);
    }
    for (ServiceElement service : file.getServices()) {
      String name = names.checked(outer + '.' + service.getName());
      names.count((long) name.length() * service.getRpcs().size());
    }
    names.count(outer.length() * fields(file.getExtendDeclarations()));
    check(outer, file.getTypes(), names);
  }

  private static long fields(List<ExtendElement> extensions) {
    return extensions.stream().mapToLong(one -> one.getFields().size()).sum();
  }

  private static long members(TypeElement type) {
    if (type instanceof MessageElement message) {
      return message.getFields().size()
          + message.getOneOfs().stream().mapToLong(one -> 1L + one.getFields().size()).sum()
          + fields(message.getExtendDeclarations());
    }
    return type instanceof EnumElement constants ? constants.getConstants().size() : 0;
  }

  private static void check(String outer, List<? extends TypeElement> types, SchemaNames names)
      throws InvalidSchemaException {
    for (TypeElement type : types) {
      String name = names.checked(outer + '.' + type.getName());
      names.count(name.length() * members(type));
      if (type instanceof EnumElement constants
          && constants.getConstants().size() > CONSTANTS_MAX) {
        throw new InvalidSchemaException(
            String.format(
                Locale.ROOT,
                "the enum %s has more than %,d constants",
                type.getName(),
                CONSTANTS_MAX));
      }
      if (type instanceof MessageElement message) {
        long reserved =
            message.getReserveds().stream().mapToLong(one -> one.getValues().size()).sum();
        if (reserved * message.getFields().size() > RESERVED_MAX) {
          throw new InvalidSchemaException(
              "the message %s has too many reserved names and numbers".formatted(type.getName()));
        }
      }
      check(name, type.getNestedTypes(), names);
    }
  }
}
