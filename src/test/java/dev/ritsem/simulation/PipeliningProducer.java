package dev.ritsem.simulation;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.simulation.BrokerService.AtOffset;
import dev.ritsem.simulation.invariant.RefusedBatchesMayComeAgain;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An idempotent producer that behaves as librdkafka's: it sends up to five batches over one
 * connection without waiting. After an error it waits for the answers to all of them, and then
 * sends everything again, pipelined as before. When the leader has changed, a new batch sometimes
 * overtakes the refused ones.
 *
 * <p>What librdkafka does upon a final error, {@link RefusedBatchesMayComeAgain} rules out.
 */
final class PipeliningProducer implements SimulatedProducer {
  private static final int IN_FLIGHT_MAX = 5;
  private static final int RECORDS_MAX = 3;
  private static final int LINGER_MS = 12;
  private static final int BACKOFF_MS = 60;
  private static final int TIMEOUT_MS = 1_500;
  private static final int ONE_IN_OVERTAKING = 3;

  private final Client client;
  private final long producerId;
  private final ClusterObserver observer;

  /** Not acknowledged yet, in order of their sequences. */
  private final List<ProducedBatch> outstanding = new ArrayList<>();

  /** The batches that the present connection carries. */
  private final Set<ProducedBatch> inFlight = new HashSet<>();

  private @Nullable ClientLink connection;
  private int produced;
  private int nextSequence;
  private int acknowledged;

  /** An error came: nothing is sent before all answers are there. */
  private boolean draining;

  private ErrorCode lastError = ErrorCode.NONE;
  private boolean stopped;

  PipeliningProducer(Client client, long producerId, ClusterObserver observer) {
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
  public boolean isDone() {
    return stopped && outstanding.isEmpty();
  }

  @Override
  public String describe() {
    return "pipelining producer %d: %d batches acknowledged, outstanding sequences %s, last error %s"
        .formatted(
            producerId,
            acknowledged,
            outstanding.stream().map(ProducedBatch::sequence).toList(),
            lastError);
  }

  private void produce() {
    if (stopped) {
      return;
    }
    if (!client.rests() && !draining && outstanding.size() < IN_FLIGHT_MAX) {
      sendNext();
    }
    client.afterMs(1 + client.random().nextInt(LINGER_MS), this::produce);
  }

  private boolean mayOvertake() {
    return !stopped && client.hadOtherLeaders() && outstanding.size() < IN_FLIGHT_MAX;
  }

  private void sendNext() {
    int records = 1 + client.random().nextInt(RECORDS_MAX);
    ProducedBatch batch =
        new ProducedBatch(
            producerId, produced++, nextSequence, records, client.nowMs(), client.padding());
    nextSequence += records;
    outstanding.add(batch);
    send(batch);
  }

  private void send(ProducedBatch batch) {
    if (connection == null) {
      ClientLink[] opened = {null};
      opened[0] = client.connect(() -> onBroken(opened[0]));
      connection = opened[0];
    }
    ClientLink through = connection;
    inFlight.add(batch);
    through.<AtOffset>ask(
        (broker, answer) -> broker.produce(client.partition(), null, batch.bytes(), answer),
        result -> {
          if (connection == through) {
            onAnswer(batch, result);
          }
        });
    client.afterMs(
        TIMEOUT_MS,
        () -> {
          if (connection == through && inFlight.contains(batch)) {
            through.close();
            onBroken(through);
          }
        });
  }

  private void onAnswer(ProducedBatch batch, AtOffset result) {
    inFlight.remove(batch);
    if (result.succeeded() || result.error() == ErrorCode.DUPLICATE_SEQUENCE_NUMBER) {
      observer.answered(client.partition(), batch, result);
      // Earlier batches are stored too, even if the producer received an error for them.
      while (!outstanding.isEmpty() && outstanding.get(0).number() <= batch.number()) {
        outstanding.remove(0);
        acknowledged++;
      }
    } else {
      lastError = result.error();
      draining = true;
      observer.refused(client.partition(), producerId, batch.sequence(), result.error());
    }
    goOnOnceDrained();
  }

  private void onBroken(@Nullable ClientLink broken) {
    if (connection == broken) {
      inFlight.clear();
      draining = true;
      goOnOnceDrained();
    }
  }

  private void goOnOnceDrained() {
    if (!draining || !inFlight.isEmpty()) {
      return;
    }
    if (connection != null) {
      connection.close();
      connection = null;
    }
    client.refreshLeader();
    client.afterMs(
        BACKOFF_MS + client.random().nextInt(BACKOFF_MS),
        () -> {
          if (mayOvertake() && client.random().nextInt(ONE_IN_OVERTAKING) == 0) {
            sendNext();
          } else {
            draining = false;
            List.copyOf(outstanding).forEach(this::send);
          }
        });
  }
}
