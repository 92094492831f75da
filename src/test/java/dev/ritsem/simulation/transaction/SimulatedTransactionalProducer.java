package dev.ritsem.simulation.transaction;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.coordinator.transaction.AddPartitions;
import dev.ritsem.broker.coordinator.transaction.AddPartitionsResult;
import dev.ritsem.broker.coordinator.transaction.EndTransaction;
import dev.ritsem.broker.coordinator.transaction.EndTransactionResult;
import dev.ritsem.broker.coordinator.transaction.InitTransaction;
import dev.ritsem.broker.coordinator.transaction.InitTransactionResult;
import dev.ritsem.simulation.transaction.Attempt.Fate;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A producer that runs one transaction after another, like Kafka's: it retries unacknowledged
 * batches, aborts after errors, and stops when it is fenced. It has one pending batch per
 * partition.
 *
 * <p>Its records come from an input of its transactional id. The input's offset is committed with
 * the transaction, and a new producer continues there.
 */
final class SimulatedTransactionalProducer {
  private static final long NO_ID = -1;
  private static final short NO_EPOCH = -1;
  private static final int BATCHES_MAX = 3;
  private static final int RECORDS_MAX = 2;
  private static final int INPUT_RECORDS_MAX = 3;
  private static final int ABORTS_ONE_IN = 5;
  private static final int TIMEOUT_MIN_MS = 2_000;
  private static final int TIMEOUT_MORE_MS = 4_000;
  private static final int THINKS_MS = 60;
  private static final int SENDS_AGAIN_MS = 400;
  private static final int SENT_MAX = 4;
  private static final int BACKOFF_MS = 60;
  private static final int NEW_VERSION = 2;

  private final TransactionEnvironment environment;
  private final String id;
  private final String name;
  private final boolean isNew;
  private final ClientProcess process;
  private final CoordinatorLink coordinator;
  private final int timeoutMs;
  private final int input;
  private final Map<Integer, Integer> nextSequence = new HashMap<>();

  /** Partitions that the coordinator knows to belong to the transaction. */
  private final Set<Integer> added = new HashSet<>();

  private long producerId = NO_ID;
  private short epoch = NO_EPOCH;
  private @Nullable Attempt attempt;
  private int made;

  /** The next offset of the input to read. */
  private long position;

  private int busyPartitions;
  private boolean mustAbort;

  /** Whether something was sent of which it is not known if it arrived. */
  private boolean isUnresolved;

  private boolean isStopping;
  private boolean isIdle;
  private boolean isFenced;

  /**
   * @param name differs from that of every other producer, also of the same id
   * @param isNew whether it speaks the protocol of KIP-890
   */
  SimulatedTransactionalProducer(
      TransactionEnvironment environment, String id, String name, boolean isNew) {
    this.environment = environment;
    this.id = id;
    this.name = name;
    this.isNew = isNew;
    this.process = new ClientProcess(environment);
    this.coordinator = new CoordinatorLink(environment, id, process, isNew);
    this.input = environment.stateLogs().indexOf(environment.stateLog(id));
    this.timeoutMs = TIMEOUT_MIN_MS + environment.random.nextInt(TIMEOUT_MORE_MS);
  }

  String id() {
    return id;
  }

  ClientProcess process() {
    return process;
  }

  /** Another producer with the same transactional id has fenced it. */
  boolean isFenced() {
    return isFenced;
  }

  /** It begins nothing more. */
  void stop() {
    isStopping = true;
  }

  /** Whether it has nothing left to do. */
  boolean isDone() {
    return isIdle || isFenced || process.isGone();
  }

  void start() {
    initialize(NO_ID, NO_EPOCH);
  }

  private void initialize(long claimedId, short claimedEpoch) {
    coordinator.<InitTransactionResult>ask(
        name + " begins",
        reply ->
            new InitTransaction(
                id,
                timeoutMs,
                claimedId,
                claimedEpoch,
                /* enableTwoPhase= */ false,
                /* keepPrepared= */ false,
                environment.freshProducerId(),
                /* lowestUsableId= */ 0,
                reply),
        answer -> {
          InitTransactionResult given = answer.response();
          if (given == null) {
            fenced("begin", answer.error());
          } else {
            goOnAs(given.producerId(), given.producerEpoch());
            readPosition();
          }
        });
  }

