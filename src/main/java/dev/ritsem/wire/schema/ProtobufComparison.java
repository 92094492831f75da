package dev.ritsem.wire.schema;

import com.squareup.wire.schema.EnumType;
import com.squareup.wire.schema.Field;
import com.squareup.wire.schema.MessageType;
import com.squareup.wire.schema.OneOf;
import com.squareup.wire.schema.ProtoFile;
import com.squareup.wire.schema.ProtoType;
import com.squareup.wire.schema.Schema;
import com.squareup.wire.schema.Type;
import dev.ritsem.base.limit.HeapGuard;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds what keeps messages of one file from being read with another. Fields are matched by their
 * numbers, messages by their names. Each pair of messages is compared once, so the work grows with
 * the size of the files.
 */
final class ProtobufComparison {

  private static final Set<ProtoType> TEXT = Set.of(ProtoType.STRING, ProtoType.BYTES);

  /** Types whose values have the same bytes, as far as they are in range. */
  private static final List<Set<ProtoType>> LIKE =
      List.of(
          Set.of(
              ProtoType.INT32, ProtoType.INT64, ProtoType.UINT32, ProtoType.UINT64, ProtoType.BOOL),
          Set.of(ProtoType.SINT32, ProtoType.SINT64),
          TEXT,
          Set.of(ProtoType.FIXED32, ProtoType.SFIXED32),
          Set.of(ProtoType.FIXED64, ProtoType.SFIXED64));

  private final Schema reader;
  private final Schema writer;

  /** Messages to compare, in both schemas by this name. */
  private final Deque<ProtoType> open = new ArrayDeque<>();

  private final Set<ProtoType> found = new HashSet<>();
  private final Problems problems = new Problems();

  private ProtobufComparison(Schema reader, Schema writer) {
    this.reader = reader;
    this.writer = writer;
  }

  /** One sentence for each problem. */
  static List<String> problems(
      Schema reader, ProtoFile readerFile, Schema writer, ProtoFile writerFile) {
    if (!Objects.equals(readerFile.getPackageName(), writerFile.getPackageName())) {
      return List.of(
          "the package changed from %s to %s"
              .formatted(name(writerFile.getPackageName()), name(readerFile.getPackageName())));
    }
    ProtobufComparison comparison = new ProtobufComparison(reader, writer);
    comparison.messages(writerFile.getTypes());
    comparison.run();
    return comparison.problems.toList();
  }

  private static String name(@Nullable String packageName) {
    return packageName == null ? "none" : packageName;
  }

  private void run() {
    while (!open.isEmpty() && !problems.isFull()) {
      HeapGuard.checkpoint();
      ProtoType name = open.remove();
      if (reader.getType(name) instanceof MessageType now
          && writer.getType(name) instanceof MessageType before) {
        messages(before.getNestedTypes());
        fields(now, before);
        oneOfs(now, before);
      } else {
        problems.add("message " + name + " was removed");
      }
    }
  }

  private void messages(List<Type> types) {
    for (Type type : types) {
      if (type instanceof MessageType && !isMapEntry(type)) {
        compareLater(type.getType());
      }
    }
  }

  private void compareLater(ProtoType message) {
    if (found.add(message)) {
      open.add(message);
    }
  }

  private void fields(MessageType now, MessageType before) {
    Map<Integer, Field> left = byNumber(now);
    for (Field field : before.getFieldsAndOneOfFields()) {
      HeapGuard.checkpoint();
      Field other = left.remove(field.getTag());
      if (other != null) {
        field(now, other, field);
      } else if (field.isRequired()) {
        problem(now, field, "was required and has been removed");
      }
    }
    for (Field added : left.values()) {
      if (added.isRequired()) {
        problem(now, added, "was added as a required field");
      }
    }
  }

  private static Map<Integer, Field> byNumber(MessageType message) {
    Map<Integer, Field> fields = new HashMap<>();
    message.getFieldsAndOneOfFields().forEach(field -> fields.put(field.getTag(), field));
    return fields;
  }

