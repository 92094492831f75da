package dev.ritsem.http.rest;

import dev.ritsem.http.HttpCall;
import dev.ritsem.http.HttpMethod;
import dev.ritsem.http.HttpPath;
import dev.ritsem.http.HttpReply;
import dev.ritsem.metadata.broker.BrokerRegistration;
import dev.ritsem.metadata.broker.BrokersImage;
import dev.ritsem.metadata.image.ImagePublisher;
import dev.ritsem.model.BrokerId;
import dev.ritsem.model.Clock;
import dev.ritsem.registry.RegistryCall;
import dev.ritsem.registry.RegistryEnvelope;
import dev.ritsem.registryclient.RegistryReply;
import dev.ritsem.routing.BrokerClient;
import dev.ritsem.security.access.RequestAccess;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.utils.Utils;

/**
 * The paths of consumers. A consumer lives in the node that comes first in an order made of its
 * group, its name and the nodes, so each node finds it, whichever a load balancer chooses. It stays
 * where it is if nodes come, and is then found behind them.
 */
final class ConsumerPaths {
  private static final int BODY_BYTES_MAX = 1_000_000;
  private static final long WAIT_MS = 1_000;
  private static final long WAIT_MS_MAX = 30_000;

  /** A request that waits at another node would hold up others between the two. */
  private static final long PAUSE_MS = 100;

  private static final int OK = 200;
  private static final int NOT_FOUND = 404;

  /** A list without records: {@code []}. */
  private static final int EMPTY_BYTES = 2;

  private final Parts parts;
  private final HttpConsumers own;
  private final UserQuotas quotas;

  /**
   * What the paths use.
   *
   * @param ids makes names
   */
  record Parts(
      BrokerId self,
      ImagePublisher images,
      BrokerClient brokers,
      Supplier<String> ids,
      Clock clock,
      Executor threads) {}

  ConsumerPaths(Parts parts, HttpConsumers own, UserQuotas quotas) {
    this.parts = parts;
    this.own = own;
    this.quotas = quotas;
  }

  List<HttpPath> below(String prefix) {
    return Stream.of(ConsumerOperation.values()).map(operation -> path(operation, prefix)).toList();
  }

  private HttpPath path(ConsumerOperation operation, String prefix) {
    String template = prefix + operation.path();
    HttpPath.Plan plan =
        operation.method() == HttpMethod.GET
            ? HttpPath.get(template, operation.about())
            : HttpPath.change(
                operation.method(),
                template,
                operation.about(),
                operation.takesBody() ? BODY_BYTES_MAX : 0);
    return switch (operation) {
      case CREATE -> plan.answerLater(call -> create(call, prefix));
      case READ ->
          HttpPath.unsafeGet(template, operation.about())
              .option("timeout", "How many ms to wait for the first records; 1000 by default.")
              .option(
                  HttpConsumers.MAX_BYTES,
                  "The size of the response, unless its first record is larger.")
              .answerLater(this::read);
      case COMMITTED -> plan.withBody(BODY_BYTES_MAX).answerLater(call -> run(operation, call));
      default -> plan.answerLater(call -> run(operation, call));
    };
  }

  private static RegistryCall callOf(
      ConsumerOperation operation, HttpCall call, Map<String, String> values) {
    return new RegistryCall(
        operation.text(),
        values,
        Map.of(
            HttpConsumers.ACCEPTED,
            List.of(call.header("Accept").orElse("")),
            HttpConsumers.MAX_BYTES,
            List.of(
                Long.toString(
                    call.number(HttpConsumers.MAX_BYTES, Long.MAX_VALUE, Long.MAX_VALUE)))),
        call.text());
  }

  /** The nodes in which a consumer may be, the most probable one first. */
  private List<BrokerId> nodes(Map<String, String> values) {
    return BrokersImage.of(parts.images().current()).active().stream()
        .map(BrokerRegistration::id)
        .sorted(
            Comparator.comparingInt(
                node ->
                    Utils.murmur2(
                        "%s %s %s"
                            .formatted(values.get("group"), values.get("instance"), node)
                            .getBytes(StandardCharsets.UTF_8))))
        .toList();
  }

