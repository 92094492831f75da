package dev.ritsem.simulation;

import dev.ritsem.model.ErrorCode;
import dev.ritsem.model.TransactionEnd;
import dev.ritsem.replication.role.AppendResult;

/**
 * A producer of transactions in one partition that also does its coordinator's part: it sends a few
 * batches, one at a time, and then the marker, with a new producer epoch (KIP-890). After an error
 * it sometimes aborts, so that batches in flight come after their marker.
 */
final class TransactionalProducer implements SimulatedProducer {
  private static final int BATCHES_MAX = 8;
  private static final int RECORDS_MAX = 3;
  private static final int LINGER_MS = 80;
  private static final int ONE_IN_ABORTS = 3;

  private final Client client;
  private final long producerId;
  private final ClusterObserver observer;
  private short epoch;
  private int sequence;
  private int acknowledged;
  private boolean open;
  private boolean stopped;
  private ErrorCode lastError = ErrorCode.NONE;

  TransactionalProducer(Client client, long producerId, ClusterObserver observer) {
    this.client = client;
    this.producerId = producerId;
    this.observer = observer;
  }

  @Override
  public void start() {
    later(
        () -> {
          if (client.rests() && !stopped) {
            start();
          } else if (!stopped) {
            open = true;
            produce(1 + client.random().nextInt(BATCHES_MAX));
          }
        });
  }

  private void produce(int batchesLeft) {
    if (batchesLeft == 0 || stopped) {
      end(client.random().nextInt(ONE_IN_ABORTS) > 0);
      return;
    }
    int records = 1 + client.random().nextInt(RECORDS_MAX);
    ProducedBatch batch =
        ProducedBatch.transactional(producerId, epoch, sequence, records, client.nowMs());
    sequence += records;
    send(batch, batchesLeft - 1);
  }

  private void send(ProducedBatch batch, int batchesLeft) {
    Runnable failed =
        () -> {
          client.refreshLeader();
          later(
              client.random().nextInt(ONE_IN_ABORTS) == 0
                  ? () -> end(false)
                  : () -> send(batch, batchesLeft));
        };
    client.<AppendResult>askLeader(
        (broker, answer) -> broker.produce(client.partition(), batch.bytes(), answer),
        result -> {
          if (result.isStored()) {
            observer.acknowledged(client.partition(), batch.storedAs(result));
            acknowledged++;
            later(() -> produce(batchesLeft));
          } else {
            lastError = result.error();
            failed.run();
          }
        },
        failed);
  }

  private void end(boolean commit) {
    TransactionEnd end =
        new TransactionEnd(
            producerId,
            (short) (epoch + 1),
            0,
            commit,
            TransactionEnd.VERSION_WITH_EPOCH_PER_TRANSACTION);
    observer.decided(client.partition(), end);
    Runnable failed =
        () -> {
          client.refreshLeader();
          later(() -> end(commit));
        };
    client.<AppendResult>askLeader(
        (broker, answer) -> broker.endTransaction(client.partition(), end, answer),
        result -> {
          if (result.isStored()) {
            epoch = end.producerEpoch();
            sequence = 0;
            open = false;
            start();
          } else {
            lastError = result.error();
            failed.run();
          }
        },
        failed);
  }

  private void later(Runnable step) {
    client.afterMs(1 + client.random().nextInt(LINGER_MS), step);
  }

  @Override
  public void stop() {
    stopped = true;
  }

  @Override
  public boolean isDone() {
    return stopped && !open;
  }

  @Override
  public int acknowledged() {
    return acknowledged;
  }

  @Override
  public String describe() {
    return "transactional producer %d: in epoch %d, last error %s"
        .formatted(producerId, epoch, lastError);
  }
}
