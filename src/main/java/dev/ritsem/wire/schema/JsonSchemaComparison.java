package dev.ritsem.wire.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.ritsem.base.limit.HeapGuard;
import dev.ritsem.base.limit.ListOrder;
import dev.ritsem.base.limit.PeakMemory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds values that one JSON Schema accepts and another does not. A schema of the reader is
 * compared with all schemas that the writer has for the same place: a value fits them all, so it is
 * enough if one of them demands as much as the reader.
 *
 * <p>The answer errs on the careful side: some changes are named that break nothing, such as the
 * same range in other words. The work is limited.
 */
final class JsonSchemaComparison {
  private static final int STEPS_MAX = 500_000;

  /** What is remembered of schemas that were compared, without their numbers. */
  private static final int PAIR_BYTES = 64;

  private static final int READS_PER_STEP = 32;
  private static final int DEPTH_MAX = 120;
  private static final List<String> UNIONS = List.of("anyOf", "oneOf");

  private final LinkedJsonSchema reader;
  private final LinkedJsonSchema writer;
  private final JsonSchemaValidator read;
  private final JsonSchemaValidator written;
  private final JsonSchemaKeywordComparison keywords;
  private final Problems problems = new Problems();

  private final IdentityHashMap<JsonNode, Integer> numbers = new IdentityHashMap<>();

  /** By the numbers of a reader's schema and the writer's: whether the first accepts the others. */
  private final Map<List<Integer>, Boolean> compared = new TreeMap<>(ListOrder::compare);

  /** The comparisons that hold, in the order in which they were found. */
  private final List<List<Integer>> accepted = new ArrayList<>();

  /** The comparisons in progress, with the level of the value. */
  private final Map<List<Integer>, Integer> open = new TreeMap<>(ListOrder::compare);

  /** Schemas without those that they contain by {@code allOf} and {@code $ref}. */
  private final IdentityHashMap<JsonNode, JsonNode> alone = new IdentityHashMap<>();

  /** By the alternatives of a union, the schema without them. */
  private final IdentityHashMap<JsonNode, JsonNode> withoutUnion = new IdentityHashMap<>();

  /** By a copy that lacks a keyword, the schema of the writer that it was made from. */
  private final IdentityHashMap<JsonNode, JsonNode> originals = new IdentityHashMap<>();

  /** The work so far, in parts of a step. */
  private long reads;

  private int depth;

  private final SchemaMemory memory;

  private JsonSchemaComparison(
      LinkedJsonSchema reader,
      LinkedJsonSchema writer,
      CompatibilityPolicy policy,
      PeakMemory peak) {
    this.memory = new SchemaMemory(peak, PeakMemory.Buffer.COMPARISON);
    this.reader = reader;
    this.writer = writer;
    this.read =
        new JsonSchemaValidator(
            reader, JsonSchemaComparison::checkHeap, new JsonSchemaPatterns(memory));
    this.written =
        new JsonSchemaValidator(
            writer, JsonSchemaComparison::checkHeap, new JsonSchemaPatterns(memory));
    this.keywords = new JsonSchemaKeywordComparison(this, problems, policy);
  }

  /** Takes the place of a validator's deadline, which a comparison does not have. */
  private static boolean checkHeap() {
    HeapGuard.checkpoint();
    return false;
  }

  /** One sentence for each problem. */
  static List<String> problems(
      LinkedJsonSchema reader,
      LinkedJsonSchema writer,
      CompatibilityPolicy policy,
      PeakMemory memory) {
    JsonSchemaComparison comparison = new JsonSchemaComparison(reader, writer, policy, memory);
    try {
      if (!comparison.areSame(reader.root(), writer.root())) {
        comparison.reads = 0;
        comparison.accepts(reader.root(), List.of(writer.root()), ValuePlace.ROOT);
      }
    } catch (SchemaLimitException e) {
      return List.of("the schemas are too complex to compare: " + e.getMessage());
    }
    return comparison.problems.toList();
  }

  /** Whether a schema of the reader accepts all values that fit all of the writer's. */
  boolean accepts(JsonNode now, List<JsonNode> before, ValuePlace place) {
    if (depth >= DEPTH_MAX) {
      throw new SchemaLimitException(
          String.format(Locale.ROOT, "they are nested more than %,d levels deep", DEPTH_MAX));
    }
    step();
    read(before.size());
    depth++;
    try {
      return acceptsAll(now, before, place);
    } finally {
      depth--;
    }
  }

