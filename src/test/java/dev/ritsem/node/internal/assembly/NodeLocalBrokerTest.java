package dev.ritsem.node.internal.assembly;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.security.access.EnvelopeUser;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.server.InProcessConnection;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestDispatcher;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.RequestServices;
import dev.ritsem.broker.server.ResponseTurns;
import dev.ritsem.broker.server.handler.AskedVerifier;
import dev.ritsem.broker.server.handler.LedPartition;
import dev.ritsem.broker.server.handler.LedPartitions;
import dev.ritsem.broker.server.handler.PartitionLookup;
import dev.ritsem.broker.server.handler.SlowLog;
import dev.ritsem.broker.server.handler.SteppedLoop;
import dev.ritsem.broker.server.handler.record.FetchHandler;
import dev.ritsem.broker.server.handler.record.FetchSettings;
import dev.ritsem.broker.server.handler.record.ProduceHandler;
import dev.ritsem.broker.server.handler.record.TopicSchemas;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.NamedSchema;
import dev.ritsem.wire.record.RecordError;
import dev.ritsem.wire.record.ValidatedBatches;
import dev.ritsem.wire.routing.PayerTag;
import dev.ritsem.wire.routing.RecordRequests;
import dev.ritsem.wire.transport.BrokerAddress;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.utils.internals.SecurityUtils;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The requests that a node sends to itself for its users. */
class NodeLocalBrokerTest {
  private static final BrokerId SELF = new BrokerId(1);
  private static final String ADA = "User:ada";
  private static final String MALLORY = "User:mallory";
  private static final int VALUE_BYTES = 100_000;
  private static final RecordRequests REQUESTS = new RecordRequests("t", Uuid.ZERO_UUID);

  private final ManualClock clock = new ManualClock(SystemClock.INSTANCE.nowMs());
  private final SteppedLoop loop = new SteppedLoop();
  private final MemoryBudget memory = new MemoryBudget(20 << 20);
  private final Queue<Runnable> timers = new ArrayDeque<>();
  private final NodeBrokerClient client =
      new NodeBrokerClient(
          SELF,
          (other, api, request, version) -> new CompletableFuture<>(),
          (delayMs, task) -> timers.add(task));

  /** The validations that have begun. */
  private final ArrayDeque<CompletableFuture<List<RecordError>>> validations = new ArrayDeque<>();

  private int slowReads;

  @Test
  void aWriteWaitsOnlyForEarlierOnesOfItsUser() {
    serveWrites();
    CompletableFuture<ApiMessage> slow = write(MALLORY);
    CompletableFuture<ApiMessage> behind = write(MALLORY);
    CompletableFuture<ApiMessage> other = write(ADA);
    assertThat(validations).hasSize(2);

    end(validations.removeLast());
    assertThat(offsetOf(other)).isZero();

    end(validations.remove());
    end(validations.remove());
    assertThat(offsetOf(slow)).isEqualTo(1);
    assertThat(offsetOf(behind)).isEqualTo(2);
    assertThat(memory.transients().used()).isZero();
  }

  @Test
  void anExpiredWriteIsDroppedAtOnceOrStaysCharged() {
    LedPartition partition = serveWrites();
    List<CompletableFuture<ApiMessage>> writes = List.of(write(ADA), write(ADA), write(ADA));

    expire();
    assertThat(writes).allMatch(CompletableFuture::isCompletedExceptionally);
    assertThat(memory.transients().byOwner().get(ADA))
        .as("only the one that has begun")
        .isBetween(1L * VALUE_BYTES, 2L * VALUE_BYTES);

    CompletableFuture<ApiMessage> later = write(ADA);
    assertThat(validations).hasSize(1);
    end(validations.remove());
    end(validations.remove());
    assertThat(offsetOf(later)).isEqualTo(1);
    assertThat(partition.log().view().logEndOffset()).isEqualTo(2);
    assertThat(memory.transients().used()).isZero();
  }

  @Test
  void whatAHandlerHoldsIsChargedUntilItFails() {
    Queue<Runnable> failures = new ArrayDeque<>();
    serve(
        ApiKeys.FETCH,
        (request, context, reply) -> {
          reply.hold(1 << 20);
          failures.add(() -> reply.closeConnection("as the test wants"));
        });
    var _ = read(ADA);
    assertThat(memory.transients().byOwner().get(ADA)).isEqualTo(1 << 20);

    failures.remove().run();
    assertThat(memory.transients().used()).isZero();
  }

