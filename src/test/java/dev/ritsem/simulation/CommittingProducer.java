package dev.ritsem.simulation;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.simulation.BrokerService.AtOffset;
import dev.ritsem.simulation.BrokerService.Granted;
import dev.ritsem.simulation.invariant.Invariant;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.jspecify.annotations.Nullable;

/**
 * A producer of transactions in one partition, with an epoch for each of them (KIP-890). It sends a
 * few batches, one at a time, and sometimes an offset of a group. After an error it sometimes
 * aborts or starts over, so that batches in flight arrive after their marker.
 */
final class CommittingProducer implements SimulatedProducer {
  private static final int BATCHES_MAX = 8;
  private static final int RECORDS_MAX = 3;
  private static final int LINGER_MS = 80;
  private static final int CROWD_BEGIN_MS = 2_000;
  private static final int CROWD_END_MS = 1_000;
  private static final int ONE_IN_ABORTS = 3;
  private static final int ONE_IN_RESTARTS = 10;
  private static final int TRANSACTION_TIMEOUT_MS = 3_000;

  private final Client client;
  private final Client coordinator;

  /** Null in a cluster without groups. The group has the name of the transactional id. */
  private final @Nullable Client groupCoordinator;

  private final String transactionalId;
  private final ClusterObserver observer;
  private @Nullable ProducerIdAndEpoch producer;
  private int sequence;
  private long lastOffset;
  private boolean isInCrowd;
  private int offsetCopies = 1;
  private boolean hasOffset;
  private int acknowledged;
  private boolean stopped;
  private boolean done;
  private ErrorCode lastError = ErrorCode.NONE;

  CommittingProducer(
      Client client, String transactionalId, boolean commitsOffsets, ClusterObserver observer) {
    this.client = client;
    this.coordinator = client.ofCoordinator(CoordinatorType.TRANSACTION, transactionalId);
    this.groupCoordinator =
        commitsOffsets ? client.ofCoordinator(CoordinatorType.GROUP, transactionalId) : null;
    this.transactionalId = transactionalId;
    this.observer = observer;
  }

  /**
   * One that begins and ends its transactions together with all others of this kind. Each has one
   * batch and an offset.
   *
   * @param offsetCopies how often it sends each offset at once
   */
  static CommittingProducer inCrowd(
      Client client, String transactionalId, int offsetCopies, ClusterObserver observer) {
    CommittingProducer member =
        new CommittingProducer(client, transactionalId, /* commitsOffsets= */ true, observer);
    member.isInCrowd = true;
    member.offsetCopies = offsetCopies;
    client.refreshLeader();
    member.coordinator.refreshLeader();
    Objects.requireNonNull(member.groupCoordinator).refreshLeader();
    return member;
  }

  @Override
  public void start() {
    later(this::init);
  }

  /** The last request of a stopped producer shows that the coordinator still has its state. */
  private void init() {
    boolean last = stopped;
    coordinator.<Granted>askLeader(
        (broker, answer) -> broker.initProducerId(transactionalId, TRANSACTION_TIMEOUT_MS, answer),
        result -> {
          if (result.error() != ErrorCode.NONE) {
            lastError = result.error();
            retry(coordinator, this::init);
          } else {
            continueWith(result);
            done = last;
          }
        },
        () -> retry(coordinator, this::init));
  }

  private void continueWith(Granted granted) {
    ProducerIdAndEpoch next = new ProducerIdAndEpoch(granted.producerId(), granted.producerEpoch());
    observer.report(invariant -> invariant.epochGranted(transactionalId, next));
    producer = next;
    sequence = 0;
    hasOffset = false;
    later(CROWD_BEGIN_MS, this::begin);
  }

  private ProducerIdAndEpoch producer() {
    return Objects.requireNonNull(producer);
  }

  private void begin() {
    if (done) {
      return;
    }
    if (stopped) {
      init();
    } else if (client.rests() && !isInCrowd) {
      later(this::begin);
    } else if (groupCoordinator != null && (isInCrowd || client.random().nextBoolean())) {
      readOffset(groupCoordinator);
    } else {
      produce();
    }
  }