  private void readPosition() {
    coordinator.<Long>askAnybody(
        name + " asks for its offset",
        reply -> () -> environment.group().fetch(input, reply),
        answer -> {
          position = Objects.requireNonNull(answer.response());
          next();
        });
  }

  private void goOnAs(long givenId, short givenEpoch) {
    if (givenId != producerId || givenEpoch != epoch) {
      nextSequence.clear();
    }
    producerId = givenId;
    epoch = givenEpoch;
  }

  private void fenced(String doing, ErrorCode error) {
    environment.trace.note("%s may not %s: %s".formatted(name, doing, error));
    isFenced = true;
  }

  /** After a while, the next transaction. */
  private void next() {
    if (isStopping) {
      isIdle = true;
      return;
    }
    process.afterMs(environment.random.nextInt(THINKS_MS), this::begin);
  }

  private void begin() {
    if (isStopping) {
      isIdle = true;
      return;
    }
    Attempt begun =
        new Attempt(
            name + "." + made++,
            input,
            position,
            position + 1 + environment.random.nextInt(INPUT_RECORDS_MAX));
    attempt = begun;
    environment.observer.begun(begun);
    added.clear();
    mustAbort = false;
    isUnresolved = false;
    int count = environment.partitions().size();
    int first = environment.random.nextInt(count);
    busyPartitions = 1 + environment.random.nextInt(count);
    for (int i = 0, all = busyPartitions; i < all; i++) {
      write(begun, (first + i) % count, 1 + environment.random.nextInt(BATCHES_MAX));
    }
  }

  private void write(Attempt of, int partition, int batches) {
    if (batches == 0 || mustAbort) {
      busyPartitions--;
      if (busyPartitions == 0) {
        finish(of, !mustAbort && environment.random.nextInt(ABORTS_ONE_IN) > 0);
      }
    } else if (isNew || added.contains(partition)) {
      new Sending(of, partition, batches).send();
    } else {
      add(
          environment.partitions().get(partition).topicPartition(),
          () -> write(of, partition, batches));
    }
  }

  /** All records are written; the offsets are the last part of a transaction. */
  private void finish(Attempt of, boolean commits) {
    if (mustAbort || (!commits && environment.random.nextBoolean())) {
      end(of, false);
    } else if (isNew || added.contains(GroupPartition.NUMBER)) {
      sendOffset(of, commits);
    } else {
      add(environment.group().log().topicPartition(), () -> finish(of, commits));
    }
  }

  private void sendOffset(Attempt of, boolean commits) {
    ProducerIdAndEpoch producer = new ProducerIdAndEpoch(producerId, epoch);
    coordinator.<ErrorCode>askAnybody(
        name + " sends the offset of " + of,
        reply -> () -> environment.group().commit(id, producer, input, of.to(), isNew, reply),
        answer -> {
          if (answer.response() == null) {
            mustAbort = true;
            isUnresolved = true;
          }
          end(of, commits && !mustAbort);
        });
  }

  private void add(TopicPartition partition, Runnable then) {
    coordinator.<AddPartitionsResult>ask(
        name + " adds " + partition,
        reply ->
            new AddPartitions(
                id,
                producerId,
                epoch,
                Set.of(partition),
                /* verifyOnly= */ false,
                /* transactionVersion= */ 0,
                reply),
        answer -> {
          if (answer.response() == null) {
            fenced("add a partition", answer.error());
          } else {
            added.add(partition.partition());
            then.run();
          }
        });
  }

  /** One batch on its way to a partition, until it is acknowledged or refused. */
  private final class Sending {
    private final Attempt of;
    private final int partition;
    private final int batchesLeft;
    private final int records = 1 + environment.random.nextInt(RECORDS_MAX);
    private final ByteBuffer batch;
    private int attempts;
    private boolean isOver;

