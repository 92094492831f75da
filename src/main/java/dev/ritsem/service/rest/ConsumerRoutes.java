package dev.ritsem.service.rest;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.http.HttpMethod;
import dev.ritsem.broker.http.HttpReply;
import dev.ritsem.broker.http.HttpRoute;
import dev.ritsem.broker.http.UserMemory;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.service.ServiceContext;
import dev.ritsem.service.rest.consume.ConsumerBody;
import dev.ritsem.service.rest.consume.ConsumerCall;
import dev.ritsem.service.rest.consume.ConsumerCall.Reply;
import dev.ritsem.service.rest.consume.ConsumerOperation;
import dev.ritsem.service.rest.consume.HttpConsumers;
import dev.ritsem.service.rest.consume.LocalConsumers;
import dev.ritsem.service.rest.format.EmbeddedFormat;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;

/**
 * The paths of consumers. A consumer lives in the node that comes first in an order made of its
 * group, its name and the nodes, so each node finds it, whichever a load balancer chooses. It stays
 * where it is if nodes come, and is then found behind them.
 */
final class ConsumerRoutes {
  private static final int BODY_BYTES_MAX = 1_000_000;
  private static final long WAIT_MS = 1_000;
  private static final long WAIT_MS_MAX = 30_000;

  /** A read that waited for records would hold up the others of its consumer. */
  private static final long PAUSE_MS = 100;

  private static final String MAX_BYTES = "max_bytes";
  private static final int OK = 200;
  private static final int NOT_FOUND = 404;

  private final ServiceContext node;
  private final LocalConsumers own;
  private final UserQuotas quotas;

  ConsumerRoutes(ServiceContext node, LocalConsumers own, UserQuotas quotas) {
    this.node = node;
    this.own = own;
    this.quotas = quotas;
  }

  List<HttpRoute> below(String prefix) {
    return Stream.of(ConsumerOperation.values()).map(operation -> path(operation, prefix)).toList();
  }

  private HttpRoute path(ConsumerOperation operation, String prefix) {
    String template = prefix + operation.path();
    HttpRoute.Plan plan =
        operation.method() == HttpMethod.GET
            ? HttpRoute.get(template, operation.about())
            : HttpRoute.change(
                operation.method(),
                template,
                operation.about(),
                operation.takesBody() ? BODY_BYTES_MAX : 0);
    return switch (operation) {
      case CREATE -> plan.answerLater(call -> create(call, prefix));
      case READ ->
          HttpRoute.unsafeGet(template, operation.about())
              .option("timeout", "How long to wait for records, in milliseconds. Defaults to 1000.")
              .option(MAX_BYTES, "The maximum response size. The first record may exceed it.")
              .answerLater(this::read);
      case COMMITTED -> plan.withBody(BODY_BYTES_MAX).answerLater(call -> run(operation, call));
      default -> plan.answerLater(call -> run(operation, call));
    };
  }

  private static ConsumerCall callOf(ConsumerOperation operation, HttpCall call, String instance) {
    return new ConsumerCall(
        operation,
        call.part("group"),
        instance,
        call.header("Accept").orElse(""),
        call.number(MAX_BYTES, Long.MAX_VALUE, Long.MAX_VALUE),
        call.text());
  }

  /** The nodes in which a consumer may be, the most probable one first. */
  private List<BrokerId> nodes(ConsumerCall call) {
    return node.metadata().brokers().stream()
        .sorted(
            Comparator.comparingInt(broker ->
                Utils.murmur2(
                    "%s %s %s"
                        .formatted(call.group(), call.instance(), broker)
                        .getBytes(StandardCharsets.UTF_8))))
        .toList();
  }

  private CompletionStage<Reply> send(BrokerId to, ConsumerCall call, HttpCall client) {
    RequestAccess user = client.access();
    Predicate<Reply> isDelivered = reply -> reply.status() == OK && !client.isAbandoned();
    if (to.equals(node.nodeId())) {
      CompletableFuture<Boolean> delivered = new CompletableFuture<>();
      return own.answer(call, user, delivered)
          .whenComplete(
              (reply, failure) -> delivered.complete(reply != null && isDelivered.test(reply)));
    }
    Supplier<CompletionStage<Reply>> forward =
        () -> new ConsumerForwarder(node, to, user).send(call, isDelivered);
    // A body waits for the other node even after its client has left.
    return call.body().isEmpty()
        ? forward.get()
        : new UserMemory(node.memory()).during(user.account(), call.bytesWhileForwarded(), forward);
  }

  /** Asks one node after the other until one has the consumer. */
  private CompletionStage<Reply> find(List<BrokerId> nodes, ConsumerCall call, HttpCall client) {
    return send(nodes.get(0), call, client)
        .thenCompose(reply ->
            lacksConsumer(reply) && nodes.size() > 1
                ? find(nodes.subList(1, nodes.size()), call, client)
                : CompletableFuture.completedFuture(reply));
  }

  /** The node that has the consumer can also miss a topic or a partition. */
  private static boolean lacksConsumer(Reply reply) {
    return reply.status() == NOT_FOUND
        && new String(reply.body(), StandardCharsets.UTF_8)
            .contains("\"error_code\":" + HttpConsumers.UNKNOWN_CONSUMER);
  }

  private CompletionStage<HttpReply> run(ConsumerOperation operation, HttpCall call) {
    ConsumerCall request = callOf(operation, call, call.part("instance"));
    return find(nodes(request), request, call)
        .thenApply(reply -> document(reply, EmbeddedFormat.PLAIN_TYPE));
  }

  private static HttpReply document(Reply reply, String type) {
    return new HttpReply.Document(reply.status(), type, ByteBuffer.wrap(reply.body()), Map.of());
  }

  private CompletionStage<HttpReply> create(HttpCall call, String prefix) {
    String name =
        ConsumerBody.parse(call.text()).name().orElseGet(() -> node.nextUuid().toString());
    ConsumerCall request = callOf(ConsumerOperation.CREATE, call, name);
    return send(nodes(request).get(0), request, call)
        .thenApply(reply ->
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
        .thenCompose(may ->
            readUntil(
                callOf(ConsumerOperation.READ, call, call.part("instance")),
                call,
                node.clock().nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMs)))
        .thenApply(reply -> {
          var _ = quotas.read(call.access(), reply.body().length);
          return document(
              reply,
              call.header("Accept")
                  .filter(type -> type.startsWith(EmbeddedFormat.TYPE_PREFIX))
                  .orElse(EmbeddedFormat.PLAIN_TYPE));
        });
  }

  private CompletionStage<Reply> readUntil(ConsumerCall read, HttpCall call, long untilNanos) {
    return new Polling<>(
            node.timers(),
            () ->
                call.isAbandoned()
                    ? CompletableFuture.<Reply>failedFuture(
                        HttpException.badRequest("the client has disconnected"))
                    : find(nodes(read), read, call),
            reply -> !reply.isEmptyList() || node.clock().nanoTime() - untilNanos >= 0,
            () -> PAUSE_MS)
        .run();
  }
}
