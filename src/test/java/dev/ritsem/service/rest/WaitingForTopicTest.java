package dev.ritsem.service.rest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpReply;
import dev.ritsem.broker.http.HttpReply.BodyPart;
import dev.ritsem.broker.http.HttpReply.Dialogue;
import dev.ritsem.broker.http.HttpReply.PartReply;
import dev.ritsem.broker.http.LimitedCalls;
import dev.ritsem.broker.http.UserMemory;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.service.ServiceContext;
import dev.ritsem.service.rest.format.CloudEvents;
import dev.ritsem.service.rest.format.EmbeddedFormat;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.routing.LocalMetadata;
import dev.ritsem.wire.routing.TopicLeaders;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** What records hold while their topic is being created. */
class WaitingForTopicTest {
  private static final String HEADERS = "{\"headers\":[{}%s]}".formatted(",{}".repeat(9_999));
  private static final String EVENT = "{\"id\":1,\"source\":1,\"specversion\":1,\"type\":1}";

  private final MemoryBudget memory = new MemoryBudget(10_000_000);
  private final CompletableFuture<ApiMessage> creation = new CompletableFuture<>();

  /** The accounts for which the topic was requested. */
  private final List<String> creators = new ArrayList<>();

  private boolean exists;

  private final LocalMetadata metadata =
      proxy(
          LocalMetadata.class,
          (self, method, arguments) ->
              exists ? new TopicLeaders("rides", Uuid.ONE_UUID, 1, partition -> null) : null);
  private final ServiceContext node =
      proxy(
          ServiceContext.class,
          (self, method, arguments) ->
              switch (method.getName()) {
                case "clusterId" -> "c";
                case "nodeId" -> new BrokerId(1);
                case "metadata" -> metadata;
                case "forbiddenTarget" -> Optional.empty();
                case "brokers" -> brokersOf(MemoryBudget.NODE);
                case "brokersOf" -> brokersOf(((RequestAccess) arguments[0]).account());
                default -> throw new AssertionError(method);
              });

  @SuppressWarnings("NullAway") // nothing gets as far as the encoder or the writer
  private final ProduceRoutes produce =
      new ProduceRoutes(
          new UserTopics(node), null, null, new UserQuotas(node), new UserMemory(memory));

  static Stream<Arguments> bodies() {
    String records = "{\"records\":[%s]}".formatted(HEADERS);
    return Stream.of(
        Arguments.of(EmbeddedFormat.typeOf("json"), records),
        Arguments.of(EmbeddedFormat.typeOf("avro"), records),
        Arguments.of("application/x-ndjson", "1\n".repeat(4_000)),
        Arguments.of(CloudEvents.BATCH, Collections.nCopies(3_000, EVENT).toString()));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("bodies")
  void theRecordsOfARequestAreChargedUntilTheWaitEnds(String type, String body) {
    CompletableFuture<?> reply = post("ada", type, body);

    assertThat(reply).isNotDone();
    assertThat(memory.used()).isGreaterThan(1_000_000);

    creation.completeExceptionally(new TimeoutException());

    assertThat(reply).isCompletedExceptionally();
    assertThat(memory.used()).isZero();
  }

  @Test
  void streamsWhoseTopicWasDeletedEndWhenTheirUserHoldsTooMuch() {
    exists = true;
    List<Dialogue> streams = Stream.generate(() -> stream("mallory")).limit(10).toList();
    Dialogue honest = stream("ada");
    exists = false;

    List<CompletableFuture<PartReply>> replies =
        streams.stream().map(WaitingForTopicTest::send).toList();

    assertThat(replies.get(0)).isNotDone();
    assertThat(replies.get(9))
        .isCompletedWithValueMatching(
            reply -> UTF_8.decode(reply.response()).toString().contains("\"error_code\":429"));
    assertThat(send(honest)).isNotDone();
  }

  /** The node's own requests share a connection and a turn at the controller. */
  @Test
  void aTopicIsCreatedForItsUser() {
    assertThat(post("ada", "application/x-ndjson", "1")).isNotDone();

    assertThat(creators).containsExactly(call("ada", "", "").owner());
  }

  private BrokerClient brokersOf(String account) {
    return (broker, api, request, version) -> {
      creators.add(account);
      return creation;
    };
  }

  private CompletableFuture<? extends HttpReply> post(String user, String type, String body) {
    return produce
        .below("")
        .get(type.contains("vnd.kafka") ? 1 : 0)
        .answer()
        .apply(call(user, type, body))
        .toCompletableFuture();
  }

  private Dialogue stream(String user) {
    return (Dialogue)
        new StreamedRecords(produce, new ClusterRoutes(node))
            .path("")
            .answer()
            .apply(call(user, HttpReply.JSON, ""))
            .toCompletableFuture()
            .join();
  }

  private static CompletableFuture<PartReply> send(Dialogue stream) {
    return stream.answer().apply(new BodyPart(UTF_8.encode(HEADERS), false)).toCompletableFuture();
  }

  private static HttpCall call(String user, String type, String body) {
    return LimitedCalls.of(
        user, Map.of("cluster", "c", "topic", "rides"), type, body.getBytes(UTF_8));
  }

  private static <T> T proxy(Class<T> type, InvocationHandler answers) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, answers));
  }
}
