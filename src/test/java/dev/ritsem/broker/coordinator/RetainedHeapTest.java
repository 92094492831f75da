package dev.ritsem.broker.coordinator;

import static dev.ritsem.broker.coordinator.CoordinatorStateMachine.NO_PRODUCER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.IdSource;
import dev.ritsem.base.LeadershipLease;
import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.MemoryUse;
import dev.ritsem.broker.coordinator.AppendQueue.Batch;
import dev.ritsem.broker.coordinator.AppendQueue.Item;
import dev.ritsem.broker.coordinator.AppendQueue.Settled;
import dev.ritsem.broker.coordinator.group.GroupMeters;
import dev.ritsem.broker.coordinator.group.GroupSettings;
import dev.ritsem.broker.coordinator.group.GroupStateMachine;
import dev.ritsem.broker.coordinator.group.GroupStateMachineFactory;
import dev.ritsem.broker.coordinator.group.GroupTypes;
import dev.ritsem.broker.coordinator.group.classic.Heartbeat;
import dev.ritsem.broker.coordinator.group.classic.JoinGroup;
import dev.ritsem.broker.coordinator.group.classic.JoinGroupResult;
import dev.ritsem.broker.coordinator.group.classic.LeaveGroup;
import dev.ritsem.broker.coordinator.group.classic.SyncGroup;
import dev.ritsem.broker.coordinator.group.classic.SyncGroupResult;
import dev.ritsem.broker.coordinator.group.consumer.ConsumerHeartbeat;
import dev.ritsem.broker.coordinator.group.consumer.ConsumerHeartbeatResult;
import dev.ritsem.broker.coordinator.group.modern.ModernHeartbeat;
import dev.ritsem.broker.coordinator.group.offset.CommitOffsets;
import dev.ritsem.broker.coordinator.group.offset.DeleteGroup;
import dev.ritsem.broker.coordinator.group.offset.DeleteOffsets;
import dev.ritsem.broker.coordinator.group.record.AssignedTasks;
import dev.ritsem.broker.coordinator.group.record.Bytes;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ClassicProtocol;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.TopicPartitions;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.Endpoint;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology.Subtopology;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.DeleteShareStates;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ResetShareState;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareHeartbeat;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareHeartbeatResult;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareStateChange;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareStateDeleted;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareStateInitialized;
import dev.ritsem.broker.coordinator.group.streams.StreamsHeartbeat;
import dev.ritsem.broker.coordinator.group.streams.StreamsHeartbeatResult;
import dev.ritsem.broker.coordinator.group.type.CommitterIdentity;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import dev.ritsem.broker.coordinator.share.SharePartitionKey;
import dev.ritsem.broker.coordinator.share.ShareStateFormat;
import dev.ritsem.broker.coordinator.share.ShareStateMachine;
import dev.ritsem.broker.coordinator.share.ShareStateRequest.DeleteShareState;
import dev.ritsem.broker.coordinator.share.ShareStateRequest.InitializeShareState;
import dev.ritsem.broker.coordinator.share.ShareStateRequest.ReadShareState;
import dev.ritsem.broker.coordinator.transaction.InitTransaction;
import dev.ritsem.broker.coordinator.transaction.InitTransactionResult;
import dev.ritsem.broker.coordinator.transaction.MarkerSender;
import dev.ritsem.broker.coordinator.transaction.PendingMarkers;
import dev.ritsem.broker.coordinator.transaction.TransactionMeters;
import dev.ritsem.broker.coordinator.transaction.TransactionSettings;
import dev.ritsem.broker.coordinator.transaction.TransactionStateMachineFactory;
import dev.ritsem.broker.coordinator.transaction.record.TransactionRecordFormat;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicCreated;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metrics.Metrics;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.RetainedHeap;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * What the coordinators keep in the heap is about what they charge: while they run, and after a
 * load. As in a broker, each request has its own copies of all strings.
 */
class RetainedHeapTest {
  private static final double FACTOR_MAX = 1.3;

  /** Far less than one copy of a long name. */
  private static final long SLACK_BYTES = 8_000;

  private static final int TIMEOUT_MS = 45_000;
  private static final TopicId TOPIC_ID = new TopicId(4, 4);
  private static final BrokerId BROKER = new BrokerId(1);
  private static final ClusterImage IMAGE =
      ClusterImage.EMPTY.apply(
          new TopicCreated(
              new TopicImage(
                  topic(),
                  TOPIC_ID,
                  List.of(PartitionRegistration.initial(List.of(BROKER), List.of(BROKER))),
                  Map.of())));

  /** One is long at a time, so that a generous charge for one does not hide another. */
  enum Name {
    GROUP,
    MEMBER,
    INSTANCE,
    CLIENT,
    RACK,
    PROTOCOL,
    PROTOCOL_TYPE,
    PROCESS,
    HOST,
    TAG;