    Sending(Attempt of, int partition, int batchesLeft) {
      this.of = of;
      this.partition = partition;
      this.batchesLeft = batchesLeft;
      this.batch = build();
    }

    private ByteBuffer build() {
      int sequence = nextSequence.getOrDefault(partition, 0);
      try (BatchBuilder builder =
          new BatchBuilder(Compression.NONE)
              .producer(producerId, epoch, sequence)
              .transactional(true)) {
        for (int i = 0; i < records; i++) {
          ByteBuffer value = ByteBuffer.wrap(of.value(partition, i).getBytes(UTF_8));
          builder.append(environment.clock.nowMs(), null, value, List.of());
        }
        return builder.build();
      }
    }

    void send() {
      if (isOver) {
        return;
      }
      if (mustAbort || attempts == SENT_MAX) {
        giveUp();
        return;
      }
      int number = ++attempts;
      environment.carry(() ->
          environment
              .partitions()
              .get(partition)
              .produce(
                  id,
                  copy(batch),
                  isNew,
                  error -> environment.carry(() -> process.run(() -> answered(number, error)))));
      process.afterMs(SENDS_AGAIN_MS, () -> sendAgain(number));
    }

    private void sendAgain(int after) {
      if (after == attempts) {
        send();
      }
    }

    private void answered(int number, ErrorCode error) {
      if (isOver) {
        return;
      }
      switch (error) {
        case NONE, DUPLICATE_SEQUENCE_NUMBER -> {
          isOver = true;
          of.acknowledged(partition, records);
          nextSequence.merge(partition, records, Integer::sum);
          write(of, partition, batchesLeft - 1);
        }
        case NOT_LEADER_OR_FOLLOWER,
            FENCED_LEADER_EPOCH,
            REQUEST_TIMED_OUT,
            NOT_ENOUGH_REPLICAS,
            NETWORK_EXCEPTION,
            CONCURRENT_TRANSACTIONS,
            NOT_COORDINATOR,
            COORDINATOR_NOT_AVAILABLE,
            COORDINATOR_LOAD_IN_PROGRESS ->
            process.afterMs(
                BACKOFF_MS + environment.random.nextInt(BACKOFF_MS), () -> sendAgain(number));
        default -> {
          environment.trace.note("%s is refused in %d: %s".formatted(of, partition, error));
          giveUp();
        }
      }
    }

    private void giveUp() {
      isOver = true;
      mustAbort = true;
      isUnresolved = true;
      write(of, partition, 0);
    }
  }

  /** The leader writes into the batch. */
  private static ByteBuffer copy(ByteBuffer bytes) {
    ByteBuffer copy = ByteBuffer.allocate(bytes.remaining());
    copy.put(bytes.duplicate()).flip();
    return copy;
  }

  private void end(Attempt of, boolean commits) {
    if (commits) {
      of.fate(Fate.ASKED);
    }
    coordinator.<EndTransactionResult>ask(
        name + (commits ? " commits " : " aborts ") + of,
        reply ->
            new EndTransaction(
                id,
                producerId,
                epoch,
                commits,
                isNew ? NEW_VERSION : 0,
                environment.freshProducerId(),
                reply),
        answer -> {
          EndTransactionResult given = answer.response();
          if (given == null) {
            fenced(commits ? "commit" : "abort", answer.error());
          } else {
            of.fate(commits ? Fate.COMMITTED : Fate.ABORTED);
            position = commits ? of.to() : position;
            ended(given);
          }
        });
  }

  private void ended(EndTransactionResult given) {
    if (isNew) {
      goOnAs(given.producerId(), given.producerEpoch());
      next();
    } else if (isUnresolved) {
      // Batches in flight must not become a part of the next transaction.
      initialize(producerId, epoch);
    } else {
      next();
    }
  }

  @Override
  public String toString() {
    return "%s (%s, producer %d in epoch %d, %s%s%s)"
        .formatted(
            name,
            isNew ? "new" : "old",
            producerId,
            epoch,
            attempt,
            isFenced ? ", fenced" : isIdle ? ", idle" : "",
            process.isGone() ? ", gone" : "");
  }
}