  private void field(MessageType message, Field now, Field before) {
    ProtoType type = typeOf(reader, now);
    ProtoType old = typeOf(writer, before);
    if (type.isMap() && old.isMap()) {
      type(message, now, key(type), key(old));
      type(message, now, value(type), value(old));
      return;
    }
    type(message, now, type, old);
    boolean isNumber = isEnum(reader, type) || (type.isScalar() && !TEXT.contains(type));
    if (isNumber && now.isRepeated() != before.isRepeated()) {
      problem(message, now, now.isRepeated() ? "is now repeated" : "is no longer repeated");
    }
    if (now.isRequired() && !before.isRequired()) {
      problem(message, now, "is now required");
    }
  }

  /** A map is the same if the text spells out its entry type. */
  private static ProtoType typeOf(Schema schema, Field field) {
    ProtoType type = Objects.requireNonNull(field.getType());
    if (schema.getType(type) instanceof MessageType entry
        && isMapEntry(entry)
        && entry.field(1) != null
        && entry.field(2) != null) {
      return ProtoType.get(
          "map<%s, %s>".formatted(entry.field(1).getType(), entry.field(2).getType()));
    }
    return type;
  }

  private static boolean isMapEntry(Type type) {
    return ProtobufDescriptorWriter.isMapEntry(type.getOptions().getElements());
  }

  private static ProtoType key(ProtoType map) {
    return Objects.requireNonNull(map.getKeyType());
  }

  private static ProtoType value(ProtoType map) {
    return Objects.requireNonNull(map.getValueType());
  }

  private void type(MessageType message, Field field, ProtoType now, ProtoType before) {
    boolean isMessage = writer.getType(before) instanceof MessageType;
    if (isMessage && now.equals(before)) {
      compareLater(now);
    } else if (isMessage || !areLike(scalar(reader, now), scalar(writer, before))) {
      problem(message, field, "changed type from " + before + " to " + now);
    }
  }

  private static boolean areLike(ProtoType now, ProtoType before) {
    return now.equals(before)
        || LIKE.stream().anyMatch(like -> like.contains(now) && like.contains(before));
  }

  /** The values of enums are written as numbers. */
  private static ProtoType scalar(Schema schema, ProtoType type) {
    return isEnum(schema, type) ? ProtoType.INT32 : type;
  }

  private static boolean isEnum(Schema schema, ProtoType type) {
    return schema.getType(type) instanceof EnumType;
  }

  /**
   * Writers set at most one field of a oneof, and readers keep the last. So what was outside may
   * not meet others in it.
   */
  private void oneOfs(MessageType now, MessageType before) {
    Set<Integer> numbers = byNumber(now).keySet();
    for (OneOf oneOf : before.getOneOfs()) {
      HeapGuard.checkpoint();
      if (now.oneOf(oneOf.getName()) != null) {
        for (Field field : oneOf.getFields()) {
          if (!numbers.contains(field.getTag())) {
            problem(
                now, field, "was removed from oneof " + oneOf.getName() + ", which still exists");
          }
        }
      }
    }
    Map<Integer, String> homes = new HashMap<>();
    before.getFieldsAndOneOfFields().forEach(field -> homes.put(field.getTag(), ""));
    for (OneOf oneOf : before.getOneOfs()) {
      oneOf.getFields().forEach(field -> homes.put(field.getTag(), oneOf.getName()));
    }
    for (OneOf oneOf : now.getOneOfs()) {
      HeapGuard.checkpoint();
      Map<Integer, String> moved =
          oneOf.getFields().stream()
              .map(Field::getTag)
              .filter(homes::containsKey)
              .filter(tag -> !oneOf.getName().equals(homes.get(tag)))
              .collect(Collectors.toMap(tag -> tag, homes::get));
      boolean isRenamed = !moved.containsValue("") && new HashSet<>(moved.values()).size() == 1;
      if (before.oneOf(oneOf.getName()) != null
          ? !moved.isEmpty()
          : moved.size() > 1 && !isRenamed) {
        problems.add(
            "message %s: fields %s were moved into oneof %s, where only one of them can be set"
                .formatted(now.getType(), new TreeSet<>(moved.keySet()), oneOf.getName()));
      }
    }
  }

  private void problem(MessageType message, Field field, String what) {
    problems.add(
        "message %s: field %s (%s) %s"
            .formatted(message.getType(), field.getTag(), field.getName(), what));
  }
}
