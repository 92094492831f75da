package dev.ritsem.tool.plan;

import dev.ritsem.base.config.NearestName;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * An object of a YAML document. Errors are {@link FileProblem}s with the line and the whole name of
 * the field.
 *
 * <p>Programs read some plain values differently: {@code yes} can be a text or a boolean, and
 * {@code 0644} 644 or 420. Such values are errors, unless they are in quotes.
 */
final class YamlObject {
  private static final Pattern NUMBER = Pattern.compile("-?(0|[1-9]\\d*)(\\.\\d+)?");
  private static final int DIGITS_MAX = 18;
  private static final Set<String> BOOLEANS = Set.of("true", "false");

  private final String file;
  private final String path;
  private final Node node;
  private final Map<String, Node> fields = new LinkedHashMap<>();
  private final Set<String> known = new TreeSet<>();

  private YamlObject(String file, String path, Node node) {
    this.file = file;
    this.path = path;
    this.node = node;
    if (!(node instanceof MappingNode mapping)) {
      throw problem(node, "", "must be an object with fields");
    }
    for (NodeTuple field : mapping.getValue()) {
      String name = scalar(field.getKeyNode(), "");
      if (fields.put(name, field.getValueNode()) != null) {
        throw problem(field.getKeyNode(), name, "is specified twice");
      }
    }
  }

  /** The object of a whole document. */
  static YamlObject document(String file, Node node) {
    return new YamlObject(file, "", node);
  }

  FileLine place() {
    return place(node);
  }

  private FileLine place(Node at) {
    return new FileLine(file, at.getStartMark().getLine() + 1);
  }

  FileLine place(String field) {
    return place(fields.getOrDefault(field, node));
  }

  private String name(String field) {
    return path.isEmpty() || field.isEmpty() ? path + field : path + "." + field;
  }

  private FileProblem problem(Node at, String field, String text) {
    String name = name(field);
    return new FileProblem(place(at), name.isEmpty() ? text : name + " " + text);
  }

  FileProblem problem(String field, String text) {
    return problem(fields.getOrDefault(field, node), field, text);
  }

  /** Whether the field has a value. */
  boolean has(String field) {
    return find(field) != null;
  }

  private @Nullable Node find(String field) {
    known.add(field);
    Node value = fields.get(field);
    return value == null || value.getTag().equals(Tag.NULL) ? null : value;
  }

  /** A text or number; null if the field is missing. */
  @Nullable String text(String field) {
    Node value = find(field);
    return value == null ? null : scalar(value, field);
  }

  String required(String field) {
    String text = text(field);
    if (text == null || text.isEmpty()) {
      throw problem(field, "is missing");
    }
    return text;
  }

  private String scalar(Node value, String field) {
    if (!(value instanceof ScalarNode scalar)) {
      throw problem(value, field, "must be a single value");
    }
    String text = scalar.getValue();
    Tag tag = scalar.getTag();
    boolean unclear =
        tag.equals(Tag.NULL)
            || (tag.equals(Tag.BOOL) && !BOOLEANS.contains(text))
            || ((tag.equals(Tag.INT) || tag.equals(Tag.FLOAT)) && !NUMBER.matcher(text).matches());
    if (unclear) {
      throw problem(
          value,
          field,
          "has the value %s, which YAML parsers interpret differently: write \"%1$s\" for a string, or plain digits for a number"
              .formatted(text));
    }
    return text;
  }

  /** One of some words; null if the field is missing. */
  @Nullable String word(String field, Set<String> allowed) {
    String text = text(field);
    if (text != null && !allowed.contains(text)) {
      throw problem(
          field, "is '%s', but must be one of %s".formatted(text, String.join(", ", allowed)));
    }
    return text;
  }

  /** A whole number; null if the field is missing. */
  @Nullable Integer integer(String field, int least, int most) {
    String text = text(field);
    if (text == null) {
      return null;
    }
    if (NUMBER.matcher(text).matches() && text.length() <= DIGITS_MAX && text.indexOf('.') < 0) {
      long value = Long.parseLong(text);
      if (value >= least && value <= most) {
        return (int) value;
      }
    }
    throw problem(
        field, "is '%s', but must be an integer from %s to %s".formatted(text, least, most));
  }

  /** A number that is not negative. */
  double amount(String field) {
    String text = required(field);
    if (!NUMBER.matcher(text).matches() || text.startsWith("-")) {
      throw problem(field, "is '%s', but must be a non-negative number".formatted(text));
    }
    return Double.parseDouble(text);
  }

  /** Whether the field is an object, and no single value. */
  boolean isObject(String field) {
    return find(field) instanceof MappingNode;
  }

  /** An object; null if the field is missing. */
  @Nullable YamlObject object(String field) {
    Node value = find(field);
    return value == null ? null : new YamlObject(file, name(field), value);
  }

  private List<Node> members(String field) {
    Node value = find(field);
    if (value == null) {
      return List.of();
    }
    if (value instanceof SequenceNode sequence) {
      return sequence.getValue();
    }
    throw problem(field, "must be a list");
  }

  /** The objects of a list; none if the field is missing. */
  List<YamlObject> objects(String field) {
    List<YamlObject> objects = new ArrayList<>();
    for (Node member : members(field)) {
      objects.add(new YamlObject(file, name(field) + "[" + objects.size() + "]", member));
    }
    return objects;
  }

  /** The texts of a list; none if the field is missing. */
  List<String> texts(String field) {
    return members(field).stream().map(member -> scalar(member, field)).toList();
  }

  /** The names of all fields, which are all known then. */
  Set<String> names() {
    known.addAll(fields.keySet());
    return fields.keySet();
  }

  /** The text of a value, or the texts of a list with commas, as Kafka has them. */
  String listed(String field) {
    Node value = find(field);
    if (value == null) {
      throw problem(field, "has no value");
    }
    return value instanceof SequenceNode ? String.join(",", texts(field)) : scalar(value, field);
  }

  /** Rejects fields that were not read, except for these. */
  void rejectOthers(String... ignored) {
    known.addAll(List.of(ignored));
    for (String field : fields.keySet()) {
      if (!known.contains(field)) {
        String suggestion =
            NearestName.of(field, known)
                .map(" (did you mean %s?)"::formatted)
                .orElse("; valid fields are " + String.join(", ", known));
        throw problem(field, "is not a known field" + suggestion);
      }
    }
  }
}