  SchemaMemory memory() {
    return memory;
  }

  /** Counts a piece of work. */
  void step() {
    HeapGuard.checkpoint();
    read(READS_PER_STEP);
  }

  /** Counts looking at the elements of a keyword or list, which is less work than a step each. */
  void read(long elements) {
    reads += elements;
    if (reads > (long) STEPS_MAX * READS_PER_STEP) {
      throw new SchemaLimitException(
          String.format(Locale.ROOT, "the comparison exceeds %,d steps", STEPS_MAX));
    }
  }

  private boolean acceptsAll(JsonNode now, List<JsonNode> before, ValuePlace place) {
    if (now.isBoolean() && now.booleanValue()) {
      return true;
    }
    JsonNode target = reader.target(now);
    if (target != null) {
      boolean isAccepted = accepts(target, before, place);
      if (!isAccepted || reader.refStandsAlone()) {
        return isAccepted;
      }
    }
    List<JsonNode> parts = parts(before);
    if (parts.stream().anyMatch(part -> part.isBoolean())) {
      return true; // One of them is false: there are no values.
    }
    if (now.isBoolean()) {
      problems.add(place + ": no value is allowed any more");
      return false;
    }
    List<Integer> key = key(now, parts);
    Boolean known = compared.get(key);
    if (known != null) {
      if (!known) {
        problems.add(place + ": has the same incompatibility as reported elsewhere");
      }
      return known;
    }
    Integer level = open.putIfAbsent(key, place.level());
    if (level != null) {
      // A recursive schema: what holds for all members holds for their owner. But a schema that
      // consists of itself accepts nothing.
      return level < place.level();
    }
    memory.add(PAIR_BYTES + (long) Integer.BYTES * key.size());
    int begun = accepted.size();
    boolean isAccepted = compare(now, parts, place);
    open.remove(key);
    if (isAccepted) {
      accepted.add(key);
    } else {
      // What was found since may rest on the assumption that this one is accepted.
      List<List<Integer>> since = accepted.subList(begun, accepted.size());
      since.forEach(compared::remove);
      since.clear();
    }
    compared.put(key, isAccepted);
    return isAccepted;
  }

  private List<Integer> key(JsonNode now, List<JsonNode> parts) {
    Integer[] key = new Integer[parts.size() + 1];
    for (int i = 0; i < parts.size(); i++) {
      key[i + 1] = number(parts.get(i));
    }
    Arrays.sort(key, 1, key.length);
    key[0] = number(now);
    return List.of(key);
  }

  private Integer number(JsonNode node) {
    return numbers.computeIfAbsent(node, one -> numbers.size());
  }

  /** The schemas with all those that they contain by {@code allOf} and {@code $ref}. */
  private List<JsonNode> parts(List<JsonNode> schemas) {
    Set<JsonNode> found = Collections.newSetFromMap(new IdentityHashMap<>());
    List<JsonNode> parts = new ArrayList<>();
    Deque<JsonNode> open = new ArrayDeque<>(schemas);
    while (!open.isEmpty()) {
      JsonNode schema = open.remove();
      read(1);
      if (!found.add(schema) || (schema.isBoolean() && schema.booleanValue())) {
        continue;
      }
      step();
      JsonNode target = writer.target(schema);
      if (target != null) {
        open.add(target);
      }
      if (target == null || !writer.refStandsAlone()) {
        parts.add(
            schema.has("allOf")
                ? alone.computeIfAbsent(schema, one -> without(one, "allOf"))
                : schema);
        schema.path("allOf").forEach(open::add);
      }
    }
    return parts;
  }

  private boolean compare(JsonNode now, List<JsonNode> before, ValuePlace place) {
    List<JsonNode> values = keywords.values(before);
    if (values != null) {
      return acceptsValues(now, before, values, place);
    }
    if (now.path("oneOf").size() > 1
        && before.stream().anyMatch(one -> areSame(now.get("oneOf"), one.get("anyOf")))) {
      problems.add(
          place + ": anyOf changed to oneOf, which rejects values that match several alternatives");
      return false;
    }
    int found = problems.count();
    boolean isAccepted = acceptsWithoutUnions(now, before, place);
    for (int i = 0; i < before.size() && !isAccepted; i++) {
      for (String union : UNIONS) {
        if (!isAccepted && before.get(i).has(union)) {
          problems.keep(found);
          isAccepted = acceptsEach(now, before, i, union, place);
        }
      }
    }
    if (!isAccepted && UNIONS.stream().anyMatch(now::has)) {
      isAccepted = acceptsEachType(now, before, place);
    }
    if (isAccepted) {
      problems.keep(found);
    }
    return isAccepted;
  }

