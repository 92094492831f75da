package dev.ritsem.wire.registryclient;

import com.fasterxml.jackson.databind.JsonNode;
import dev.ritsem.wire.schema.ReferencedSchema;
import dev.ritsem.wire.schema.SchemaType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Reads the schemas that one schema uses, directly or not. A response of the registry can take
 * megabytes, so only its text and references are kept while the next ones are read. Blocks.
 */
final class ReferenceWalk {
  private record Link(String name, String subject, int version) {}

  private record Level(String text, List<Link> links) {}

  private final SchemaLookup registry;
  private final Set<String> begun = new HashSet<>();
  private final List<ReferencedSchema> finished = new ArrayList<>();

  /** One copy of each name and subject: every level may repeat those of all others. */
  private final Map<String, String> shared = new HashMap<>();

  private long length;

  private ReferenceWalk(SchemaLookup registry) {
    this.registry = registry;
  }

  /** Each schema comes after those that it uses. Fails like {@link SchemaLookup#parse}. */
  static List<ReferencedSchema> usedBy(JsonNode schema, SchemaLookup registry)
      throws IOException, InterruptedException {
    ReferenceWalk walk = new ReferenceWalk(registry);
    walk.follow(walk.linksOf(schema));
    return List.copyOf(walk.finished);
  }

  private void follow(List<Link> links) throws IOException, InterruptedException {
    for (Link link : links) {
      if (begun.add(link.name())) {
        if (begun.size() > SchemaType.REFERENCES_MAX) {
          throw new IOException(
              "the schema references more than %s schemas".formatted(SchemaType.REFERENCES_MAX));
        }
        Level used = read(link);
        follow(used.links());
        finished.add(new ReferencedSchema(link.name(), used.text()));
      }
    }
  }

  private Level read(Link link) throws IOException, InterruptedException {
    JsonNode schema = registry.version(link.subject(), link.version());
    String text = schema.path("schema").asText();
    length += text.length();
    if (length > SchemaType.TOTAL_LENGTH_MAX) {
      throw new IllegalArgumentException(
          String.format(
              Locale.ROOT, "its references exceed %,d characters", SchemaType.TOTAL_LENGTH_MAX));
    }
    return new Level(text, linksOf(schema));
  }

  private List<Link> linksOf(JsonNode schema) {
    List<Link> links = new ArrayList<>();
    for (JsonNode reference : schema.path("references")) {
      links.add(
          new Link(
              sharedCopy(reference.path("name")),
              sharedCopy(reference.path("subject")),
              reference.path("version").asInt()));
    }
    return links;
  }

  private String sharedCopy(JsonNode text) {
    return shared.computeIfAbsent(text.asText(), first -> first);
  }
}