  /** As a consumer does when it starts: it waits for the outcome of the transaction before. */
  private void readOffset(Client group) {
    Runnable failed = () -> retry(group, this::begin);
    group.<AtOffset>askLeader(
        (broker, answer) -> broker.fetchOffset(transactionalId, client.partition(), answer),
        result -> {
          if (result.succeeded()) {
            observer.report(
                client.partition(),
                (invariant, log) -> invariant.offsetFetched(transactionalId, result.offset()));
            sendOffset(group);
          } else {
            failed.run();
          }
        },
        failed);
  }

  private void sendOffset(Client group) {
    long offset = ++lastOffset;
    ProducerIdAndEpoch sending = producer();
    Runnable failed = () -> retry(group, () -> end(false));
    BiConsumer<BrokerService, Consumer<ErrorCode>> commit =
        (broker, answer) ->
            broker.commitOffset(
                transactionalId, client.partition(), offset, transactionalId, sending, answer);
    for (int i = 1; i < offsetCopies; i++) {
      group.askLeader(commit, error -> {}, () -> {});
    }
    group.askLeader(
        commit,
        error -> {
          if (error == ErrorCode.NONE) {
            hasOffset = true;
            produce();
          } else {
            lastError = error;
            failed.run();
          }
        },
        failed);
  }

  private void produce() {
    produce(isInCrowd ? 1 : 1 + client.random().nextInt(BATCHES_MAX));
  }

  private void produce(int batchesLeft) {
    if (batchesLeft == 0 || stopped) {
      if (!isInCrowd && client.random().nextInt(ONE_IN_RESTARTS) == 0) {
        init();
      } else {
        end(client.random().nextInt(ONE_IN_ABORTS) > 0);
      }
      return;
    }
    int records = 1 + client.random().nextInt(RECORDS_MAX);
    ProducedBatch batch =
        ProducedBatch.transactional(
            producer().producerId(), producer().producerEpoch(), sequence, records, client.nowMs());
    sequence += records;
    send(batch, batchesLeft - 1);
  }

  private void send(ProducedBatch batch, int batchesLeft) {
    Runnable failed =
        () ->
            retry(
                client,
                client.random().nextInt(ONE_IN_ABORTS) == 0
                    ? () -> end(false)
                    : () -> send(batch, batchesLeft));
    client.<AtOffset>askLeader(
        (broker, answer) ->
            broker.produce(client.partition(), transactionalId, batch.bytes(), answer),
        result -> {
          if (result.succeeded()) {
            observer.acknowledged(client.partition(), batch.storedAs(result));
            acknowledged++;
            later(CROWD_END_MS, () -> produce(batchesLeft));
          } else {
            lastError = result.error();
            failed.run();
          }
        },
        failed);
  }

  private void end(boolean commit) {
    ProducerIdAndEpoch ending = producer();
    if (commit) {
      observer.report(invariant -> invariant.commitRequested(ending));
      reportOffset(invariant -> invariant.offsetSent(transactionalId, lastOffset));
    }
    coordinator.<Granted>askLeader(
        (broker, answer) -> broker.endTransaction(transactionalId, ending, commit, answer),
        result -> {
          if (result.error() == ErrorCode.NONE) {
            observer.report(invariant -> invariant.transactionEnded(ending, commit));
            if (commit) {
              reportOffset(invariant -> invariant.offsetCommitted(transactionalId, lastOffset));
            }
            continueWith(result);
          } else {
            lastError = result.error();
            retry(coordinator, result.error().retriable() ? () -> end(commit) : this::init);
          }
        },
        () -> retry(coordinator, () -> end(commit)));
  }

  private void reportOffset(Consumer<Invariant> event) {
    if (hasOffset) {
      observer.report(event);
    }
  }

  private void retry(Client through, Runnable step) {
    through.refreshLeader();
    later(step);
  }

  private void later(Runnable step) {
    client.afterMs(1 + client.random().nextInt(LINGER_MS), step);
  }

  /** The same, but a crowd takes the step together, at the next multiple of the period. */
  private void later(int periodMs, Runnable step) {
    if (isInCrowd && !stopped) {
      client.afterMs(periodMs - client.nowMs() % periodMs, step);
    } else {
      later(step);
    }
  }

  @Override
  public void stop() {
    stopped = true;
  }

  @Override
  public boolean isDone() {
    return done;
  }

  @Override
  public int acknowledged() {
    return acknowledged;
  }

  @Override
  public String describe() {
    return "%s: %s, last error %s".formatted(transactionalId, producer, lastError);
  }
}