  private CompletionStage<RegistryReply> send(
      BrokerId node, RegistryCall call, RequestAccess user) {
    return node.equals(parts.self())
        ? own.answer(call, user)
        : parts
            .brokers()
            .send(node, ApiKeys.ENVELOPE, RegistryEnvelope.of(call, user))
            .thenApply(response -> RegistryReply.from((EnvelopeResponseData) response));
  }

  /** Asks one node after the other until one has the consumer. */
  private CompletionStage<RegistryReply> find(
      List<BrokerId> nodes, RegistryCall call, RequestAccess user) {
    return send(nodes.get(0), call, user)
        .thenCompose(
            reply ->
                lacksConsumer(reply) && nodes.size() > 1
                    ? find(nodes.subList(1, nodes.size()), call, user)
                    : CompletableFuture.completedFuture(reply));
  }

  /** The node that has the consumer can also miss a topic or a partition. */
  private static boolean lacksConsumer(RegistryReply reply) {
    return reply.status() == NOT_FOUND
        && StandardCharsets.UTF_8
            .decode(reply.body().duplicate())
            .toString()
            .contains("\"error_code\":" + HttpConsumers.UNKNOWN_CONSUMER);
  }

  private CompletionStage<HttpReply> run(ConsumerOperation operation, HttpCall call) {
    return find(nodes(call.parts()), callOf(operation, call, call.parts()), call.access())
        .thenApply(reply -> document(reply, EmbeddedFormat.PLAIN_TYPE));
  }

  private static HttpReply document(RegistryReply reply, String type) {
    return new HttpReply.Document(reply.status(), type, reply.body().duplicate(), Map.of());
  }

  private CompletionStage<HttpReply> create(HttpCall call, String prefix) {
    Map<String, String> values = new HashMap<>(call.parts());
    String name = ConsumerBody.parse(call.text()).name().orElseGet(parts.ids());
    values.put("instance", name);
    return send(nodes(values).get(0), callOf(ConsumerOperation.CREATE, call, values), call.access())
        .thenApply(
            reply ->
                reply.status() == OK
                    ? HttpReply.json(
                        Map.of(
                            "instance_id",
                            name,
                            "base_uri",
                            PublicUrl.of(call, prefix)
                                .with("consumers", call.part("group"), "instances", name)
                                .text()))
                    : document(reply, EmbeddedFormat.PLAIN_TYPE));
  }

  private CompletionStage<HttpReply> read(HttpCall call) {
    long waitMs = call.number("timeout", WAIT_MS, WAIT_MS_MAX);
    return quotas
        .mayRead(call.access())
        .thenCompose(
            may ->
                readUntil(
                    callOf(ConsumerOperation.READ, call, call.parts()),
                    call,
                    parts.clock().nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMs)))
        .thenApply(
            reply -> {
              int unused = quotas.read(call.access(), reply.body().remaining());
              return document(
                  reply,
                  call.header("Accept")
                      .filter(type -> type.startsWith(EmbeddedFormat.TYPE_PREFIX))
                      .orElse(EmbeddedFormat.PLAIN_TYPE));
            });
  }

  private CompletionStage<RegistryReply> readUntil(
      RegistryCall read, HttpCall call, long untilNanos) {
    return find(nodes(call.parts()), read, call.access())
        .thenCompose(
            reply -> {
              boolean isEmpty = reply.status() == OK && reply.body().remaining() == EMPTY_BYTES;
              return isEmpty && parts.clock().nanoTime() - untilNanos < 0
                  ? CompletableFuture.supplyAsync(
                          () -> read,
                          CompletableFuture.delayedExecutor(
                              PAUSE_MS, TimeUnit.MILLISECONDS, parts.threads()))
                      .thenCompose(next -> readUntil(next, call, untilNanos))
                  : CompletableFuture.completedFuture(reply);
            });
  }
}
