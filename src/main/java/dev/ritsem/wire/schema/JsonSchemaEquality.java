package dev.ritsem.wire.schema;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds out whether two JSON Schemas say the same, wherever their references lead. */
final class JsonSchemaEquality {
  /** Keywords that accept and refuse nothing. */
  private static final Set<String> NOTES =
      Set.of("$comment", "$id", "$schema", "default", "description", "examples", "id", "title");

  private static final int NAMES_PER_STEP = 32;
  private static final int DIGITS_PER_STEP = 100;
  private static final int CHARACTERS_PER_STEP = 1_000;

  /** A pair with its place in the queue. */
  private static final long PAIR_BYTES = 32;

  /** What a node is. Only schemas have notes: a property or a constant may have any name. */
  private enum Kind {
    /** A schema, or an array of them. */
    SCHEMA,
    SCHEMAS_BY_NAME,
    DATA;

    Kind ofMember(String name) {
      if (this != SCHEMA) {
        return this == DATA ? DATA : SCHEMA;
      }
      JsonKeyword keyword = JsonKeyword.of(name);
      return keyword == null
          ? DATA
          : switch (keyword) {
            case SCHEMA, SCHEMA_LIST, ITEMS -> SCHEMA;
            case SCHEMAS, DEPENDENCIES -> SCHEMAS_BY_NAME;
            default -> DATA;
          };
    }
  }

  private record Pair(JsonNode now, JsonNode before, Kind kind) {}

  private final LinkedJsonSchema reader;
  private final LinkedJsonSchema writer;
  private final Runnable step;
  private final SchemaMemory memory;
  private final Deque<Pair> open = new ArrayDeque<>();

  /** Targets of references whose comparison has begun. */
  private final IdentityHashMap<JsonNode, Set<JsonNode>> begun = new IdentityHashMap<>();

  /**
   * For one comparison.
   *
   * @param step counts the work
   */
  JsonSchemaEquality(
      LinkedJsonSchema reader, LinkedJsonSchema writer, Runnable step, SchemaMemory memory) {
    this.memory = memory;
    this.reader = reader;
    this.writer = writer;
    this.step = step;
  }

  /** Whether both are missing, or say the same. */
  boolean areSame(@Nullable JsonNode now, @Nullable JsonNode before) {
    if (now == null || before == null) {
      return now == null && before == null;
    }
    compareLater(new Pair(now, before, Kind.SCHEMA));
    while (!open.isEmpty()) {
      Pair pair = open.remove();
      memory.free(PAIR_BYTES);
      if (!areSame(pair)) {
        memory.free(PAIR_BYTES * open.size());
        return false;
      }
    }
    return true;
  }

  /** Counts the pair now, because many more can wait than are ever compared. */
  private void compareLater(Pair pair) {
    step.run();
    memory.add(PAIR_BYTES);
    open.add(pair);
  }

  /** Compares two nodes, and leaves their members for later. */
  private boolean areSame(Pair pair) {
    JsonNode now = pair.now();
    JsonNode before = pair.before();
    JsonNode target = reader.target(now);
    JsonNode oldTarget = writer.target(before);
    if (target != null && oldTarget != null) {
      if (begun
          .computeIfAbsent(target, one -> Collections.newSetFromMap(new IdentityHashMap<>()))
          .add(oldTarget)) {
        compareLater(new Pair(target, oldTarget, Kind.SCHEMA));
      }
    } else if (target != null || oldTarget != null) {
      return false;
    }
    if (now.isObject() && before.isObject()) {
      steps((now.size() + before.size()) / NAMES_PER_STEP);
      Set<String> names = new HashSet<>();
      for (JsonNode node : List.of(now, before)) {
        node.fieldNames().forEachRemaining(names::add);
      }
      if (target != null) {
        names.remove("$ref");
      }
      if (pair.kind() == Kind.SCHEMA) {
        names.removeAll(NOTES);
      }
      for (String name : names) {
        if (!now.has(name) || !before.has(name)) {
          return false;
        }
        compareLater(new Pair(now.get(name), before.get(name), pair.kind().ofMember(name)));
      }
      return true;
    }
    if (now.isArray() && before.isArray() && now.size() == before.size()) {
      for (int i = 0; i < now.size(); i++) {
        compareLater(new Pair(now.get(i), before.get(i), pair.kind()));
      }
      return true;
    }
    if (now.isNumber() && before.isNumber()) {
      BigDecimal number = now.decimalValue();
      BigDecimal old = before.decimalValue();
      steps((number.precision() + old.precision()) / DIGITS_PER_STEP);
      return number.compareTo(old) == 0;
    }
    if (now.isTextual() && before.isTextual()) {
      steps((now.textValue().length() + before.textValue().length()) / CHARACTERS_PER_STEP);
    }
    return !now.isContainerNode() && now.equals(before);
  }

  private void steps(int count) {
    for (int i = 0; i < count; i++) {
      step.run();
    }
  }
}
