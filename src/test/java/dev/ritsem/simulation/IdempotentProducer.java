package dev.ritsem.simulation;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.simulation.BrokerService.AtOffset;
import java.util.ArrayList;
import java.util.List;

/**
 * An idempotent producer with acks=all, like Kafka's: at most five batches in flight. Failed
 * batches are repeated unchanged, in order and one at a time, after all earlier ones are
 * acknowledged; until then it sends no new ones.
 */
final class IdempotentProducer implements SimulatedProducer {
  private static final int IN_FLIGHT_MAX = 5;
  private static final int RECORDS_MAX = 3;
  private static final int LINGER_MS = 30;
  private static final int BACKOFF_MS = 60;

  private final Client client;
  private final long producerId;
  private final ClusterObserver observer;

  /** Sent or to be sent again, in order of their sequences. */
  private final List<Batch> outstanding = new ArrayList<>();

  private int produced;
  private int nextSequence;
  private int acknowledged;
  private boolean backingOff;
  private ErrorCode lastError = ErrorCode.NONE;
  private boolean stopped;

  IdempotentProducer(Client client, long producerId, ClusterObserver observer) {
    this.client = client;
    this.producerId = producerId;
    this.observer = observer;
  }

  @Override
  public void start() {
    client.afterMs(client.random().nextInt(LINGER_MS), this::produce);
  }

  @Override
  public void stop() {
    stopped = true;
  }

  @Override
  public int acknowledged() {
    return acknowledged;
  }

  @Override
  public String describe() {
    return "producer %d: %d batches acknowledged, outstanding sequences %s, last error %s"
        .formatted(
            producerId,
            acknowledged,
            outstanding.stream().map(Batch::sequence).toList(),
            lastError);
  }

  @Override
  public boolean isDone() {
    return stopped
        && (outstanding.isEmpty() || observer.hasRepeatedSequence(client.partition(), producerId));
  }

  private void produce() {
    if (stopped) {
      return;
    }
    if (!client.rests() && hasRoom() && outstanding.stream().noneMatch(Batch::isToBeSentAgain)) {
      Batch batch = newBatch();
      outstanding.add(batch);
      send(batch);
    }
    client.afterMs(1 + client.random().nextInt(LINGER_MS), this::produce);
  }

  /**
   * A log knows the last five batches of a producer: an older one that is sent again, because its
   * answer was lost, would not be recognised.
   */
  private boolean hasRoom() {
    return outstanding.isEmpty() || produced - outstanding.get(0).number() < IN_FLIGHT_MAX;
  }

  private Batch newBatch() {
    int records = 1 + client.random().nextInt(RECORDS_MAX);
    Batch batch =
        new Batch(
            new ProducedBatch(
                producerId, produced++, nextSequence, records, client.nowMs(), client.padding()));
    nextSequence += records;
    return batch;
  }

  private void send(Batch batch) {
    client.<AtOffset>askLeader(
        (broker, answer) ->
            broker.produce(client.partition(), null, batch.produced.bytes(), answer),
        result -> onAnswer(batch, result),
        () -> sendAgainLater(batch));
  }

  private void onAnswer(Batch batch, AtOffset result) {
    if (result.succeeded() || result.error() == ErrorCode.DUPLICATE_SEQUENCE_NUMBER) {
      // The answer to an earlier attempt is as much of a promise as the first one.
      observer.answered(client.partition(), batch.produced, result);
      onAcknowledged(batch);
    } else {
      lastError = result.error();
      sendAgainLater(batch);
    }
  }

  private void onAcknowledged(Batch batch) {
    if (outstanding.remove(batch)) {
      acknowledged++;
      sendAgain();
    }
  }

  private void sendAgainLater(Batch failed) {
    failed.isToBeSentAgain = true;
    if (!backingOff) {
      backingOff = true;
      client.refreshLeader();
      client.afterMs(
          BACKOFF_MS + client.random().nextInt(BACKOFF_MS),
          () -> {
            backingOff = false;
            sendAgain();
          });
    }
  }

  private void sendAgain() {
    if (!backingOff && !outstanding.isEmpty() && outstanding.get(0).isToBeSentAgain) {
      Batch first = outstanding.get(0);
      first.isToBeSentAgain = false;
      send(first);
    }
  }

  private static final class Batch {
    private final ProducedBatch produced;
    private boolean isToBeSentAgain;

    Batch(ProducedBatch produced) {
      this.produced = produced;
    }

    int number() {
      return produced.number();
    }

    int sequence() {
      return produced.sequence();
    }

    boolean isToBeSentAgain() {
      return isToBeSentAgain;
    }
  }
}
