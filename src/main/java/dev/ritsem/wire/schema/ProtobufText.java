package dev.ritsem.wire.schema;

import com.squareup.wire.schema.Field;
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
import dev.ritsem.base.LetterCase;
import dev.ritsem.base.limit.HeapGuard;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kotlin.ranges.IntRange;
import org.jspecify.annotations.Nullable;

/**
 * Writes a file of Protobuf as Confluent's registry does: without comments, messages before enums,
 * and fields by number. Throws a {@link SchemaLimitException} once the text is too long:
 * indentation can make it a hundred times as long as its source.
 */
final class ProtobufText {
  private static final int TAG_MAX = 536_870_911;

  private final StringBuilder text = new StringBuilder();

  /** Whether imports and options are sorted. */
  private final boolean sorts;

  private int depth;

  private ProtobufText(boolean sorts) {
    this.sorts = sorts;
  }

  /** The text that is stored. */
  static String canonical(ProtoFileElement file) {
    return new ProtobufText(false).file(file);
  }

  /** The text with sorted imports and options. */
  static String sorted(ProtoFileElement file) {
    return new ProtobufText(true).file(file);
  }

  private String file(ProtoFileElement file) {
    if (file.getSyntax() != null) {
      line("syntax = \"" + file.getSyntax() + "\";");
    }
    if (file.getPackageName() != null) {
      line("package " + file.getPackageName() + ";");
    }
    if (!file.getImports().isEmpty()
        || !file.getPublicImports().isEmpty()
        || !file.getWeakImports().isEmpty()) {
      text.append('\n');
    }
    sorted(file.getImports()).forEach(path -> line("import \"" + path + "\";"));
    sorted(file.getPublicImports()).forEach(path -> line("import public \"" + path + "\";"));
    sorted(file.getWeakImports()).forEach(path -> line("import weak \"" + path + "\";"));
    paragraph(declarations(file.getOptions()));
    if (!file.getTypes().isEmpty()
        || !file.getExtendDeclarations().isEmpty()
        || !file.getServices().isEmpty()) {
      text.append('\n');
    }
    types(file.getTypes());
    file.getExtendDeclarations().forEach(this::extend);
    file.getServices().forEach(this::service);
    return text.toString();
  }

  private void types(List<TypeElement> types) {
    for (TypeElement type : types) {
      if (type instanceof MessageElement message) {
        message(message);
      }
    }
    for (TypeElement type : types) {
      if (type instanceof EnumElement constants) {
        enumeration(constants);
      }
    }
  }

  private void message(MessageElement message) {

    open("message " + message.getName());
    message.getReserveds().forEach(this::reserved);
    declarations(message.getOptions()).forEach(this::line);
    byNumber(message.getFields()).forEach(this::field);
    for (OneOfElement oneOf : message.getOneOfs()) {
      separate();
      open("oneof " + oneOf.getName());
      declarations(oneOf.getOptions()).forEach(this::line);
      byNumber(oneOf.getFields()).forEach(this::field);
      close();
    }
    message.getExtensions().forEach(this::extensions);
    message.getExtendDeclarations().forEach(this::extend);
    if (!message.getNestedTypes().isEmpty()) {
      separate();
      types(message.getNestedTypes());
    }
    close();
  }

  private static List<FieldElement> byNumber(List<FieldElement> fields) {
    return fields.stream().sorted(Comparator.comparingInt(FieldElement::getTag)).toList();
  }

  private void field(FieldElement field) {
    Field.Label label = field.getLabel();
    List<String> options = new ArrayList<>();
    String defaultValue = field.getDefaultValue();
    if (defaultValue != null) {
      options.add(
          "default = "
              + switch (field.getType()) {
                case "string" -> quoted(defaultValue, Character.MAX_VALUE);
                case "bytes" -> quoted(defaultValue, '~');
                default -> defaultValue;
              });
    }
    if (field.getJsonName() != null) {
      options.add("json_name = " + quoted(field.getJsonName()));
    }
    options.addAll(options(field.getOptions()));
    line(
        (label == null || label == Field.Label.ONE_OF ? "" : LetterCase.lower(label.name()) + ' ')
            + field.getType()
            + ' '
            + field.getName()
            + " = "
            + field.getTag()
            + (options.isEmpty() ? "" : " [" + String.join(", ", options) + ']')
            + ';');
  }

  private void enumeration(EnumElement constants) {
    open("enum " + constants.getName());
    constants.getReserveds().forEach(this::reserved);
    declarations(constants.getOptions()).forEach(this::line);
    for (EnumConstantElement constant : constants.getConstants()) {
      List<String> options = options(constant.getOptions());
      line(
          constant.getName()
              + " = "
              + constant.getTag()
              + (options.isEmpty() ? "" : " [" + String.join(", ", options) + ']')
              + ';');
    }
    close();
  }

  private void reserved(ReservedElement reserved) {
    line("reserved " + ranges(reserved.getValues()) + ';');
  }

