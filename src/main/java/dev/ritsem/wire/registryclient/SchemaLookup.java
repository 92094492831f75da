package dev.ritsem.wire.registryclient;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.ritsem.base.limit.AttemptExecutor;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.wire.schema.ParsedSchema;
import dev.ritsem.wire.schema.SchemaType;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Looks schemas up in a registry, in the form of Confluent's API. Does not block: a user can make
 * the registry slow for its own calls, and must not occupy a shared thread with them.
 */
interface SchemaLookup {
  /**
   * The outcome of a call. It arrives on an event loop, and is parsed on another thread. Only
   * {@link #parse} reads it, so it never waits for that thread uncharged.
   */
  final class Response {
    /** The body as it has arrived. */
    @FunctionalInterface
    interface Body {
      /**
       * Parses it.
       *
       * @throws FileNotFoundException if the registry does not have the schema
       * @throws IOException if no registry responds
       */
      JsonNode json() throws IOException;
    }

    private final long bytes;
    private final Body body;

    /**
     * @param bytes that the body keeps until it is parsed
     */
    Response(long bytes, Body body) {
      this.bytes = bytes;
      this.body = body;
    }

    /**
     * Charges a response when it arrives, and parses it on other threads.
     *
     * @param keptBytes of the texts that the caller holds meanwhile
     * @return fails with the {@link IOException} of the body, or with {@link
     *     PeakMemory.NoMemoryNow}
     */
    static <T> CompletionStage<T> parse(
        CompletionStage<Response> awaited,
        Executor threads,
        PeakMemory memory,
        long keptBytes,
        Function<JsonNode, CompletionStage<T>> next) {
      return awaited
          .thenApply(response -> {
            memory.holdSchemaTextWhileWaiting(keptBytes + response.bytes);
            return response;
          })
          .thenComposeAsync(response -> next.apply(response.json()), threads);
    }

    private JsonNode json() {
      try {
        return body.json();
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
  default CompletionStage<Parsed> read(int id, AttemptExecutor threads, PeakMemory memory) {
    return Response.parse(
            requestId(id),
            threads,
            memory,
            0,
            schema ->
                ReferenceWalk.from(forDecoding(schema), this::requestVersion, threads, memory))
        .thenCompose(texts -> threads.attempt(() -> texts.parse(memory)));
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
