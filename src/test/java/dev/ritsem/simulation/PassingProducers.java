package dev.ritsem.simulation;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.broker.log.producer.ProducerStates;
import dev.ritsem.simulation.BrokerService.AtOffset;
import dev.ritsem.simulation.BrokerService.Granted;
import java.util.function.LongSupplier;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.jspecify.annotations.Nullable;

/**
 * Many producers that each make one attempt and leave: those that a broker forgets when its memory
 * is crowded. Some copy an old record. Others abort a transaction, whose only batch arrives seconds
 * after its marker.
 */
final class PassingProducers implements SimulatedProducer {
  private static final int PAUSE_MS = 150;
  private static final int LATE_MS = 5_000;
  private static final int TRANSACTION_TIMEOUT_MS = 3_000;
  private static final int ONE_IN_COPIES = 3;
  private static final int ONE_IN_OFFSETS = 2;

  private final Client client;

  /** Null in a cluster without transactions. Their topic has one partition, for any id. */
  private final @Nullable Client coordinator;

  /** Null in a cluster without groups. */
  private final @Nullable Client groupCoordinator;

  private final String group;
  private final LongSupplier producerIds;
  private final ClusterObserver observer;
  private int acknowledged;
  private boolean hasGroup;
  private boolean wasOffsetRefused;
  private boolean stopped;

  PassingProducers(Client client, LongSupplier producerIds, Cluster cluster) {
    this.client = client;
    this.coordinator =
        cluster.scenario().transactions()
            ? client.ofCoordinator(CoordinatorType.TRANSACTION, "passing")
            : null;
    this.group = "passing-" + producerIds.getAsLong();
    this.groupCoordinator =
        cluster.scenario().groups() ? client.ofCoordinator(CoordinatorType.GROUP, group) : null;
    this.producerIds = producerIds;
    this.observer = cluster.observer();
  }

  @Override
  public void start() {
    client.afterMs(1 + client.random().nextInt(PAUSE_MS), this::next);
  }

  private void next() {
    if (stopped) {
      return;
    }
    long number = producerIds.getAsLong();
    if (coordinator == null || client.random().nextInt(ONE_IN_COPIES) == 0) {
      long oldMs = client.nowMs() - 2 * ProducerStates.CROWDED_EXPIRATION_MS;
      send(null, new ProducedBatch(number, 0, 0, 1, oldMs, 0));
    } else {
      begin(coordinator, "passing-" + number);
    }
    start();
  }

  private void begin(Client through, String transactionalId) {
    through.<Granted>askLeader(
        (broker, answer) -> broker.initProducerId(transactionalId, TRANSACTION_TIMEOUT_MS, answer),
        granted -> {
          if (granted.error() != ErrorCode.NONE) {
            through.refreshLeader();
            return;
          }
          ProducerIdAndEpoch producer =
              new ProducerIdAndEpoch(granted.producerId(), granted.producerEpoch());
          through.<ErrorCode>askLeader(
              (broker, answer) ->
                  broker.addPartition(transactionalId, producer, client.partition(), answer),
              added ->
                  sendOffset(
                      transactionalId, producer, () -> abort(through, transactionalId, producer)),
              through::refreshLeader);
        },
        through::refreshLeader);
  }

  /** The group gets a committed offset first, so that transactions add to state that is in use. */
  private void sendOffset(String transactionalId, ProducerIdAndEpoch producer, Runnable then) {
    Client through = groupCoordinator;
    if (through == null || client.random().nextInt(ONE_IN_OFFSETS) > 0) {
      then.run();
      return;
    }
    boolean inTransaction = hasGroup;
    through.<ErrorCode>askLeader(
        (broker, answer) -> {
          if (inTransaction) {
            broker.commitOffset(group, client.partition(), 1, transactionalId, producer, answer);
          } else {
            broker.commitOffset(group, client.partition(), 0, answer);
          }
        },
        error -> {
          hasGroup |= error == ErrorCode.NONE;
          wasOffsetRefused |= inTransaction && error == ErrorCode.COORDINATOR_NOT_AVAILABLE;
          if (error != ErrorCode.NONE) {
            through.refreshLeader();
          }
          then.run();
        },
        through::refreshLeader);
  }

  /** Whether the coordinator has refused the offset of a transaction for the existing group. */
  boolean wasOffsetRefused() {
    return wasOffsetRefused;
  }

  private void abort(Client through, String transactionalId, ProducerIdAndEpoch producer) {
    ProducedBatch late =
        ProducedBatch.transactional(
            producer.producerId(), producer.producerEpoch(), 0, 1, client.nowMs());
    through.<Granted>askLeader(
        (broker, answer) -> broker.endTransaction(transactionalId, producer, false, answer),
        ended -> {
          if (ended.error() == ErrorCode.NONE) {
            observer.report(invariant -> invariant.transactionEnded(producer, false));
            client.afterMs(client.random().nextInt(LATE_MS), () -> send(transactionalId, late));
          }
        },
        through::refreshLeader);
  }

  private void send(@Nullable String transactionalId, ProducedBatch batch) {
    if (stopped) {
      return;
    }
    client.<AtOffset>askLeader(
        (broker, answer) ->
            broker.produce(client.partition(), transactionalId, batch.bytes(), answer),
        result -> {
          if (result.succeeded()) {
            observer.acknowledged(client.partition(), batch.storedAs(result));
            acknowledged++;
          } else {
            client.refreshLeader();
          }
        },
        client::refreshLeader);
  }

  @Override
  public void stop() {
    stopped = true;
  }

  @Override
  public boolean isDone() {
    return stopped;
  }

  @Override
  public int acknowledged() {
    return acknowledged;
  }

  @Override
  public String describe() {
    return "passing producers";
  }
}