  @Test
  void slowReadsDelayOnlyTheirUserAndEndWhenTheyExpire() {
    SlowLog log = new SlowLog(this::readSlowly).append(Compression.NONE, 1);
    serve(
        ApiKeys.FETCH,
        new FetchHandler(
            new PartitionLookup(log.replicas(), new ImagePublisher()),
            new FetchSettings(1_000, 0, false),
            partition -> FairExecutor.inOrder(Runnable::run),
            memory,
            clock,
            new Random(1)));
    assertThat(read(MALLORY)).isCompleted();
    assertThat(List.of(read(MALLORY), read(MALLORY))).noneMatch(CompletableFuture::isDone);

    assertThat(read(ADA)).isCompleted();

    int before = slowReads;
    expire();
    loop.runScheduled();
    assertThat(slowReads).isEqualTo(before);
    assertThat(memory.transients().used()).isZero();
  }

  @Test
  void envelopesThatWaitForTheLoopAreChargedAndRefusedBeyondTheBudget() {
    serve(ApiKeys.ENVELOPE, (request, context, reply) -> reply.send(new EnvelopeResponseData()));
    List<CompletableFuture<ApiMessage>> flood =
        Stream.generate(() -> queueEnvelope(MALLORY, VALUE_BYTES)).limit(1_000).toList();
    CompletableFuture<ApiMessage> other = queueEnvelope(ADA, VALUE_BYTES);

    long waiting = flood.stream().filter(response -> !response.isDone()).count();
    assertThat(memory.transients().used())
        .isBetween(waiting * VALUE_BYTES, memory.transients().limit());

    loop.runTasks();
    assertThat(other).isCompleted();
    assertThat(memory.transients().used()).isZero();
  }

  @Test
  void theEnvelopesOfOneUserDoNotHoldUpThoseOfAnother() {
    List<String> served = serveEnvelopes(10);
    for (String user : List.of(MALLORY, MALLORY, MALLORY, MALLORY, ADA)) {
      var _ = queueEnvelope(user, 1);
    }

    loop.runTasks();

    assertThat(served).containsExactly(MALLORY, ADA, MALLORY, MALLORY, MALLORY);
  }

  @Test
  void quickEnvelopesDoNotEachWaitForASlowOneOfAnotherUser() {
    List<String> served = serveEnvelopes(10);
    for (String user : List.of(MALLORY, MALLORY, MALLORY, ADA, ADA, ADA)) {
      var _ = queueEnvelope(user, 1);
    }

    loop.runTasks();

    assertThat(served).containsExactly(MALLORY, ADA, ADA, ADA, MALLORY, MALLORY);
  }

  @Test
  void anEnvelopeThatExpiresBeforeItsTurnIsDropped() {
    List<String> served = serveEnvelopes(0);
    List<CompletableFuture<ApiMessage>> expired =
        List.of(queueEnvelope(ADA, VALUE_BYTES), queueEnvelope(ADA, VALUE_BYTES));

    timers.remove().run();
    timers.remove().run();
    assertThat(expired).allMatch(CompletableFuture::isCompletedExceptionally);
    assertThat(memory.transients().used()).isZero();

    CompletableFuture<ApiMessage> later = queueEnvelope(MALLORY, 1);
    loop.runTasks();
    assertThat(later).isCompleted();
    assertThat(served).containsExactly(MALLORY);
    assertThat(memory.transients().used()).isZero();
  }

  @Test
  void anEnvelopeThatExpiresAfterItHasBegunIsChargedOnce() {
    serve(ApiKeys.ENVELOPE, (request, context, reply) -> {});
    var _ = queueEnvelope(ADA, VALUE_BYTES);
    loop.runTasks();

    expire();

    assertThat(memory.transients().used()).isBetween(1L * VALUE_BYTES, 2L * VALUE_BYTES - 1);
  }

  @Test
  void anAdmittedRequestIsNotRefusedItsEnvelopesForTheMemoryThatItHolds() {
    serveEnvelopes(0);
    assertThat(memory.transients().tryPin(ADA, memory.transients().limit() / 2)).isNotNull();

    // More in all than may wait at a time.
    for (int i = 0; i < 100; i++) {
      List<CompletableFuture<ApiMessage>> responses =
          List.of(queueEnvelope(ADA, VALUE_BYTES), queueEnvelope(ADA, VALUE_BYTES));
      loop.runTasks();
      assertThat(responses).allSatisfy(response -> assertThat(response).isCompleted());
    }
  }

