package dev.ritsem.wire.registryclient;

import com.fasterxml.jackson.databind.JsonNode;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.wire.schema.ReferencedSchema;
import dev.ritsem.wire.schema.SchemaType;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * Reads the schemas that one schema uses, directly or not, one after the other. A response of the
 * registry can take megabytes, so only its text and references are kept, and charged, while the
 * next ones are read. Does not block.
 */
final class ReferenceWalk {
  /** A link with its place in a list. */
  private static final int LINK_BYTES = 32;

  /** What a name or subject takes besides its characters. */
  private static final int STRING_BYTES = 80;

  /** See {@link SchemaLookup#requestVersion}. */
  @FunctionalInterface
  interface Versions {
    CompletionStage<SchemaLookup.Response> request(String subject, int version);
  }

  private record Link(String name, String subject, int version) {}

  private record Level(String name, String text, Iterator<Link> links) {}

  private final SchemaType type;
  private final Versions registry;
  private final Executor threads;
  private final PeakMemory memory;
  private final Set<String> begun = new HashSet<>();
  private final List<ReferencedSchema> finished = new ArrayList<>();

  /** The schemas whose references are being read, the latest first. */
  private final Deque<Level> open = new ArrayDeque<>();

  /** One copy of each name and subject: every level may repeat those of all others. */
  private final Map<String, String> shared = new HashMap<>();

  /** Of the texts of the references. */
  private long length;

  private long keptBytes;

  private ReferenceWalk(SchemaType type, Versions registry, Executor threads, PeakMemory memory) {
    this.type = type;
    this.registry = registry;
    this.threads = threads;
    this.memory = memory;
  }

  /**
   * Reads the references of a schema.
   *
   * @param threads parse the responses
   * @param memory is charged with the texts, also those of the result, until the caller closes it
   * @return fails with the {@link IOException} of a {@link SchemaLookup.Response}, with {@link
   *     PeakMemory.NoMemoryNow}, or with an {@link IllegalArgumentException} if the schema exceeds
   *     a limit
   */
  static CompletionStage<SchemaTexts> from(
      JsonNode schema, Versions registry, Executor threads, PeakMemory memory) {
    return CompletableFuture.completedFuture(schema)
        .thenCompose(
            first -> new ReferenceWalk(typeOf(first), registry, threads, memory).enter("", first));
  }

  private static SchemaType typeOf(JsonNode schema) {
    String name = schema.path("schemaType").asText("AVRO");
    return Stream.of(SchemaType.values())
        .filter(one -> one.name().equals(name))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("unknown schema type " + name));
  }

  private CompletionStage<SchemaTexts> enter(String name, JsonNode schema) {
    String text = schema.path("schema").asText();
    length += open.isEmpty() ? 0 : text.length();
    if (length > SchemaType.TOTAL_LENGTH_MAX) {
      throw new IllegalArgumentException(
          String.format(
              Locale.ROOT, "its references exceed %,d characters", SchemaType.TOTAL_LENGTH_MAX));
    }
    keptBytes += (long) Character.BYTES * text.length();
    open.push(new Level(name, text, linksOf(schema).iterator()));
    memory.holdSchemaTextWhileWaiting(keptBytes);
    return next();
  }

  private CompletionStage<SchemaTexts> next() {
    while (true) {
      Level level = open.element();
      while (level.links().hasNext()) {
        Link link = level.links().next();
        if (begun.add(link.name())) {
          return follow(link);
        }
      }
      open.pop();
      if (open.isEmpty()) {
        return CompletableFuture.completedFuture(
            new SchemaTexts(type, level.text(), List.copyOf(finished)));
      }
      finished.add(new ReferencedSchema(level.name(), level.text()));
    }
  }

  private CompletionStage<SchemaTexts> follow(Link link) {
    if (begun.size() > SchemaType.REFERENCES_MAX) {
      throw new IllegalArgumentException(
          "it references more than %s schemas".formatted(SchemaType.REFERENCES_MAX));
    }
    return SchemaLookup.Response.parse(
        registry.request(link.subject(), link.version()),
        threads,
        memory,
        keptBytes,
        schema -> enter(link.name(), schema));
  }

  private List<Link> linksOf(JsonNode schema) {
    List<Link> links = new ArrayList<>();
    for (JsonNode reference : schema.path("references")) {
      keptBytes += LINK_BYTES;
      links.add(
          new Link(
              sharedCopy(reference.path("name")),
              sharedCopy(reference.path("subject")),
              reference.path("version").asInt()));
    }
    return links;
  }

  private String sharedCopy(JsonNode text) {
    return shared.computeIfAbsent(
        text.asText(),
        first -> {
          keptBytes += STRING_BYTES + (long) Character.BYTES * first.length();
          return first;
        });
  }
}
