package dev.ritsem.tool.plan;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A schema in a file, in the form of jikkou's SchemaRegistrySubject, because Strimzi has none. */
final class SubjectDocument {
  static final String KIND = "SchemaRegistrySubject";
  static final String API = "schemaregistry.jikkou.io/";

  private static final Set<String> TYPES = new TreeSet<>(Set.of("AVRO", "JSON", "PROTOBUF"));
  private static final Set<String> LEVELS =
      new TreeSet<>(
          Set.of(
              "BACKWARD",
              "BACKWARD_TRANSITIVE",
              "FORWARD",
              "FORWARD_TRANSITIVE",
              "FULL",
              "FULL_TRANSITIVE",
              "NONE"));

  private static final String VERSION = "version";
  private static final String EARLIER = "earlierVersions";

  /** Fields that are JSON in a text, like the schema. */
  private static final List<String> CONTRACT = List.of("metadata", "ruleSet");

  private static final JsonMapper JSON = JsonMapper.builder().build();

  private SubjectDocument() {}

  /** Reads a document, and the file that it names for the schema. */
  static WantedSchema read(YamlObject document, InputRoot root) {
    YamlObject metadata = document.object("metadata");
    YamlObject spec = document.object("spec");
    if (metadata == null || spec == null) {
      throw document.problem(metadata == null ? "metadata" : "spec", "is missing");
    }
    document.rejectOthers("apiVersion", "kind", "status");
    String subject = metadata.required("name");
    List<WantedVersion> versions = new ArrayList<>();
    for (YamlObject earlier : spec.objects(EARLIER)) {
      earlier.required(VERSION);
      versions.add(version(subject, document, earlier, root));
      earlier.rejectOthers();
    }
    versions.add(version(subject, document, spec, root));
    if (versions.stream().map(WantedVersion::number).distinct().count() < versions.size()) {
      throw spec.problem(EARLIER, "contains a duplicate version");
    }
    String level = spec.word("compatibilityLevel", LEVELS);
    spec.rejectOthers("schemaRegistry");
    return new WantedSchema(subject, versions, level, document.place());
  }

  private static WantedVersion version(
      String subject, YamlObject document, YamlObject spec, InputRoot root) {
    ObjectNode body = JsonNodeFactory.instance.objectNode();
    spec.required("schemaType");
    body.put("schemaType", spec.word("schemaType", TYPES));
    body.put("schema", text(document, spec, root));
    for (YamlObject reference : spec.objects("references")) {
      body.withArray("references")
          .addObject()
          .put("name", reference.required("name"))
          .put("subject", reference.required("subject"))
          .put("version", reference.integer("version", 1, Integer.MAX_VALUE));
      reference.rejectOthers();
    }
    for (String field : CONTRACT) {
      String json = spec.text(field);
      try {
        if (json != null) {
          body.set(field, JSON.readTree(json));
        }
      } catch (JsonProcessingException e) {
        throw spec.problem(field, "is not JSON: " + e.getOriginalMessage());
      }
    }
    return new WantedVersion(subject, spec.integer(VERSION, 1, Integer.MAX_VALUE), body);
  }

  private static String text(YamlObject document, YamlObject spec, InputRoot root) {
    if (!spec.isObject("schema")) {
      return spec.required("schema");
    }
    YamlObject schema = spec.object("schema");
    if (schema == null) {
      throw spec.problem("schema", "is missing");
    }
    String file = schema.required("$ref");
    schema.rejectOthers();
    try {
      return root.read(Path.of(document.place().file()).resolveSibling(file));
    } catch (IOException | InvalidPathException e) {
      throw schema.problem("$ref", "cannot be read: " + e.getMessage());
    }
  }

  /**
   * The {@code spec} of a subject.
   *
   * @param versions as the registry returns them, the latest last
   */
  static Map<String, Object> write(List<JsonNode> versions, @Nullable String compatibility) {
    Map<String, Object> spec = new LinkedHashMap<>();
    if (compatibility != null) {
      spec.put("compatibilityLevel", compatibility);
    }
    int latest = versions.size() - 1;
    spec.putAll(write(versions.get(latest)));
    if (latest > 0) {
      spec.put(EARLIER, versions.subList(0, latest).stream().map(SubjectDocument::write).toList());
    }
    return spec;
  }

  private static Map<String, Object> write(JsonNode schema) {
    Map<String, Object> spec = new LinkedHashMap<>();
    spec.put(VERSION, schema.path(VERSION).asInt());
    spec.put("schemaType", schema.path("schemaType").asText("AVRO"));
    spec.put("schema", schema.path("schema").asText());
    List<Object> references = new ArrayList<>();
    for (JsonNode reference : schema.path("references")) {
      Map<String, Object> one = new LinkedHashMap<>();
      one.put("name", reference.path("name").asText());
      one.put("subject", reference.path("subject").asText());
      one.put("version", reference.path("version").asInt());
      references.add(one);
    }
    if (!references.isEmpty()) {
      spec.put("references", references);
    }
    CONTRACT.stream()
        .filter(schema::has)
        .forEach(field -> spec.put(field, schema.get(field).toString()));
    return spec;
  }
}
