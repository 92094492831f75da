package dev.ritsem.wire.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import dev.ritsem.base.limit.HeapGuard;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Checks the keywords of a JSON Schema and finds what each {@code $ref} means. Nothing is read from
 * other hosts: all that a schema uses is inside it or among its references.
 */
final class JsonSchemaLinker {
  private static final Pattern META_SCHEMA = Pattern.compile("https?://json-schema\\.org/.*");

  /** A part of a schema with the URI that its references start from. */
  private record Place(JsonNode schema, String base) {}

  /** Schemas with a URI or an anchor of their own. */
  private final Map<String, JsonNode> named = new HashMap<>();

  private final IdentityHashMap<JsonNode, Boolean> found = new IdentityHashMap<>();
  private final List<JsonNode> schemas = new ArrayList<>();
  private final Deque<Place> open = new ArrayDeque<>();
  private final List<Place> references = new ArrayList<>();
  private final IdentityHashMap<JsonNode, JsonNode> targets = new IdentityHashMap<>();

  private final SchemaNames names;

  private JsonSchemaLinker(SchemaMemory memory) {
    this.names = new SchemaNames(memory);
  }

  /**
   * Links a schema.
   *
   * @param others the schemas that it uses, by their names
   * @return with the trees of the arguments, which it changes: see {@link UnevaluatedKeywords}
   * @throws InvalidSchemaException if a keyword has a wrong value, or a reference no target
   */
  static LinkedJsonSchema link(JsonNode schema, Map<String, JsonNode> others, SchemaMemory memory)
      throws InvalidSchemaException {
    JsonSchemaLinker linker = new JsonSchemaLinker(memory);
    linker.named.put("", schema);
    for (Map.Entry<String, JsonNode> other : others.entrySet()) {
      linker.named.putIfAbsent(withoutFragment(other.getKey()), other.getValue());
    }
    linker.add(schema, "");
    for (Map.Entry<String, JsonNode> other : others.entrySet()) {
      linker.add(other.getValue(), withoutFragment(other.getKey()));
    }
    linker.run();
    String draft = schema.path("$schema").asText();
    boolean isOldDraft = !draft.contains("2019-09") && !draft.contains("2020-12");
    LinkedJsonSchema linked = new LinkedJsonSchema(schema, linker.targets, isOldDraft);
    if (!isOldDraft) {
      UnevaluatedKeywords.rewrite(linked, linker.schemas, memory);
    }
    return linked;
  }

  private void add(JsonNode schema, String base) {
    if (found.put(schema, true) == null) {
      schemas.add(schema);
      open.add(new Place(schema, base));
    }
  }

  private void run() throws InvalidSchemaException {
    read();
    for (int i = 0; i < references.size(); i++) {
      HeapGuard.checkpoint();
      Place reference = references.get(i);
      String text = reference(reference.schema());
      JsonNode target = target(reference.base(), text);
      if (target == null) {
        throw new InvalidSchemaException(
            "The schema is not valid JSON Schema: $ref "
                + text
                + " cannot be resolved. An external schema requires a schema reference with that name");
      }
      targets.put(reference.schema(), target);
      // Schemas may also stand where no keyword expects them.
      add(target, reference.base());
      read();
    }
    checkEnds();
  }

  private void read() throws InvalidSchemaException {
    while (!open.isEmpty()) {
      HeapGuard.checkpoint();
      Place place = open.remove();
      String base = name(place);
      for (Map.Entry<String, JsonNode> keyword : place.schema().properties()) {
        JsonKeyword kind = JsonKeyword.of(keyword.getKey());
        if (kind != null) {
          if (!kind.isValid(keyword.getValue())) {
            throw new InvalidSchemaException(
                "The schema is not valid JSON Schema: %s must be %s"
                    .formatted(keyword.getKey(), kind.description()));
          }
          kind.schemas(keyword.getValue()).forEach(schema -> add(schema, base));
        }
      }
      if (!reference(place.schema()).isEmpty()) {
        references.add(new Place(place.schema(), base));
      }
    }
  }

  /** The text of its {@code $ref}; empty if it has none. */
  private static String reference(JsonNode schema) {
    for (String keyword : List.of("$ref", "$dynamicRef", "$recursiveRef")) {
      if (schema.path(keyword).isTextual()) {
        return schema.path(keyword).textValue();
      }
    }
    return "";
  }

  /** Notes the names that a schema gives itself, and returns the base of those inside it. */
  private String name(Place place) throws InvalidSchemaException {
    JsonNode schema = place.schema();
    String base = place.base();
    String id = schema.path("$id").asText(schema.path("id").asText(""));
    if (id.startsWith("#")) {
      names.count(base.length());
      named.putIfAbsent(base + id, schema);
    } else if (!id.isEmpty()) {
      base = names.checked(withoutFragment(resolve(base, id)));
      named.putIfAbsent(base, schema);
    }
    for (String keyword : List.of("$anchor", "$dynamicAnchor")) {
      if (schema.path(keyword).isTextual()) {
        names.count(base.length());
        named.putIfAbsent(base + '#' + schema.path(keyword).textValue(), schema);
      }
    }
    return base;
  }

  private static String withoutFragment(String uri) {
    int fragment = uri.indexOf('#');
    return fragment < 0 ? uri : uri.substring(0, fragment);
  }

  /** A URI that is too long for a name stays as it is, because resolving takes quadratic time. */
  private static String resolve(String base, String uri) {
    if (base.isEmpty() || withoutFragment(uri).length() > SchemaNames.CHARACTERS_MAX) {
      return uri;
    }
    try {
      return URI.create(base).resolve(uri).toString();
    } catch (IllegalArgumentException notUri) {
      return uri;
    }
  }

  private @Nullable JsonNode target(String base, String reference) {
    String uri = withoutFragment(reference);
    String fragment = reference.substring(Math.min(reference.length(), uri.length() + 1));
    String home = uri.isEmpty() ? base : resolve(base, uri);
    if (!named.containsKey(home)) {
      home = uri;
    }
    JsonNode document = named.get(home);
    if (document == null) {
      return META_SCHEMA.matcher(uri).matches() ? BooleanNode.TRUE : null;
    }
    if (fragment.isEmpty()) {
      return document;
    }
    return fragment.startsWith("/") ? inside(document, fragment) : named.get(home + '#' + fragment);
  }

  private static @Nullable JsonNode inside(JsonNode document, String pointer) {
    try {
      String path = URLDecoder.decode(pointer.replace("+", "%2B"), StandardCharsets.UTF_8);
      // Jackson would first make an object for each step.
      if (path.chars().filter(character -> character == '/').count() > JsonText.NESTED_MAX) {
        return null;
      }
      JsonNode schema = document.at(path);
      return schema.isObject() || schema.isBoolean() ? schema : null;
    } catch (IllegalArgumentException notPointer) {
      return null;
    }
  }

  /** A reference that leads only to references would never end. */
  private void checkEnds() throws InvalidSchemaException {
    IdentityHashMap<JsonNode, Integer> followed = new IdentityHashMap<>();
    for (int i = 0; i < references.size(); i++) {
      JsonNode schema = references.get(i).schema();
      while (targets.containsKey(schema)) {
        Integer before = followed.putIfAbsent(schema, i);
        if (before != null) {
          if (before != i) {
            break; // From here on, an earlier one has found an end.
          }
          throw new InvalidSchemaException(
              "The schema is not valid JSON Schema: $ref " + reference(schema) + " is circular");
        }
        schema = targets.get(schema);
      }
    }
  }
}
