package dev.ritsem.wire.schema;

import com.squareup.wire.schema.internal.parser.EnumConstantElement;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.ExtendElement;
import com.squareup.wire.schema.internal.parser.ExtensionsElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.OneOfElement;
import com.squareup.wire.schema.internal.parser.OptionElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ReservedElement;
import com.squareup.wire.schema.internal.parser.RpcElement;
import com.squareup.wire.schema.internal.parser.ServiceElement;
import com.squareup.wire.schema.internal.parser.TypeElement;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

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

  /** Wire joins the comments in a row, and copies all that it has for each. */
  private static final int COMMENTS_MAX = 5_000;

  /** The full names of an entry type and its two fields, and the uses of both types. */
  private static final int NAMES_PER_MAP = 5;

  /** Reserved names and ranges of a message, times its fields. */
  private static final long RESERVED_MAX = 10_000_000;

  private final String text;
  private int position;
  private int commentsInARow;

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
    int dots = -1;
    boolean isInMap = false;
    boolean hasMapOfMaps = false;
    SchemaNames parts = new SchemaNames();
    while (position < text.length()) {
      char c = text.charAt(position++);
      dots = partsOfOption(dots, c);
      if (c != '/' && !Character.isWhitespace(c)) {
        commentsInARow = 0;
      }
      if (c == '{' || c == '[') {
        depth++;
        blocks++;
      } else if (c == '<') {
        depth++;
        hasMapOfMaps |= isInMap;
        isInMap = true;
      } else if (c == '(' && ++options > OPTIONS_MAX) {
        throw new InvalidSchemaException(
            String.format(
                Locale.ROOT,
                "it has more than %,d custom options and RPC message types",
                OPTIONS_MAX));
      } else if (c == '.' && dots >= 0) {
        parts.countOptions(1, 0);
      } else if (c == '}' || c == ']' || c == '>') {
        depth--;
        isInMap &= c != '>';
      } else if (c == '"' || c == '\'') {
        skipString(c);
      } else if (c == '/' && text.startsWith("/", position)) {
        skipComment("\n");
      } else if (c == '/' && text.startsWith("*", position)) {
        position++;
        skipComment("*/");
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
    // Wire's linker would hold the inner name once for each pair of levels.
    if (hasMapOfMaps) {
      throw new InvalidSchemaException("a map cannot contain a map");
    }
  }

  /** Each part after an option's name in parentheses is a level too. -1 outside of such a name. */
  private static int partsOfOption(int before, char next) {
    if (";,={}".indexOf(next) >= 0) {
      return -1;
    }
    return next == ')' || (next == '.' && before >= 0) ? before + 1 : before;
  }

  private void skipString(char quote) {
    while (position < text.length() && text.charAt(position) != quote) {
      position += text.charAt(position) == '\\' ? 2 : 1;
    }
    position++;
  }

  private void skipComment(String end) throws InvalidSchemaException {
    if (++commentsInARow > COMMENTS_MAX) {
      throw new InvalidSchemaException(
          String.format(Locale.ROOT, "it has more than %,d comments in a row", COMMENTS_MAX));
    }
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
      String name = typeName(outer, service.getName(), names);
      names.count((long) name.length() * service.getRpcs().size());
      countOptions(service.getOptions(), names);
      for (RpcElement rpc : service.getRpcs()) {
        countOptions(rpc.getOptions(), names);
      }
    }
    countOptions(file.getOptions(), names);
    names.count(outer.length() * fields(file.getExtendDeclarations()));
    checkNames(outer, file.getExtendDeclarations(), names);
    check(outer, file.getTypes(), names);
  }

  private static String typeName(String outer, String own, SchemaNames names)
      throws InvalidSchemaException {
    String name = names.checked(outer + '.' + own);
    // Without a package, Wire's name has no leading dot.
    names.countHash(name.startsWith(".") ? name.substring(1) : name);
    return name;
  }

  /** Values, options and errors repeat these names. */
  private static void checkNames(String name, TypeElement type, SchemaNames names)
      throws InvalidSchemaException {
    countOptions(type.getOptions(), names);
    if (type instanceof MessageElement message) {
      checkFields(message.getFields(), names);
      checkNames(name, message.getExtendDeclarations(), names);
      for (ExtensionsElement ranges : message.getExtensions()) {
        countOptions(ranges.getOptions(), names);
      }
      for (OneOfElement oneOf : message.getOneOfs()) {
        names.checked(oneOf.getName());
        countOptions(oneOf.getOptions(), names);
        checkFields(oneOf.getFields(), names);
      }
    } else if (type instanceof EnumElement constants) {
      for (EnumConstantElement constant : constants.getConstants()) {
        names.checked(constant.getName());
        countOptions(constant.getOptions(), names);
      }
    }
  }

  private static void checkNames(String scope, List<ExtendElement> extensions, SchemaNames names)
      throws InvalidSchemaException {
    for (ExtendElement extension : extensions) {
      // Each field repeats the full name of the extended message, which is not known yet.
      names.count((long) SchemaNames.CHARACTERS_MAX * extension.getFields().size());
      checkFields(extension.getFields(), names);
      for (FieldElement field : extension.getFields()) {
        names.countExtension(scope, field.getName());
      }
    }
  }

  private static void checkFields(List<FieldElement> fields, SchemaNames names)
      throws InvalidSchemaException {
    for (FieldElement field : fields) {
      names.checked(field.getName());
      names.checked(Objects.requireNonNullElse(field.getJsonName(), ""));
      countOptions(field.getOptions(), names);
    }
  }

  /** Counts options, or a value in one. Wire's linker makes a map for each part and key. */
  private static void countOptions(@Nullable Object value, SchemaNames names)
      throws InvalidSchemaException {
    if (value instanceof OptionElement option) {
      names.countOptions(
          1 + names.checked(option.getName()).chars().filter(c -> c == '.').count(), 0);
      countOptions(option.getValue(), names);
    } else if (value instanceof Map<?, ?> members) {
      names.countOptions(members.size(), 0);
      for (Object member : members.values()) {
        countOptions(member, names);
      }
    } else if (value instanceof List<?> members) {
      for (Object member : members) {
        names.countOptions(0, member instanceof OptionElement ? 0 : 1);
        countOptions(member, names);
      }
    }
  }

  private static long fields(List<ExtendElement> extensions) {
    return extensions.stream().mapToLong(one -> one.getFields().size()).sum();
  }

  private static long members(TypeElement type) {
    if (type instanceof MessageElement message) {
      return message.getFields().size()
          + NAMES_PER_MAP
              * message.getFields().stream().filter(one -> one.getType().startsWith("map<")).count()
          + message.getOneOfs().stream().mapToLong(one -> 1L + one.getFields().size()).sum()
          + fields(message.getExtendDeclarations());
    }
    return type instanceof EnumElement constants ? constants.getConstants().size() : 0;
  }

  private static long reserved(List<ReservedElement> statements) {
    return statements.stream().mapToLong(one -> one.getValues().size()).sum();
  }

  private static long ranges(TypeElement type) {
    if (type instanceof MessageElement message) {
      return reserved(message.getReserveds())
          + message.getExtensions().stream().mapToLong(one -> one.getValues().size()).sum();
    }
    return type instanceof EnumElement constants ? reserved(constants.getReserveds()) : 0;
  }

  private static void check(String outer, List<? extends TypeElement> types, SchemaNames names)
      throws InvalidSchemaException {
    for (TypeElement type : types) {
      String name = typeName(outer, type.getName(), names);
      names.count(name.length() * members(type));
      checkNames(name, type, names);
      names.countRanges(ranges(type));
      if (type instanceof EnumElement constants
          && constants.getConstants().size() > CONSTANTS_MAX) {
        throw new InvalidSchemaException(
            String.format(
                Locale.ROOT,
                "the enum %s has more than %,d constants",
                type.getName(),
                CONSTANTS_MAX));
      }
      if (type instanceof MessageElement message
          && reserved(message.getReserveds()) * message.getFields().size() > RESERVED_MAX) {
        throw new InvalidSchemaException(
            "the message %s has too many reserved names and numbers".formatted(type.getName()));
      }
      check(name, type.getNestedTypes(), names);
    }
  }
}