  /** Users cause them over HTTP, and get their response before the node has its own. */
  @Test
  void theNodesOwnListingsAreDroppedIfTheyExpireBeforeTheirTurn() {
    Queue<Reply> inWork = new ArrayDeque<>();
    Map<ApiKeys, RequestHandler<?>> handlers = new EnumMap<>(ApiKeys.class);
    handlers.put(ApiKeys.LIST_GROUPS, (request, context, reply) -> inWork.add(reply));
    ResponseTurns.addTo(handlers);
    serve(ApiKeys.LIST_GROUPS, requireNonNull(handlers.get(ApiKeys.LIST_GROUPS)));
    List<CompletableFuture<ApiMessage>> expired =
        Stream.generate(this::listGroups).limit(10).toList();

    expire();
    assertThat(expired).allMatch(CompletableFuture::isCompletedExceptionally);

    CompletableFuture<ApiMessage> later = listGroups();
    for (int i = 0; i < 3; i++) {
      assertThat(inWork.element().account()).isEqualTo(InProcessConnection.ACCOUNT);
      inWork.remove().send(new ListGroupsResponseData());
      loop.runTasks();
    }
    assertThat(later).isCompleted();
    assertThat(inWork).isEmpty();
  }

  /** Their sender forgets them and tries again, while they wait for a paused user's turn. */
  @Test
  void expiredChangesOfShareStateStayChargedToTheirUser() {
    String group = "g".repeat(30_000);
    WriteShareGroupStateRequestData.PartitionData batches =
        new WriteShareGroupStateRequestData.PartitionData()
            .setStateBatches(
                Stream.generate(WriteShareGroupStateRequestData.StateBatch::new)
                    .limit(2_000)
                    .toList());
    WriteShareGroupStateRequestData write =
        new WriteShareGroupStateRequestData()
            .setGroupId(group)
            .setTopics(
                List.of(
                    new WriteShareGroupStateRequestData.WriteStateData()
                        .setPartitions(List.of(batches))));

    assertThat(chargeAfterExpiry(ApiKeys.WRITE_SHARE_GROUP_STATE, write))
        .isGreaterThan(30_000 + 2_000 * 40);
    assertThat(
            chargeAfterExpiry(
                ApiKeys.INITIALIZE_SHARE_GROUP_STATE,
                new InitializeShareGroupStateRequestData().setGroupId(group)))
        .isGreaterThan(30_000);
  }

  @Test
  void expiredReadsAndDeletionsOfShareStateStayChargedToTheirUser() {
    String group = "g".repeat(30_000);
    List<ApiMessage> requests =
        List.of(
            new ReadShareGroupStateRequestData().setGroupId(group),
            new ReadShareGroupStateSummaryRequestData().setGroupId(group),
            new DeleteShareGroupStateRequestData().setGroupId(group));

    for (ApiMessage request : requests) {
      assertThat(chargeAfterExpiry(ApiKeys.forId(request.apiKey()), request)).isGreaterThan(30_000);
    }
  }

  /** A user who is slowed down or has no room must still get and delete its state. */
  @Test
  void aReadOfShareStateIsServedAsTheNode() {
    List<String> accounts = new ArrayList<>();
    serve(ApiKeys.READ_SHARE_GROUP_STATE, (same, context, reply) -> accounts.add(reply.account()));
    ApiMessage read = new ReadShareGroupStateRequestData();
    PayerTag.add(read, ADA);

    var _ = client.send(SELF, ApiKeys.READ_SHARE_GROUP_STATE, read, (short) 0);
    loop.runTasks();

    assertThat(accounts).containsExactly(InProcessConnection.ACCOUNT);
  }

  /** Also checks that the response ends the charge. */
  private long chargeAfterExpiry(ApiKeys api, ApiMessage request) {
    Queue<Reply> waiting = new ArrayDeque<>();
    serve(api, (same, context, reply) -> waiting.add(reply));
    PayerTag.add(request, ADA);
    CompletionStage<ApiMessage> response = client.send(SELF, api, request, (short) 0);
    loop.runTasks();
    expire();
    assertThat(response).isCompletedExceptionally();
    long charge = memory.transients().byOwner().getOrDefault(ADA, 0L);

    waiting.remove().send(api.messageType.newResponse());
    assertThat(memory.transients().used()).isZero();
    return charge;
  }

