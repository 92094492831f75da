package dev.ritsem.broker.http;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.ritsem.base.limit.ResponseBytes;
import dev.ritsem.wire.schema.UntrustedJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/** What a path responds: a document, a long text or a stream of events. */
public sealed interface HttpReply {
  /** The type of most responses. */
  String JSON = "application/json";

  /**
   * Writes records and collections as JSON; members without a value are left out. Made with the
   * first JSON, because probes and Prometheus need none.
   */
  final class Json {
    /** Each takes up to 100 bytes in a tree. */
    private static final int TOKENS_MAX = 100_000;

    private static final JsonMapper MAPPER =
        JsonMapper.builder(
                UntrustedJson.factory()
                    .streamReadConstraints(
                        StreamReadConstraints.builder().maxTokenCount(TOKENS_MAX).build())
                    .build())
            .defaultPropertyInclusion(
                JsonInclude.Value.construct(Include.NON_NULL, Include.NON_NULL))
            .build();

    private Json() {}
  }

  /**
   * A document.
   *
   * @param headers besides those that every response has
   */
  record Document(int status, String type, ByteBuffer body, Map<String, String> headers)
      implements HttpReply {
    /** The same with more headers. */
    public Document with(Map<String, String> more) {
      Map<String, String> all = new HashMap<>(headers);
      all.putAll(more);
      return new Document(status, type, body, all);
    }
  }

  /**
   * A long text, of which only one part at a time is in memory.
   *
   * @param parts each is requested when the client has received the one before
   * @param heldBytes the size of what the parts are made of, which is kept until all are sent
   */
  record LongText(String type, Iterator<String> parts, long heldBytes) implements HttpReply {}

  /**
   * Server-sent events.
   *
   * @param begin sends the first ones; must not block
   */
  record Events(Consumer<EventStream> begin) implements HttpReply {}

  /**
   * A response that goes on while the body of the request arrives. The next part is received when
   * the client has got what belongs to the last one.
   *
   * @param answer must not block
   */
  record Dialogue(String type, Function<BodyPart, CompletionStage<PartReply>> answer)
      implements HttpReply {}

  /**
   * A part of a body.
   *
   * @param isLast whether the body ends with it
   */
  record BodyPart(ByteBuffer bytes, boolean isLast) {}

  /**
   * What follows on a part.
   *
   * @param response the next part of the response; may be empty
   * @param heldBytes what is kept of the body until more of it comes
   * @param isOver whether the rest of the body is not wanted
   */
  record PartReply(ByteBuffer response, int heldBytes, boolean isOver) {}

  /** A document made of text. */
  static Document text(String type, String text) {
    return new Document(
        200, type, ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)), Map.of());
  }

  /** A value as JSON. */
  static Document json(Object value) {
    return json(200, value);
  }

  /** The same with another status. */
  static Document json(int status, Object value) {
    return new Document(status, JSON, ByteBuffer.wrap(jsonBytes(value)), Map.of());
  }

  /**
   * The result of a health check as JSON. Pages of other nodes cannot read it, but find out that
   * there is one.
   */
  static HttpReply probe(int status, Object value) {
    return json(status, value).with(Map.of("Cross-Origin-Resource-Policy", "cross-origin"));
  }

  /**
   * A value in UTF-8 and on one line.
   *
   * @throws HttpException if it would take too much of the heap
   */
  static byte[] jsonBytes(Object value) {
    try {
      ResponseBytes bytes = new ResponseBytes(HttpException::responseTooLarge);
      Json.MAPPER.writeValue(bytes, value);
      return bytes.toByteArray();
    } catch (IOException e) {
      if (e.getCause() instanceof HttpException tooLarge) {
        throw tooLarge;
      }
      throw new UncheckedIOException("Cannot write JSON", e);
    }
  }

  /**
   * Reads JSON in UTF-8.
   *
   * @throws HttpException if it is none; says where
   */
  static JsonNode parse(byte[] json) {
    try {
      JsonNode value = Json.MAPPER.readTree(json);
      if (value.isMissingNode()) {
        throw HttpException.badRequest("the body must be JSON, but is empty");
      }
      return value;
    } catch (JsonProcessingException e) {
      // Limits, of levels for example, have no place.
      JsonLocation at = e.getLocation();
      throw HttpException.badRequest(
          "the body is not JSON: %s%s"
              .formatted(
                  e.getOriginalMessage(),
                  at == null
                      ? ""
                      : ", line %s, column %s".formatted(at.getLineNr(), at.getColumnNr())));
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot read JSON", e);
    }
  }
}