  private void extensions(ExtensionsElement extensions) {
    List<String> options = options(extensions.getOptions());
    line(
        "extensions "
            + ranges(extensions.getValues())
            + (options.isEmpty() ? "" : " [" + String.join(", ", options) + ']')
            + ';');
  }

  private static String ranges(List<?> values) {
    return values.stream()
        .map(value ->
            value instanceof IntRange range
                ? range.getFirst() + " to " + (range.getLast() >= TAG_MAX ? "max" : range.getLast())
                : value instanceof String name ? quoted(name) : value.toString())
        .collect(Collectors.joining(", "));
  }

  private void extend(ExtendElement extend) {
    open("extend " + extend.getName());
    byNumber(extend.getFields()).forEach(this::field);
    close();
  }

  private void service(ServiceElement service) {
    open("service " + service.getName());
    declarations(service.getOptions()).forEach(this::line);
    for (RpcElement rpc : service.getRpcs()) {
      String call =
          "rpc %s (%s%s) returns (%s%s)"
              .formatted(
                  rpc.getName(),
                  rpc.getRequestStreaming() ? "stream " : "",
                  rpc.getRequestType(),
                  rpc.getResponseStreaming() ? "stream " : "",
                  rpc.getResponseType());
      if (rpc.getOptions().isEmpty()) {
        line(call + ';');
      } else {
        open(call);
        declarations(rpc.getOptions()).forEach(this::line);
        close();
      }
    }
    close();
  }

  private List<String> declarations(List<OptionElement> options) {
    return options(options).stream().map(option -> "option " + option + ';').toList();
  }

  /** Options of one name keep their order: they are the members of a list. */
  private List<String> options(List<OptionElement> options) {
    Stream<OptionElement> ordered =
        sorts
            ? options.stream().sorted(Comparator.comparing(OptionElement::getName))
            : options.stream();
    return ordered.map(ProtobufText::option).toList();
  }

  private static String option(OptionElement option) {
    String name = option.isParenthesized() ? '(' + option.getName() + ')' : option.getName();
    return option.getKind() == OptionElement.Kind.OPTION
            && option.getValue() instanceof OptionElement part
        ? name + '.' + option(part)
        : name + " = " + value(option.getKind(), option.getValue());
  }

  /** The value of an option, which is also valid in Protobuf's text format. */
  static String value(OptionElement.@Nullable Kind kind, @Nullable Object value) {
    HeapGuard.checkpoint();
    return switch (value) {
      case OptionElement.OptionPrimitive primitive ->
          value(primitive.getKind(), primitive.getValue());
      case OptionElement element -> {
        String name = element.isParenthesized() ? '[' + element.getName() + ']' : element.getName();
        yield "{ " + name + ": " + value(element.getKind(), element.getValue()) + " }";
      }
      case Map<?, ?> members ->
          members.entrySet().stream()
              .map(member -> member.getKey() + ": " + value(null, member.getValue()))
              .collect(Collectors.joining(", ", "{ ", " }"));
      case List<?> members ->
          members.stream()
              .map(member -> value(null, member))
              .collect(Collectors.joining(", ", "[", "]"));
      case null, default ->
          kind == null || kind == OptionElement.Kind.STRING
              ? quoted(String.valueOf(value))
              : String.valueOf(value);
    };
  }

  /** Control characters in octal, as all versions know them. */
  private static String quoted(String value) {
    return quoted(value, Character.MAX_VALUE);
  }

  private static String quoted(String value, char last) {
    StringBuilder quoted = new StringBuilder().append('"');
    for (int i = 0; i < value.length(); i++) {
      char c = value.charAt(i);
      if (c == '"' || c == '\\') {
        quoted.append('\\').append(c);
      } else if (c < ' ' || c == 0x7f || c > last) {
        quoted.append(String.format(Locale.ROOT, "\\%03o", (int) c));
      } else {
        quoted.append(c);
      }
    }
    return quoted.append('"').toString();
  }

  private List<String> sorted(List<String> paths) {
    return sorts ? paths.stream().sorted().toList() : paths;
  }

  private void paragraph(List<String> lines) {
    if (!lines.isEmpty()) {
      text.append('\n');
      lines.forEach(this::line);
    }
  }

  /** An empty line, unless the part before is the first of its block. */
  private void separate() {
    if (text.charAt(text.length() - 2) != '{') {
      text.append('\n');
    }
  }

  private void open(String head) {
    line(head + " {");
    depth++;
  }

  private void close() {
    depth--;
    line("}");
  }

  private void line(String content) {
    HeapGuard.checkpoint();
    text.append("  ".repeat(depth)).append(content).append('\n');
    if (text.length() > SchemaType.TOTAL_LENGTH_MAX) {
      throw new SchemaLimitException(
          String.format(
              Locale.ROOT,
              "it has more than %,d characters when formatted",
              SchemaType.TOTAL_LENGTH_MAX));
    }
  }
}