    String copy(Name longOne) {
      String start = name() + "\u0100";
      int most = this == MEMBER ? ModernHeartbeat.MEMBER_ID_LENGTH_MAX - start.length() : 32_000;
      return start + "x".repeat(this == longOne ? most : 1);
    }
  }

  private final Coordinator<GroupEvent, GroupRequest, GroupStateMachine> groups =
      new Coordinator<>(
          GroupTypes.RECORDS,
          new GroupStateMachineFactory(
              GroupSettings.of(Settings.defaults()),
              () -> IMAGE,
              IdSource.from(Seeds.random(3)),
              new GroupMeters(new Metrics()),
              (group, patterns, permissions) -> {}));

  private Name longOne = Name.GROUP;

  @ParameterizedTest
  @EnumSource
  void aClassicGroup(Name name) {
    longOne = name;
    JoinGroupResult first = joinClassic("");
    sync(first);
    groups.check("with a member");
    JoinGroupResult member = joinClassic(first.memberId());
    sync(member);
    groups.tell(
        new Heartbeat(
            group(),
            copyOf(member.memberId()),
            copy(Name.INSTANCE),
            member.generation(),
            false,
            new Answer<>()));
    groups.check("after another join");
    groups.tell(
        new LeaveGroup(
            group(),
            List.of(new LeaveGroup.Leaver(copyOf(member.memberId()), copy(Name.INSTANCE), null)),
            new Answer<>()));
    groups.check("empty");
    deleteGroup();
  }

  private JoinGroupResult joinClassic(String memberId) {
    Answer<JoinGroupResult> joined = new Answer<>();
    groups.tell(
        new JoinGroup(
            group(),
            copyOf(memberId),
            copy(Name.INSTANCE),
            copy(Name.CLIENT),
            "/127.0.0.1",
            TIMEOUT_MS,
            TIMEOUT_MS,
            copy(Name.PROTOCOL_TYPE),
            List.of(new ClassicProtocol(copy(Name.PROTOCOL), Bytes.EMPTY)),
            false,
            true,
            null,
            joined));
    groups.advance(Duration.ofSeconds(3));
    return joined.response();
  }

  private void sync(JoinGroupResult member) {
    groups.ask((Answer<SyncGroupResult> reply) ->
        new SyncGroup(
            group(),
            copyOf(member.memberId()),
            copy(Name.INSTANCE),
            member.generation(),
            copy(Name.PROTOCOL_TYPE),
            copy(Name.PROTOCOL),
            Map.of(copyOf(member.memberId()), Bytes.EMPTY),
            false,
            reply));
  }

  @ParameterizedTest
  @EnumSource
  void aConsumerGroup(Name name) {
    longOne = name;
    // The member's request then moves the deadline of a group that exists.
    commit(NO_PRODUCER, 0);
    checkMembership(epoch ->
        groups
            .ask((Answer<ConsumerHeartbeatResult> reply) ->
                new ConsumerHeartbeat(
                    1,
                    group(),
                    copy(Name.MEMBER),
                    epoch,
                    copy(Name.INSTANCE),
                    copy(Name.RACK),
                    TIMEOUT_MS,
                    List.of(topic()),
                    null,
                    null,
                    Map.of(),
                    copy(Name.CLIENT),
                    "/127.0.0.1",
                    topic -> true,
                    null,
                    false,
                    reply))
            .memberEpoch());
    deleteGroup();
  }

  @ParameterizedTest
  @EnumSource
  void aShareGroup(Name name) {
    longOne = name;
    checkMembership(epoch ->
        groups
            .ask((Answer<ShareHeartbeatResult> reply) ->
                new ShareHeartbeat(
                    group(),
                    copy(Name.MEMBER),
                    epoch,
                    copy(Name.RACK),
                    List.of(topic()),
                    copy(Name.CLIENT),
                    "/127.0.0.1",
                    reply))
            .memberEpoch());
    deleteShareState(TOPIC_ID);
    deleteGroup();
  }

  @Test
  @Tag("pre-merge")
  void aShareGroupThatHadManyTopics() {
    longOne = Name.TAG;
    for (int i = 1; i <= 1_000; i++) {
      TopicId id = new TopicId(5, i);
      groups.ask((Answer<ShareStateChange> reply) ->
          new ResetShareState(
              group(), Map.of(id, new TopicPartitions(topic(), new TreeSet<>(Set.of(0)))), reply));
      deleteShareState(id);
    }
    groups.check("without topics");
  }

  private void deleteShareState(TopicId id) {
    groups.tell(
        new ShareStateInitialized(group(), Map.of(id, Set.of(0)), Map.of(), new Answer<>()));
    groups.ask((Answer<Map<TopicId, TopicPartitions>> reply) ->
        new DeleteShareStates(group(), null, reply));
    groups.tell(new ShareStateDeleted(group(), Set.of(id), new Answer<>()));
  }