  private boolean acceptsValues(
      JsonNode now, List<JsonNode> before, List<JsonNode> values, ValuePlace place) {
    boolean isAccepted = true;
    for (JsonNode value : values) {
      step();
      if (before.stream().allMatch(part -> written.problem(part, value).isEmpty())
          && !read.problem(now, value).isEmpty()) {
        if (!problems.isFull()) {
          problems.add(place + ": the value " + value + " is no longer allowed");
        }
        isAccepted = false;
      }
    }
    return isAccepted;
  }

  /** Whether the reader accepts the values of each alternative of the writer. */
  private boolean acceptsEach(
      JsonNode now, List<JsonNode> before, int position, String union, ValuePlace place) {
    JsonNode schema = before.get(position);
    List<JsonNode> parts = new ArrayList<>(before);
    parts.set(
        position, withoutUnion.computeIfAbsent(schema.get(union), one -> without(schema, union)));
    boolean isAccepted = true;
    for (JsonNode alternative : schema.get(union)) {
      parts.add(alternative);
      isAccepted &= accepts(now, parts, place);
      parts.removeLast();
    }
    return isAccepted;
  }

  private JsonNode without(JsonNode schema, String keyword) {
    HeapGuard.checkpoint();
    ObjectNode copy = ((ObjectNode) schema).objectNode();
    copy.setAll((ObjectNode) schema);
    originals.put(copy, whole(schema));
    return copy.without(keyword);
  }

  /** A part of the writer's schema with the keywords that the comparison has taken out. */
  JsonNode whole(JsonNode part) {
    return originals.getOrDefault(part, part);
  }

  /** Schemas of the writer with all others that may apply to the same value. */
  List<JsonNode> ofWriter(List<JsonNode> schemas) {
    return JsonSchemaParts.inPlace(writer, schemas, alternative -> true, this::step);
  }

  /** The same for the reader, with the alternatives that accept all values of the writer. */
  List<JsonNode> ofReader(JsonNode now, List<JsonNode> before, ValuePlace place) {
    int found = problems.count();
    List<JsonNode> schemas =
        JsonSchemaParts.inPlace(
            reader, List.of(now), alternative -> accepts(alternative, before, place), this::step);
    problems.keep(found);
    return schemas;
  }

  /** For several types that have become alternatives of one type each. */
  private boolean acceptsEachType(JsonNode now, List<JsonNode> before, ValuePlace place) {
    List<JsonNode> types = keywords.types(before);
    if (types.size() < 2) {
      return false;
    }
    int found = problems.count();
    for (JsonNode type : types) {
      List<JsonNode> parts = new ArrayList<>(before);
      parts.add(type);
      if (!accepts(now, parts, place)) {
        problems.keep(found);
        return false;
      }
    }
    return true;
  }

  private boolean acceptsWithoutUnions(JsonNode now, List<JsonNode> before, ValuePlace place) {
    boolean isAccepted = keywords.accept(now, before, place);
    for (JsonNode part : now.path("allOf")) {
      isAccepted &= accepts(part, before, place);
    }
    for (String union : UNIONS) {
      if (now.has(union) && !acceptsOne(now.get(union), before, place)) {
        problems.add(
            place + ": no alternative of " + union + " accepts all previously allowed values");
        isAccepted = false;
      }
    }
    return isAccepted;
  }

  private boolean acceptsOne(JsonNode alternatives, List<JsonNode> before, ValuePlace place) {
    int found = problems.count();
    for (JsonNode alternative : alternatives) {
      if (accepts(alternative, before, place)) {
        problems.keep(found);
        return true;
      }
    }
    problems.keep(found);
    return false;
  }

  /** Whether two schemas say the same, wherever their references lead. */
  boolean areSame(@Nullable JsonNode now, @Nullable JsonNode before) {
    read(1);
    return new JsonSchemaEquality(reader, writer, this::step, memory).areSame(now, before);
  }
}
