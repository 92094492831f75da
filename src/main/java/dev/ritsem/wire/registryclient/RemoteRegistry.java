package dev.ritsem.wire.registryclient;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.ritsem.base.BrokerId;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.routing.PayerTag;
import dev.ritsem.wire.schema.UntrustedJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The registry of a cluster over Kafka's protocol, so it needs no address and no login of its own.
 * Thread-safe; does not block.
 */
public final class RemoteRegistry {
  /** A schema of 1 MB, all of whose characters are escaped, and its names. */
  public static final int CALL_BYTES_MAX = 2_500_000;

  private static final int ERRORS = 400;

  /** Made with the first call. */
  private static final class Json {
    private static final JsonMapper MAPPER = UntrustedJson.mapper().build();

    private Json() {}
  }

  private final BrokerClient brokers;
  private final BrokerId any;

  /**
   * @param any a broker of the cluster, which passes calls on to the leader
   */
  public RemoteRegistry(BrokerClient brokers, BrokerId any) {
    this.brokers = brokers;
    this.any = any;
  }

  /** The same for a node that calls in the turn of an account; an empty one is its own. */
  RemoteRegistry paidBy(String account) {
    return account.isEmpty() ? this : new RemoteRegistry(PayerTag.on(brokers, () -> account), any);
  }

  /**
   * Calls an operation.
   *
   * @param operation method and path, such as {@code GET /subjects/{subject}/versions}
   * @param values of the variables in the path
   * @param parameters of the query
   * @param body a null node if there is none
   * @return fails with a {@link RegistryException} that says what the registry did not like
   */
  public CompletionStage<JsonNode> call(
      String operation, Map<String, String> values, Map<String, String> parameters, JsonNode body) {
    return send(operation, values, parameters, body).thenApply(RemoteRegistry::read);
  }

  /** The same for a caller that {@linkplain #read reads} the reply on a thread of its own. */
  CompletionStage<RegistryReply> send(
      String operation, Map<String, String> values, Map<String, String> parameters, JsonNode body) {
    ObjectNode call = JsonNodeFactory.instance.objectNode().put("operation", operation);
    values.forEach(call.putObject("values")::put);
    ObjectNode query = call.putObject("parameters");
    parameters.forEach((name, value) -> query.putArray(name).add(value));
    byte[] json;
    try {
      call.put("body", body.isNull() ? "" : text(body));
      json = text(call).getBytes(StandardCharsets.UTF_8);
    } catch (IOException e) {
      return CompletableFuture.failedFuture(
          RegistryException.badRequest(
              "The request cannot be sent: %s.".formatted(e.getMessage())));
    }
    return brokers
        .send(
            any,
            ApiKeys.ENVELOPE,
            new EnvelopeRequestData()
                .setRequestData(ByteBuffer.wrap(json))
                .setRequestPrincipal(null)
                .setClientHostAddress(new byte[0]))
        .thenApply(response -> RegistryReply.from((EnvelopeResponseData) response));
  }

  /** Stops where the registry would refuse the call: escaping can make a text six times as long. */
  private static String text(JsonNode json) throws IOException {
    LimitedText text = new LimitedText(CALL_BYTES_MAX);
    Json.MAPPER.writeValue(text, json);
    return text.toString();
  }

  /**
   * The body of a reply.
   *
   * @throws RegistryException if it is a refusal
   */
  public static JsonNode read(RegistryReply reply) {
    JsonNode body = tree(reply);
    if (reply.status() >= ERRORS) {
      throw new RegistryException(
          reply.status(), body.path("error_code").asInt(), body.path("message").asText());
    }
    return body;
  }

  private static JsonNode tree(RegistryReply reply) {
    byte[] json = new byte[reply.body().remaining()];
    reply.body().duplicate().get(json);
    try {
      return json.length == 0 ? MissingNode.getInstance() : Json.MAPPER.readTree(json);
    } catch (IOException e) {
      throw new UncheckedIOException("The registry's response is not valid JSON", e);
    }
  }
}