  @ParameterizedTest
  @EnumSource
  void aStreamsGroup(Name name) {
    longOne = name;
    checkMembership(epoch ->
        groups
            .ask((Answer<StreamsHeartbeatResult> reply) ->
                new StreamsHeartbeat(
                    group(),
                    copy(Name.MEMBER),
                    epoch,
                    copy(Name.INSTANCE),
                    copy(Name.RACK),
                    TIMEOUT_MS,
                    epoch == 0 ? topology() : null,
                    copy(Name.PROCESS),
                    new Endpoint(copy(Name.HOST), 1),
                    new TreeMap<>(Map.of("zone", copy(Name.TAG))),
                    AssignedTasks.NONE,
                    Map.of(),
                    Map.of(),
                    0,
                    false,
                    copy(Name.CLIENT),
                    "/127.0.0.1",
                    reply))
            .memberEpoch());
    deleteGroup();
  }

  private static StreamsTopology topology() {
    return new StreamsTopology(
        0,
        List.of(
            new Subtopology(
                "0", List.of(topic()), List.of(), List.of(), List.of(), List.of(), List.of())));
  }

  /**
   * @param heartbeat sends one with a member epoch, and returns the next epoch
   */
  private void checkMembership(IntUnaryOperator heartbeat) {
    int epoch = 0;
    for (int i = 0; i < 4; i++) {
      epoch = heartbeat.applyAsInt(epoch);
      groups.check("after heartbeat " + i);
      groups.advance(Duration.ofSeconds(3));
    }
    assertThat(heartbeat.applyAsInt(-1)).isEqualTo(-1);
    groups.check("empty");
  }

  @Test
  void offsets() {
    commit(NO_PRODUCER, 0);
    commit(NO_PRODUCER, 1);
    groups.check("with offsets");
    deleteGroup();
  }

  @Test
  void offsetsOfOpenTransactions() {
    commit(7, 0);
    commit(8, 0);
    groups.check("with offsets");
    deleteGroup();
  }

  @Test
  void openTransactionsWhoseOffsetsWereDeleted() {
    longOne = Name.TAG;
    commit(NO_PRODUCER, 0);
    for (int producerId = 0; producerId < 1_000; producerId++) {
      commit(producerId, 1);
      groups.tell(
          new DeleteOffsets(group(), List.of(new TopicPartition(topic(), 1)), new Answer<>()));
    }
    groups.check("with one offset");
    deleteGroup();
  }

  private void commit(long producerId, int partition) {
    boolean transactional = producerId != NO_PRODUCER;
    List<ErrorCode> errors =
        groups.ask(reply ->
            new CommitOffsets(
                group(),
                new CommitterIdentity("", null, -1, transactional, 3),
                CommitOffsets.BROKERS_RETENTION,
                transactional
                    ? new ProducerIdAndEpoch(producerId, (short) 0)
                    : ProducerIdAndEpoch.NONE,
                List.of(
                    new CommitOffsets.Partition(
                        topic(), TOPIC_ID, partition, 1, -1, "\u0100".repeat(4_096))),
                reply));
    assertThat(errors).containsExactly(ErrorCode.NONE);
  }

  private void deleteGroup() {
    ErrorCode error = groups.ask(reply -> new DeleteGroup(group(), reply));
    assertThat(error).isEqualTo(ErrorCode.NONE);
    groups.checkEmpty();
  }

  @Test
  void aTransactionalId() {
    var transactions =
        new Coordinator<>(
            new TransactionRecordFormat(),
            new TransactionStateMachineFactory(
                TransactionSettings.of(Settings.defaults()),
                new NoMarkers(),
                new TransactionMeters(new Metrics()),
                1));
    for (int i = 0; i < 2; i++) {
      transactions.ask((Answer<InitTransactionResult> reply) ->
          new InitTransaction(group(), TIMEOUT_MS, -1, (short) -1, false, false, 7, 0, reply));
      transactions.check("initialized");
    }
    transactions.advance(Duration.ofDays(8));
    transactions.checkEmpty();
  }

  private static final class NoMarkers implements MarkerSender {
    @Override
    public void send(PendingMarkers markers) {}

    @Override
    public void forget(String transactionalId, int coordinatorEpoch) {}
  }

  @Test
  void shareState() {
    var states =
        new Coordinator<>(
            new ShareStateFormat(), id -> new ShareStateMachine(SharePartitionKey.parse(id), 10));
    states.tell(new InitializeShareState(shareKey(), 1, 0, new Answer<>()));
    states.tell(new ReadShareState(shareKey(), 1, new Answer<>()));
    states.check("initialized");
    states.tell(new DeleteShareState(shareKey(), new Answer<>()));
    states.checkEmpty();
  }