  private CompletableFuture<ApiMessage> listGroups() {
    CompletionStage<ApiMessage> response =
        client.send(SELF, ApiKeys.LIST_GROUPS, new ListGroupsRequestData(), (short) 5);
    loop.runTasks();
    return response.toCompletableFuture();
  }

  /** Returns the users in the order in which they are served. Only Mallory's take time. */
  private List<String> serveEnvelopes(long slowMs) {
    List<String> served = new ArrayList<>();
    serve(
        ApiKeys.ENVELOPE,
        (request, context, reply) -> {
          String user = context.connection().account();
          served.add(user);
          clock.advanceMs(user.equals(MALLORY) ? slowMs : 0);
          reply.send(new EnvelopeResponseData());
        });
    return served;
  }

  private CompletableFuture<ApiMessage> queueEnvelope(String user, int bytes) {
    EnvelopeRequestData envelope =
        new EnvelopeUser(SecurityUtils.parseKafkaPrincipal(user), InetAddress.getLoopbackAddress())
            .addTo(new EnvelopeRequestData().setRequestData(ByteBuffer.allocate(bytes)));
    return client.send(SELF, ApiKeys.ENVELOPE, envelope, (short) 0).toCompletableFuture();
  }

  private void readSlowly() {
    slowReads++;
    clock.advanceMs(300);
  }

  private void expire() {
    timers.remove().run();
    timers.remove().run();
    loop.runTasks();
  }

  private void end(CompletableFuture<List<RecordError>> validation) {
    validation.complete(List.of());
    loop.runTasks();
  }

  private static long offsetOf(CompletableFuture<ApiMessage> write) {
    assertThat(write).isCompleted();
    return RecordRequests.onlyResult((ProduceResponseData) write.join()).baseOffset();
  }

  private CompletableFuture<ApiMessage> write(String user) {
    try (BatchBuilder batch = new BatchBuilder(Compression.NONE)) {
      batch.append(clock.nowMs(), null, ByteBuffer.allocate(VALUE_BYTES).putInt(1, 1), List.of());
      return send(user, ApiKeys.PRODUCE, REQUESTS.produce(Map.of(0, batch.build()), 10_000));
    }
  }

  private CompletableFuture<ApiMessage> read(String user) {
    return send(user, ApiKeys.FETCH, REQUESTS.fetch(0, 0, 1_000, IsolationLevel.READ_UNCOMMITTED));
  }

  private CompletableFuture<ApiMessage> send(String user, ApiKeys api, ApiMessage request) {
    PayerTag.add(request, user);
    CompletionStage<ApiMessage> response = client.send(SELF, api, request, (short) 12);
    loop.runTasks();
    return response.toCompletableFuture();
  }

  private void serve(ApiKeys api, RequestHandler<?> handler) {
    client.serve(
        new NodeLocalBroker(
            new BrokerAddress(SELF.value(), "localhost", 9_092),
            "PLAINTEXT",
            new RequestDispatcher(Map.of(api, handler), RequestServices.NONE),
            List.of(loop.connection().eventLoop()),
            memory,
            clock));
  }

  private LedPartition serveWrites() {
    LedPartitions partitions = new LedPartitions();
    LedPartition partition = partitions.add(new TopicId(1, 1), "t", 0);
    partition.configure(LogConfig.defaults().with(TopicSettings.VALUE_SCHEMA_VALIDATION, "full"));
    serve(
        ApiKeys.PRODUCE,
        new ProduceHandler(
            new PartitionLookup(partitions, CoreController.ofBrokers(1).publisher()),
            client,
            new AskedVerifier(),
            new HeldValidations(),
            Settings::defaults,
            memory,
            clock));
    return partition;
  }

  private final class HeldValidations implements TopicSchemas {
    @Override
    public String problem(Payloads payloads, NamedSchema schema, RequestAccess user, String payer) {
      return "";
    }

    @Override
    public CompletionStage<Map<NamedSchema, String>> find(
        Payloads payloads, Set<NamedSchema> schemas, RequestAccess user, String payer) {
      throw new AssertionError("all schemas are known");
    }

    @Override
    public CompletionStage<List<RecordError>> read(
        ValidatedBatches batches,
        @Nullable Set<NamedSchema> keys,
        @Nullable Set<NamedSchema> values,
        RequestAccess user,
        String payer) {
      validations.add(new CompletableFuture<>());
      return validations.getLast();
    }
  }
}
