package dev.ritsem.broker.keyindex;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.base.LeadershipLease;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.limit.DirectoryThreads;
import dev.ritsem.broker.log.KeyedBatches;
import dev.ritsem.broker.log.KeyedBatches.Numbered;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.replication.BrokerTopicMetrics;
import dev.ritsem.broker.replication.extension.PendingAppend;
import dev.ritsem.broker.replication.extension.ReplicaExtension;
import dev.ritsem.broker.replication.replica.LogOwnerCommand;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import dev.ritsem.broker.replication.replica.TestHome;
import dev.ritsem.broker.replication.role.AppendOutcomes;
import dev.ritsem.broker.replication.role.AppendRequest;
import dev.ritsem.broker.replication.role.AppendResult;
import dev.ritsem.broker.replication.role.LeaderAndIsr;
import dev.ritsem.broker.replication.role.LeaderClaim;
import dev.ritsem.broker.replication.role.LeaderRole;
import dev.ritsem.broker.replication.role.Leaders;
import dev.ritsem.broker.replication.role.RecordingOwner;
import dev.ritsem.broker.replication.role.RefusedBatches;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.SnappyBlocks;
import dev.ritsem.wire.calls.KeyRead;
import dev.ritsem.wire.calls.KeySequences;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.RecordError;
import dev.ritsem.wire.record.RecordHeader;
import dev.ritsem.wire.record.RecordIterator;
import dev.ritsem.wire.record.ValidatedBatches;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class KeyedLeaderTest {
  private static final TopicIdPartition ID = new TopicIdPartition(new TopicId(7, 7), "topic", 0);
  private static final BrokerId SELF = new BrokerId(1);
  private static final BrokerId OTHER = new BrokerId(2);
  private static final LeaderEpoch EPOCH = new LeaderEpoch(4);
  private static final int TIMEOUT_MS = 1_000;
  private static final int TOPIC_LIMIT =
      KeySequences.BATCH_RECORDS_MAX + KeyIndexMemory.GUARANTEED_ENTRIES;
  private static final LogConfig CONFIG = LogConfig.defaults().with(TopicSettings.KEY_INDEX, true);
  private static final KeyRead READ = new KeyRead("topic", 0, "a".getBytes(UTF_8), 1, 9, 9, false);

  private final ManualClock clock = new ManualClock(1_000);
  private final AppendOutcomes answers = new AppendOutcomes();
  private final Queue<Runnable> blockingIo = new ArrayDeque<>();
  private final SimulatedDisk disk = new SimulatedDisk();
  private final Log log =
      Log.open(disk, Path.of("/data/topic-0"), ID, CONFIG, clock, OpenState.UNKNOWN);
  private final ReplicaHandle partition =
      new ReplicaHandle(
          ID, CONFIG, new TestHome(null), LeadershipLease.ALWAYS, BrokerTopicMetrics.ofAllTopics());
  private LeaderRole leader;
  private final KeyIndex index = KeyedBatches.attachIndex(log);
  private KeyIndexMemory memory = new KeyIndexMemory(2L << 30);
  private KeyIndexTasks tasks;
  private KeyedLeader keyed;
  private ConditionsReader reader;
  private int readerWakes;

  @BeforeEach
  void beginToLead() {
    List<BrokerId> both = List.of(SELF, OTHER);
    leader =
        new LeaderRole(
            log,
            new RefusedBatches(),
            new LeaderAndIsr(EPOCH, 0, both, both),
            CONFIG,
            Leaders.node(SELF, clock),
            new RecordingOwner());
    tasks =
        new KeyIndexTasks(index, ID.topicId(), memory, blockingIo::add, blockingIo::add, () -> {});
    reader = new ConditionsReader(blockingIo::add, () -> readerWakes++);
    keyed = new KeyedLeader(log, leader, tasks, reader, memory, clock);
  }

  @Test
  void aConflictNamesAllRecordsOfItsKeyOnceTheWinnerIsCommitted() {
    append(new Numbered("a", 1));
    append(new Numbered("a", 1), new Numbered("b", 1), new Numbered("a", 2));
    assertThat(answers.isEmpty()).isTrue();

    replicate();

    assertThat(answers.next().isStored()).isTrue();
    AppendResult conflict = answers.next();
    assertThat(errorsOf(conflict))
        .containsExactly(
            new RecordError(0, KeySequences.conflict(1)),
            new RecordError(2, KeySequences.conflict(1)));
    assertThat(conflict.claim()).isEqualTo(new LeaderClaim(ID, EPOCH.value(), List.of(OTHER)));
    assertThat(log.view().logEndOffset()).isOne();
  }

  @Test
  void slowAppendsThatWaitedAreDecidedInSeveralMessages() {
    Queue<Boolean> wakes = new ArrayDeque<>();
    KeyIndexRole role =
        new KeyIndexRole(
            new ReplicaExtension.Context(
                log,
                leader,
                clock,
                blockingIo::add,
                DirectoryThreads.ALL,
                () -> wakes.add(true),
                delay -> {}),
            memory,
            blockingIo::add);
    for (int i = 1; i <= 3; i++) {
      ByteBuffer batch = KeyedBatches.of(0, List.of(new Numbered("a", i)));
      role.takes(
          new SlowAppend(
              new AppendRequest(KeyedBatches.validated(batch), AppendRequest.ACKS_ALL, TIMEOUT_MS),
              answers,
              clock));
    }
    blockingIo.remove().run();

    for (int appended = 1; appended <= 3; appended++) {
      assertThat(wakes).isNotEmpty();
      wakes.clear();
      role.proceed();
      assertThat(log.view().logEndOffset()).isEqualTo(appended);
    }
    assertThat(wakes).isEmpty();
  }

  /** A log that has just opened gets all appends that waited for it in one message. */
  @Test
  void slowBatchesThatArriveTogetherAreReadInSeveralMessages() {
    Queue<Boolean> wakes = new ArrayDeque<>();
    KeyIndexRole role =
        new KeyIndexRole(
            new ReplicaExtension.Context(
                log,
                leader,
                clock,
                blockingIo::add,
                DirectoryThreads.ALL,
                () -> wakes.add(true),
                delay -> {}),
            memory,
            blockingIo::add);
    List<ErrorCode> errors = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      ByteBuffer malformed = KeyedBatches.of(0, List.of(new Numbered("a", 0)));
      role.takes(
          new SlowAppend(
              new AppendRequest(
                  KeyedBatches.validated(malformed), AppendRequest.ACKS_ALL, TIMEOUT_MS),
              result -> {
                errors.add(result.error());
                clock.advanceMs(10);
              },
              clock));
    }

    for (int read = 1; read < 3; read++) {
      assertThat(errors).hasSize(read);
      assertThat(role.isBusy()).isTrue();
      assertThat(wakes).isNotEmpty();
      wakes.clear();
      role.proceed();
    }
    role.end(ErrorCode.NOT_LEADER_OR_FOLLOWER, "ended");
    assertThat(errors).hasSize(4).endsWith(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }

  @Test
  void onlySmallBatchesAreReadOnTheOwnersThread() {
    add(malformedGzip(1_000));
    assertThat(errorsOf(answers.next())).hasSize(1);

    for (ByteBuffer large :
        List.of(
            malformedGzip(1 << 20),
            KeyedBatches.of(0, Collections.nCopies(1_000, new Numbered("a", 0))))) {
      add(large);
      assertThat(answers.isEmpty()).isTrue();
      assertThat(keyed.hasWork()).isFalse();
      settle();
      assertThat(errorsOf(answers.next())).isNotEmpty();
    }
  }

  @Test
  void aSmallBatchWaitsBehindALargeOneWhoseEndWakesTheOwner() {
    append(new Numbered("a", 1));
    add(pipelined(0, 1_000, 1));
    add(pipelined(1_000, 1_001, 1));
    assertThat(log.view().logEndOffset()).isOne();

    readerWakes = 0;
    blockingIo.remove().run();
    assertThat(readerWakes).isOne();
    keyed.proceed();

    assertThat(log.view().logEndOffset()).isEqualTo(1_002);
  }

  @Test
  void batchesThatExpireUnreadLeaveOneTaskForTheNextBatch() {
    for (int i = 0; i < 3; i++) {
      add(malformedGzip(1 << 20));
      clock.advanceMs(TIMEOUT_MS);
      keyed.expire();
      assertThat(answers.next().error()).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
    }
    add(manyKeys(1_000));
    assertThat(blockingIo).hasSize(1);

    settle();

    assertThat(log.view().logEndOffset()).isEqualTo(1_000);
  }

  @Test
  void aBatchThatExpiresBehindAnotherDoesNotDisturbItsRead() {
    add(manyKeys(1_000));
    keyed.add(
        new LogOwnerCommand.Append(
            new AppendRequest(
                KeyedBatches.validated(malformedGzip(1 << 20)), AppendRequest.ACKS_ALL, 0),
            answers,
            partition));

    keyed.expire();
    assertThat(answers.next().error()).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
    blockingIo.remove().run();
    keyed.proceed();
    blockingIo.remove().run();
    keyed.proceed();

    assertThat(log.view().logEndOffset()).isEqualTo(1_000);
  }

  /** The answer frees the request's buffer. */
  @Test
  void aBatchIsNotAnsweredWhileAThreadReadsIt() {
    ByteBuffer batch = manyKeys(1_000);
    ValidatedBatches batches = KeyedBatches.validated(batch);
    AtomicBoolean isAnsweredEarly = new AtomicBoolean(true);
    reader.read(
        batches,
        () -> {
          keyed.close(ErrorCode.NOT_LEADER_OR_FOLLOWER, "deposed");
          isAnsweredEarly.set(!answers.isEmpty());
          return ConditionalBatch.of(batches, Long.MAX_VALUE, false);
        });
    add(batch);

    blockingIo.remove().run();

    assertThat(isAnsweredEarly).isFalse();
    assertThat(answers.next().error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }

  private static ByteBuffer malformedGzip(int valueBytes) {
    return KeyedBatches.of(
        new BatchBuilder(Compression.GZIP),
        0,
        List.of(new Numbered("a", 0, "x".repeat(valueBytes))));
  }

  @Test
  void aBatchWithoutMemoryIsNotRead() {
    useSmallestHeap();
    assertThat(memory.forAppends(ID.topicId()).growTo(TOPIC_LIMIT)).isTrue();
    Numbered malformed = new Numbered("a", 0);

    add(KeyedBatches.of(0, Collections.nCopies(KeyIndexMemory.GUARANTEED_ENTRIES + 1, malformed)));

    assertThat(answers.next().error()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
  }

  @Test
  void aMalformedBatchReturnsItsMemory() {
    useSmallestHeap();

    add(KeyedBatches.of(0, Collections.nCopies(1_000, new Numbered("a", 0))));
    settle();

    assertThat(errorsOf(answers.next())).isNotEmpty();
    assertThat(memory.forAppends(ID.topicId()).growTo(TOPIC_LIMIT)).isTrue();
  }

  private record SlowAppend(
      AppendRequest request, Consumer<AppendResult> listener, ManualClock clock)
      implements PendingAppend {
    @Override
    public void applyTo(LeaderRole leader, Log log) {
      leader.append(request, listener);
      clock.advanceMs(10);
    }
  }

  @Test
  void competingRecordsInOneBatchAreMalformed() {
    append(
        new Numbered("a", 1),
        new Numbered("a", 1),
        new Numbered("b", 0),
        new Numbered("c".repeat(KeySequences.KEY_BYTES_MAX + 1), 1));

    assertThat(errorsOf(answers.next()))
        .allMatch(error -> KeySequences.lastSequenceIn(error.message()).isEmpty())
        .extracting(RecordError::batchIndex)
        .containsExactly(1, 2, 3);
  }

  @Test
  void aRetryOfAnIdempotentProducerIsNoConflict() {
    for (int attempt = 0; attempt < 2; attempt++) {
      add(
          KeyedBatches.of(
              new BatchBuilder(Compression.NONE).producer(1, (short) 0, 0),
              0,
              List.of(new Numbered("a", 1))));
      settle();
      replicate();
      assertThat(answers.next().baseOffset()).isZero();
    }
  }

  @Test
  void aNewLeaderAnswersNothingUntilEarlierRecordsAreCommitted() {
    append(new Numbered("a", 1));
    beginToLead();

    append(new Numbered("a", 1));
    assertThatThrownBy(() -> keyed.find(READ, "ada").toCompletableFuture().getNow(null))
        .hasMessageContaining("new leader");
    assertThat(answers.isEmpty()).isTrue();
    replicate();

    assertThat(answers.next().error()).isEqualTo(ErrorCode.INVALID_RECORD);
  }

  @Test
  void keysAreCheckedWhenTheyOverflowTheCache() {
    append(new Numbered("a", 1));
    add(manyKeys(KeyedLeader.CACHED_KEYS_MAX + 1));
    settle();
    append(new Numbered("a", 2));
    replicate();

    add(KeyedBatches.of(0, List.of(new Numbered("k0", 2))));
    assertThat(blockingIo).as("the lookup of an evicted key").hasSize(1);
    settle();

    assertThat(log.view().logEndOffset()).isEqualTo(KeyedLeader.CACHED_KEYS_MAX + 4);
  }

  @Test
  void aLookupOfManyKeysReadsLittleInEachTurn() {
    for (int run = 0; run < 3; run++) {
      add(pipelined(run * 2_000, (run + 1) * 2_000));
      settle();
      replicate();
      var _ = keyed.find(READ, "ada");
      settle();
      index.spillTail();
    }

    add(manyKeys(KeySequences.BATCH_RECORDS_MAX));
    while (!blockingIo.isEmpty()) {
      long before = disk.bytesRead();
      blockingIo.remove().run();
      assertThat(disk.bytesRead() - before).isLessThan(32 << 20);
      keyed.proceed();
    }

    assertThat(log.view().logEndOffset()).isEqualTo(6_000 + KeySequences.BATCH_RECORDS_MAX);
  }

  @Test
  void aLookupInSeveralTurnsFindsEachKeyAndHoldsBackLaterAppends() {
    int keys = 5_000;
    useSmallestHeap();
    assertThat(memory.forCache(ID.topicId()).growTo(TOPIC_LIMIT)).isTrue();
    List<Numbered> first = new ArrayList<>();
    List<Numbered> second = new ArrayList<>();
    for (int i = 0; i < keys; i++) {
      for (int sequence = 1; sequence <= i % 3; sequence++) {
        first.add(new Numbered("k" + i, sequence));
      }
      second.add(new Numbered("k" + i, i % 3 + 1));
    }
    append(first.toArray(Numbered[]::new));
    replicate();

    add(KeyedBatches.of(0, second));
    add(KeyedBatches.of(0, List.of(new Numbered("k1", 2))));
    settle();
    replicate();

    assertThat(answers.next().isStored()).isTrue();
    assertThat(answers.next().isStored()).isTrue();
    assertThat(errorsOf(answers.next()))
        .containsExactly(new RecordError(0, KeySequences.conflict(2)));
  }

  @Test
  void aLookupEndsWhenNoAppendWaitsForIt() {
    add(manyKeys(KeySequences.BATCH_RECORDS_MAX));
    blockingIo.remove().run();
    keyed.proceed();
    blockingIo.remove().run();
    keyed.proceed();
    assertThat(blockingIo).as("the second turn of the lookup").hasSize(1);

    clock.advanceMs(TIMEOUT_MS);
    keyed.expire();
    blockingIo.remove().run();
    keyed.proceed();

    assertThat(answers.next().error()).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
    assertThat(blockingIo).isEmpty();
  }

  @Test
  void whatWaitsForASlowDiskIsBounded() {
    ByteBuffer largest = manyKeys(KeySequences.BATCH_RECORDS_MAX);
    for (int i = 0; i <= KeyedLeader.PENDING_RECORDS_MAX / KeySequences.BATCH_RECORDS_MAX; i++) {
      add(largest);
    }
    blockingIo.remove().run();
    keyed.proceed();
    assertThat(answers.next().error()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
    assertThat(
            IntStream.range(0, KeyIndexTasks.PENDING_MAX)
                .filter(i -> keyed.find(READ, "ada").toCompletableFuture().isDone())
                .count())
        .isEqualTo(KeyIndexTasks.PENDING_MAX - KeyIndexTasks.SHARED_READS_MAX);

    clock.advanceMs(TIMEOUT_MS);
    keyed.expire();

    assertThat(answers.next().error()).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
    assertThat(keyed.hasQueuedAppends()).isFalse();
  }

  @Test
  void withoutMemoryForCachesConditionsAreCheckedOnDisk() {
    useSmallestHeap();
    assertThat(memory.forCache(ID.topicId()).growTo(TOPIC_LIMIT)).isTrue();
    assertThat(memory.forTail(ID.topicId()).growTo(TOPIC_LIMIT)).isTrue();
    add(manyKeys(1_000));
    settle();
    replicate();
    assertThat(answers.next().isStored()).isTrue();

    add(KeyedBatches.of(0, List.of(new Numbered("k0", 1))));
    assertThat(blockingIo).as("the lookup of an evicted key").hasSize(1);
    settle();

    assertThat(errorsOf(answers.next()))
        .containsExactly(new RecordError(0, KeySequences.conflict(1)));
    assertThat(index.tailSize()).isZero();
  }

  @Test
  void withoutMemoryForAppendsOnlySmallBatchesAreAccepted() {
    useSmallestHeap();
    assertThat(memory.forAppends(ID.topicId()).growTo(TOPIC_LIMIT)).isTrue();

    add(manyKeys(KeyIndexMemory.GUARANTEED_ENTRIES + 1));
    add(manyKeys(KeyIndexMemory.GUARANTEED_ENTRIES));
    settle();
    replicate();

    assertThat(answers.next().error()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
    assertThat(answers.next().isStored()).isTrue();
    assertThat(memory.forAppends(new TopicId(8, 8)).growTo(TOPIC_LIMIT)).isTrue();
    assertThat(memory.forAppends(new TopicId(9, 9)).growTo(1_000)).isFalse();
  }

  @Test
  void aBatchBehindARefusedOneIsNoConflict() {
    useSmallestHeap();
    assertThat(memory.forAppends(ID.topicId()).growTo(TOPIC_LIMIT)).isTrue();

    add(pipelined(0, 500));
    add(pipelined(500, 501));
    settle();

    assertThat(List.of(answers.next().error(), answers.next().error()))
        .containsOnly(ErrorCode.NOT_ENOUGH_REPLICAS);
  }

  @Test
  void aCommitReturnsTheMemoryOfItsAppends() {
    useSmallestHeap();
    add(manyKeys(1_000));
    settle();
    assertThat(memory.forAppends(ID.topicId()).growTo(TOPIC_LIMIT)).isFalse();

    leader.followerFetched(OTHER, Leaders.BROKER_EPOCH, EPOCH, 1_000);
    assertThat(keyed.canProceed()).isTrue();
    keyed.proceed();

    assertThat(keyed.canProceed()).isFalse();
    assertThat(memory.forAppends(ID.topicId()).growTo(TOPIC_LIMIT)).isTrue();
  }

  @Test
  void theEndOfALeadershipReturnsAllMemory() {
    useSmallestHeap();
    add(manyKeys(1_000));
    settle();
    replicate();
    add(manyKeys(2_000));

    keyed.close(ErrorCode.NOT_LEADER_OR_FOLLOWER, "deposed");
    tasks.close();
    while (!blockingIo.isEmpty()) {
      blockingIo.remove().run();
    }

    assertThat(index.tailSize()).isZero();
    assertThat(memory.forAppends(ID.topicId()).growTo(TOPIC_LIMIT)).isTrue();
    assertThat(memory.forCache(ID.topicId()).growTo(TOPIC_LIMIT)).isTrue();
    assertThat(memory.forTail(ID.topicId()).growTo(TOPIC_LIMIT)).isTrue();
  }

  @Test
  void aBatchThatCouldNotBeReadBackIsRejected() {
    add(manyKeys(KeySequences.BATCH_RECORDS_MAX + 1));
    add(
        KeyedBatches.of(
            new BatchBuilder(Compression.GZIP),
            0,
            List.of(new Numbered("a", 1, "x".repeat(RecordIterator.BOUNDED_BYTES_MAX)))));
    settle();

    assertThat(List.of(answers.next().error(), answers.next().error()))
        .containsOnly(ErrorCode.RECORD_LIST_TOO_LARGE);
  }

  @Test
  void aSmallHeapTakesOnlyBatchesThatItsThreadsCanHold() {
    useSmallestHeap();
    String megabyte = "x".repeat(1 << 20);
    append(
        new Numbered("a", 1, megabyte),
        new Numbered("a", 2, megabyte),
        new Numbered("a", 3, megabyte));
    add(
        KeyedBatches.of(
            new BatchBuilder(Compression.GZIP),
            0,
            List.of(new Numbered("b", 1, megabyte.repeat(3)))));
    append(new Numbered("c", 1, megabyte));
    replicate();

    assertThat(List.of(answers.next().error(), answers.next().error()))
        .containsOnly(ErrorCode.RECORD_LIST_TOO_LARGE);
    assertThat(answers.next().isStored()).isTrue();
  }

  /** Several threads may do this at the same time. */
  @Test
  void aRecordThatIsTooLargeForTheHeapIsNotRead() {
    useSmallestHeap();
    ByteBuffer batch =
        KeyedBatches.of(
            new BatchBuilder(Compression.GZIP),
            0,
            List.of(new Numbered("a", 1, "x".repeat(15 << 20))));
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();

    add(batch);
    settle();

    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(10 << 20);
    assertThat(answers.next().error()).isEqualTo(ErrorCode.RECORD_LIST_TOO_LARGE);
  }

  @Test
  void headersThatAreTooManyForTheHeapAreNotRead() {
    useSmallestHeap();
    BatchBuilder builder = new BatchBuilder(Compression.NONE);
    RecordHeader empty = new RecordHeader("", ByteBuffer.allocate(0));
    builder.append(
        0, UTF_8.encode("a"), null, Collections.nCopies(RecordIterator.BOUNDED_HEADERS_MAX, empty));
    ByteBuffer batch = builder.build();
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();

    add(batch);
    settle();

    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(10 << 20);
    assertThat(answers.next().error()).isEqualTo(ErrorCode.RECORD_LIST_TOO_LARGE);
  }

  @Test
  void aBlockOfSnappyMustFitTheHeapLikeARecord() throws IOException {
    useSmallestHeap();
    add(SnappyBlocks.asOneBlock(megabytes(new BatchBuilder(Compression.NONE), "a", 3)));
    add(SnappyBlocks.asOneBlock(megabytes(new BatchBuilder(Compression.NONE), "b", 1)));
    add(megabytes(new BatchBuilder(Compression.SNAPPY), "c", 3));
    settle();
    replicate();

    assertThat(answers.next().error()).isEqualTo(ErrorCode.RECORD_LIST_TOO_LARGE);
    assertThat(answers.next().isStored()).isTrue();
    assertThat(answers.next().isStored()).as("in small blocks").isTrue();
  }

  /** Erasure compresses the rest of a batch again, perhaps far worse than its producer. */
  @Test
  void aBatchThatErasureCouldEnlargeCountsWithoutCompression() {
    useSmallestHeap();
    add(compressedMegabytes("a", 3));
    log.reconfigure(CONFIG.with(TopicSettings.ERASURE_LAG_MS, 1_000L));
    add(compressedMegabytes("b", 3));
    add(compressedMegabytes("c", 1));
    settle();
    replicate();

    assertThat(answers.next().error()).isEqualTo(ErrorCode.RECORD_LIST_TOO_LARGE);
    assertThat(answers.next().isStored()).as("without erasure").isTrue();
    assertThat(answers.next().isStored()).isTrue();
  }

  private static ByteBuffer compressedMegabytes(String key, int records) {
    return megabytes(new BatchBuilder(Compression.GZIP), key, records);
  }

  private static ByteBuffer megabytes(BatchBuilder builder, String key, int records) {
    return KeyedBatches.of(
        builder,
        0,
        IntStream.rangeClosed(1, records)
            .mapToObj(sequence -> new Numbered(key, sequence, "x".repeat(1 << 20)))
            .toList());
  }

  @Test
  void theIndexesOfANodeTakeFewThreads() {
    assertThat(roles(50)).noneMatch(role -> role.find(READ, "ada").toCompletableFuture().isDone());

    assertThat(blockingIo).hasSize(2);
  }

  @Test
  void aUserWhoFloodsAPartitionWithReadsLeavesRoomForOthers() {
    KeyIndexRole role = roles(1).get(0);
    assertThat(acceptedReads(role)).isPositive();

    var other = role.find(READ, "modest").toCompletableFuture();
    settle();

    assertThat(other).isCompleted();
  }

  @Test
  void theReadsThatWaitOnANodeAreBoundedButEachPartitionGetsItsTurn() {
    List<KeyIndexRole> roles = roles(10);
    List<Long> accepted = roles.stream().map(KeyedLeaderTest::acceptedReads).toList();
    assertThat(accepted).allMatch(reads -> reads > 0);
    assertThat(accepted.stream().mapToLong(Long::longValue).sum()).isLessThan(2_100);

    settle();
    assertThat(acceptedReads(roles.get(9))).isEqualTo(KeyIndexTasks.SHARED_READS_MAX);
  }

  @Test
  void manyReplicasShareTheGuaranteedEntries() {
    useSmallestHeap();
    List<KeyIndexRole> roles =
        IntStream.range(0, 2_048)
            .mapToObj(i -> new KeyIndexRole(context(blockingIo::add), memory, blockingIo::add))
            .toList();
    assertThat(memory.forCache(ID.topicId()).capacity()).isEqualTo(16);

    roles.forEach(role -> role.end(ErrorCode.NOT_LEADER_OR_FOLLOWER, "deposed"));
    assertThat(memory.forCache(ID.topicId()).capacity())
        .isEqualTo(KeyIndexMemory.GUARANTEED_ENTRIES);
  }

  @Test
  void manyTopicsWithOnePrefixShareATurn() {
    KeyIndexExtension extension = new KeyIndexExtension(0);
    Executor threads = blockingIo::add;
    for (int i = 0; i < 10; i++) {
      var _ = roleOf("many" + i, extension, threads).find(READ, "ada");
    }
    var other = roleOf("other", extension, threads).find(READ, "ada");

    blockingIo.remove().run();
    blockingIo.remove().run();

    assertThat(other.toCompletableFuture()).isDone();
  }

  @Test
  void aHungLogDirectoryLeavesAThreadToTheIndexesOfAnother() {
    KeyIndexExtension extension = new KeyIndexExtension(0);
    Executor threads = blockingIo::add;
    DirectoryThreads hung = new DirectoryThreads(10);
    for (int i = 0; i < 10; i++) {
      var _ = roleOf("hung" + i, extension, threads, hung).find(READ, "ada");
    }
    // These tasks have begun, and never end.
    blockingIo.clear();

    var other = roleOf("other", extension, threads, new DirectoryThreads(10)).find(READ, "ada");
    while (!blockingIo.isEmpty()) {
      blockingIo.remove().run();
    }

    assertThat(other.toCompletableFuture()).isDone();
  }

  /** A waiting task would keep its keys and the log of a deleted topic. */
  @Test
  void anEndedRoleLeavesNothingWithItsTurn() {
    Queue<Runnable> starved = new ArrayDeque<>();
    KeyIndexRole role = new KeyIndexRole(context(blockingIo::add), memory, starved::add);
    KeyRead read = new KeyRead("topic", 0, "a".getBytes(UTF_8), 1, 9, 9, false);
    var kept = new WeakReference<>(read);
    var answered = List.of(role.find(read, "ada"), role.find(read, "ada"));
    read = null;

    role.end(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "deleted");
    settle();
    System.gc();

    assertThat(kept.get()).isNull();
    assertThat(answered).allMatch(one -> one.toCompletableFuture().isCompletedExceptionally());
    starved.remove().run();
    assertThat(starved).isEmpty();
  }

  private KeyIndexRole roleOf(String topic, KeyIndexExtension extension, Executor threads) {
    return roleOf(topic, extension, threads, DirectoryThreads.ALL);
  }

  private KeyIndexRole roleOf(
      String topic, KeyIndexExtension extension, Executor threads, DirectoryThreads share) {
    TopicIdPartition id = new TopicIdPartition(new TopicId(9, topic.hashCode()), topic, 0);
    Path directory = Path.of("/data", topic + "-0");
    Log own = Log.open(new SimulatedDisk(), directory, id, CONFIG, clock, OpenState.UNKNOWN);
    KeyedBatches.attachIndex(own);
    return (KeyIndexRole)
        extension.begin(
            new ReplicaExtension.Context(
                own, leader, clock, threads, share, () -> {}, delay -> {}));
  }

  private static long acceptedReads(KeyIndexRole role) {
    return IntStream.range(0, KeyIndexTasks.PENDING_MAX)
        .filter(i -> !role.find(READ, "ada").toCompletableFuture().isDone())
        .count();
  }

  /** The leaders of so many partitions on a node with the smallest heap. */
  private List<KeyIndexRole> roles(int count) {
    KeyIndexExtension extension = new KeyIndexExtension(0);
    Executor threads = blockingIo::add;
    return IntStream.range(0, count)
        .mapToObj(i -> (KeyIndexRole) extension.begin(context(threads)))
        .toList();
  }

  private ReplicaExtension.Context context(Executor threads) {
    return new ReplicaExtension.Context(
        log, leader, clock, threads, DirectoryThreads.ALL, () -> {}, delay -> {});
  }

  private void useSmallestHeap() {
    memory = new KeyIndexMemory(0);
    beginToLead();
  }

  private static List<RecordError> errorsOf(AppendResult result) {
    return Objects.requireNonNull(result.rejection()).recordErrors();
  }

  private static ByteBuffer pipelined(int from, int to) {
    return pipelined(from, to, 0);
  }

  private static ByteBuffer pipelined(int from, int to, long earlierRecords) {
    return KeyedBatches.of(
        new BatchBuilder(Compression.NONE).producer(1, (short) 0, from),
        0,
        IntStream.range(from, to)
            .mapToObj(i -> new Numbered("a", earlierRecords + i + 1))
            .toList());
  }

  private static ByteBuffer manyKeys(int count) {
    return KeyedBatches.of(
        0, IntStream.range(0, count).mapToObj(i -> new Numbered("k" + i, 1)).toList());
  }

  private void append(Numbered... records) {
    add(KeyedBatches.of(0, List.of(records)));
    settle();
  }

  private void add(ByteBuffer batch) {
    keyed.add(
        new LogOwnerCommand.Append(
            new AppendRequest(KeyedBatches.validated(batch), AppendRequest.ACKS_ALL, TIMEOUT_MS),
            answers,
            partition));
    keyed.proceed();
  }

  private void replicate() {
    leader.followerFetched(OTHER, Leaders.BROKER_EPOCH, EPOCH, log.view().logEndOffset());
    settle();
  }

  private void settle() {
    keyed.proceed();
    while (!blockingIo.isEmpty()) {
      blockingIo.remove().run();
      keyed.proceed();
    }
  }
}