  private SharePartitionKey shareKey() {
    return new SharePartitionKey(group(), TOPIC_ID, 0);
  }

  private String group() {
    return copy(Name.GROUP);
  }

  private String copy(Name name) {
    return name.copy(longOne);
  }

  private static String copyOf(String text) {
    return String.valueOf(text.toCharArray());
  }

  private static String topic() {
    return "t".repeat(249);
  }

  /** The coordinator of one partition, whose appends are committed at once. */
  private static final class Coordinator<
      E, Q extends CoordinatorRequest, M extends CoordinatorStateMachine<E, Q>> {
    private final FakePartition log =
        new FakePartition(new TopicIdPartition(new TopicId(1, 2), "state", 0));
    private final ManualClock clock = new ManualClock(1_700_000_000_000L);
    private final CoordinatorEventFormat<E> format;
    private final StateMachineFactory<M> factory;
    private final Node running;

    Coordinator(CoordinatorEventFormat<E> format, StateMachineFactory<M> factory) {
      this.format = format;
      this.factory = factory;
      this.running = new Node();
      log.lead(1);
    }

    private final class Node {
      final MemoryBudget memory = new MemoryBudget(200 << 20);
      final Deque<PendingWrite> writes = new ArrayDeque<>();
      final RunningStateMachines<E, Q, M> machines =
          new RunningStateMachines<>(
              new CoordinatorParts<>(
                  new CoordinatorSettings(
                      new CoordinatorTopic("state", 1, 1, Map.of()), Compression.NONE, 1, 1),
                  format,
                  StateMachineFactories.always(factory),
                  clock,
                  LeadershipLease.ALWAYS,
                  bytes -> Runnable::run,
                  memory,
                  MemoryUse.GROUPS,
                  new AppendBacklog(Long.MAX_VALUE),
                  new WritePacing(() -> 0),
                  new ConcurrentHashMap<>()),
              factory,
              IMAGE,
              writes::add);
      final long emptyBytes = RetainedHeap.of(machines);

      void check(String when, long charge) {
        assertThat(RetainedHeap.of(machines) - emptyBytes)
            .as("%s, with a charge of %s", when, charge)
            .isLessThan((long) (FACTOR_MAX * charge) + SLACK_BYTES);
      }
    }

    <R> R ask(Function<Answer<R>, Q> request) {
      Answer<R> answer = new Answer<>();
      tell(request.apply(answer));
      return answer.response();
    }

    void tell(Q request) {
      running.machines.handle(request);
      commit();
    }

    void advance(Duration time) {
      clock.advanceMs(time.toMillis());
      running.machines.timeReached(
          Integer.MAX_VALUE,
          queue -> {
            queue.forEachRemaining(running.machines::step);
            queue.close();
          });
      commit();
    }

    private void commit() {
      while (!running.writes.isEmpty()) {
        PendingWrite write = running.writes.remove();
        store(write);
        Batch batch = new Batch(0, List.of(new Item(write, null)), null, ErrorCode.NONE);
        running.machines.settle(
            new Settled(batch, AppendOutcome.COMMITTED, ErrorCode.NONE),
            StateMachineDriver.AT_ONCE);
      }
    }

    private void store(PendingWrite write) {
      try (BatchBuilder builder = new BatchBuilder(Compression.NONE)) {
        if (write.isTransactional()) {
          builder
              .producer(write.producerId(), write.producerEpoch(), RecordBatch.NO_SEQUENCE)
              .transactional(true);
        }
        for (PendingWrite.Entry entry : write.entries()) {
          byte @Nullable [] value = entry.value();
          builder.append(
              1,
              ByteBuffer.wrap(entry.key()),
              value == null ? null : ByteBuffer.wrap(value),
              List.of());
        }
        log.store(builder.build());
      }
    }

    private Node load() {
      var loaded =
          new PartitionLoader<>(format, factory, 1 << 20, () -> false)
              .load(Objects.requireNonNull(log.view().log()));
      Node node = new Node();
      node.machines.loaded(loaded.openTransactions());
      loaded.machines().forEach(node.machines::start);
      node.writes.clear();
      return node;
    }

    void check(String when) {
      check(when, 1);
    }

    void checkEmpty() {
      check("deleted", 0);
      assertThat(running.memory.used()).isZero();
    }

    private void check(String when, int entities) {
      Node loaded = load();
      assertThat(List.of(running.machines.size(), loaded.machines.size())).containsOnly(entities);
      long admitted = running.memory.used();
      loaded.check(when + " and loaded", Math.min(admitted, loaded.memory.used()));
      running.check(when, admitted);
    }
  }
}
