package dev.ritsem.wire.registryclient;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.wire.schema.ParsedSchema;
import dev.ritsem.wire.schema.SchemaType;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Looks schemas up in a registry, in the form of Confluent's API. Does not block: a user can make
 * the registry slow for its own calls, and must not occupy a shared thread with them.
 */
interface SchemaLookup {
  /** The outcome of a call. It arrives on an event loop, and is parsed on another thread. */
  @FunctionalInterface
  interface Response {
    /**
     * Parses the body.
     *
     * @throws FileNotFoundException if the registry does not have the schema
     * @throws IOException if no registry responds
     */
    JsonNode json() throws IOException;

    /** The same within a stage, which then fails with the {@link IOException}. */
    default JsonNode jsonOrFail() {
      try {
        return json();
      } catch (IOException e) {
        throw new CompletionException(e);
      }
    }
  }

  /**
   * A schema that was read.
   *
   * @param length of its text, and of those that it uses
   */
  record Parsed(ParsedSchema schema, long length) {}

  /** The schema with an id. The stage does not fail. */
  CompletionStage<Response> requestId(int id);

  /** A version of a subject. The stage does not fail. */
  CompletionStage<Response> requestVersion(String subject, int version);

  /**
   * Reads a schema with those that it uses, to decode values.
   *
   * @param threads parse the responses and the schema
   * @return fails like {@link ReferenceWalk#from} and {@link SchemaTexts#parse}
   */
  default CompletionStage<Parsed> read(int id, Executor threads, PeakMemory memory) {
    return requestId(id)
        .thenComposeAsync(
            response ->
                ReferenceWalk.from(
                    forDecoding(response.jsonOrFail()), this::requestVersion, threads, memory),
            threads)
        .thenApplyAsync(texts -> texts.parse(memory), threads);
  }

  /** Values of JSON Schema can be read without it. */
  private static JsonNode forDecoding(JsonNode schema) {
    return schema.path("schemaType").asText().equals(SchemaType.JSON.name())
        ? JsonNodeFactory.instance
            .objectNode()
            .put("schemaType", SchemaType.JSON.name())
            .put("schema", "true")
        : schema;
  }
}
