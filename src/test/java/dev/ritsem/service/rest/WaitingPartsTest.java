package dev.ritsem.service.rest;

import static dev.ritsem.testing.Patience.awaitAsserted;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpReply.BodyPart;
import dev.ritsem.broker.http.HttpReply.Dialogue;
import dev.ritsem.broker.http.HttpReply.PartReply;
import dev.ritsem.broker.http.LimitedCalls;
import dev.ritsem.broker.http.UserLimit;
import dev.ritsem.broker.http.UserMemory;
import dev.ritsem.service.ServiceContext;
import dev.ritsem.service.rest.format.RecordToWrite;
import dev.ritsem.service.rest.format.TypedRecord;
import dev.ritsem.service.rest.produce.SchemaEncoder;
import dev.ritsem.service.rest.produce.SchemaFields;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.registryclient.RemoteRegistry;
import dev.ritsem.wire.routing.LocalMetadata;
import dev.ritsem.wire.routing.TopicLeaders;
import dev.ritsem.wire.schema.SchemaType;
import java.lang.ref.WeakReference;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What records hold while they wait for a registry that does not answer. */
class WaitingPartsTest {
  private static final String RECORD = "{\"value\":{\"data\":1}}";

  private final MemoryBudget memory = new MemoryBudget(100_000_000);
  private final UserLimit pending = new UserLimit("pending requests", 10, 3);
  private final LocalMetadata metadata =
      answering(
          LocalMetadata.class,
          Map.of("topic", new TopicLeaders("rides", Uuid.ONE_UUID, 1, partition -> null)));
  private final ServiceContext node =
      answering(
          ServiceContext.class,
          Map.of("clusterId", "c", "metadata", metadata, "forbiddenTarget", Optional.empty()));
  private final CompletableFuture<ApiMessage> registry = new CompletableFuture<>();

  @SuppressWarnings("NullAway") // nothing gets as far as the writer
  private final ProduceRoutes produce =
      new ProduceRoutes(
          new UserTopics(node),
          null,
          new SchemaEncoder(
              user ->
                  new RemoteRegistry((broker, api, request, version) -> registry, new BrokerId(1)),
              MemoryBudget.unlimited(),
              new ManualClock(0)),
          new UserQuotas(node),
          new UserMemory(memory));

  @Test
  void partsBeyondThePendingRequestsOfAUserEndTheirStreamWithAReason() {
    assertThat(Stream.generate(() -> send("mallory", RECORD)).limit(3))
        .noneMatch(CompletableFuture::isDone);

    CompletableFuture<PartReply> refused = send("mallory", RECORD);

    assertThat(refused).isCompletedWithValueMatching(PartReply::isOver);
    assertThat(UTF_8.decode(refused.join().response()).toString())
        .contains("\"error_code\":429", "limit of 3 pending requests");
    assertThat(send("ada", RECORD)).isNotDone();
  }

  /** The end of a body can come after all its records are written. */
  @Test
  void aPartWithoutARecordIsNotRefused() {
    var _ = Stream.generate(() -> send("ada", RECORD)).limit(3).toList();

    assertThat(send("ada", "\n")).isCompletedWithValueMatching(reply -> !reply.isOver());
  }

  @Test
  void aPartIsNotKeptBesideItsRecords() {
    WeakReference<ByteBuffer> bytes = sendAndForget();

    awaitAsserted(() -> {
      System.gc();
      assertThat(bytes.get()).isNull();
    });
    assertThat(registry).isNotDone();
  }

  private WeakReference<ByteBuffer> sendAndForget() {
    ByteBuffer bytes = UTF_8.encode(RECORD);
    assertThat(send("ada", bytes)).isNotDone();
    return new WeakReference<>(bytes);
  }

  /** One character beyond Latin-1 doubles a string. */
  @ParameterizedTest
  @ValueSource(strings = {"subject", "schema"})
  void theTextsThatChooseASchemaAreCharged(String field) {
    // These take the turns of the user.
    var _ = List.of(send("ada", RECORD), send("ada", RECORD));
    String record =
        "{\"value\":{\"type\":\"AVRO\",\"data\":1,\"%s\":\"€%s\"}}"
            .formatted(field, "x".repeat(100_000));

    assertThat(send("ada", record)).isNotDone();

    assertThat(memory.used()).isBetween(300_000L, 310_000L);
  }

  @Test
  void theCopiesOfHeadersAndOfDecodedKeysAreCharged() {
    String record =
        "{\"headers\":[{\"key\":\"€%1$s\",\"value\":\"%1$s\"}],".formatted("x".repeat(100_000))
            + "\"key\":{\"type\":\"STRING\",\"data\":\"%s\"},".formatted("x".repeat(100_000))
            + RECORD.substring(1);

    assertThat(send("ada", record)).isNotDone();

    assertThat(memory.used()).isBetween(675_000L, 685_000L);
  }

  @Test
  void aSchemaThatRecordsShareIsChargedOnce() {
    byte[] body =
        "{\"value_schema\":\"\\\"int\\\"%s\"}".formatted(" ".repeat(50_000)).getBytes(UTF_8);
    SchemaFields schemas = SchemaFields.of(body, SchemaType.AVRO);
    RecordToWrite record = new RecordToWrite(0, null, UTF_8.encode("1"), List.of(), null);
    List<TypedRecord> records = Stream.generate(() -> schemas.typed(record)).limit(10).toList();

    var _ = produce.encode(call("ada"), records, body.length);

    assertThat(memory.used()).isBetween(100_000L, 110_000L);
  }

  private CompletableFuture<PartReply> send(String user, String part) {
    return send(user, UTF_8.encode(part));
  }

  /** Sends the first part of a new stream. */
  private CompletableFuture<PartReply> send(String user, ByteBuffer part) {
    return new StreamedRecords(produce, new ClusterRoutes(node))
        .path("")
        .answer()
        .apply(call(user))
        .thenCompose(reply -> ((Dialogue) reply).answer().apply(new BodyPart(part, false)))
        .toCompletableFuture();
  }

  private HttpCall call(String user) {
    return LimitedCalls.of(user, Map.of("cluster", "c", "topic", "rides"), pending);
  }

  private static <T> T answering(Class<T> type, Map<String, Object> results) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> results.get(method.getName())));
  }
}
