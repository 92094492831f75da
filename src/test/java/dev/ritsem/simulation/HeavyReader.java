package dev.ritsem.simulation;

import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.simulation.BrokerService.AtOffset;

/**
 * A second consumer of a partition, which also sends more timestamp searches at once than a broker
 * runs. After the stop, a whole burst must succeed.
 */
final class HeavyReader implements SimulatedProducer {
  private static final int BURST = LogView.TIME_LOOKUPS_MAX + 6;
  private static final int PAUSE_MS_MAX = 1_000;

  private final Client client;
  private final ClusterObserver observer;
  private final PollingConsumer consumer;
  private int pending;
  private boolean isLastBurst;
  private boolean stopped;
  private boolean hasSearched;

  HeavyReader(Client client, ClusterObserver observer) {
    this.client = client;
    this.observer = observer;
    this.consumer = new PollingConsumer(client, observer);
  }

  @Override
  public void start() {
    consumer.start();
    searchSoon();
  }

  private void searchSoon() {
    client.refreshLeader();
    client.afterMs(
        1 + client.random().nextInt(stopped ? PAUSE_MS_MAX / 10 : PAUSE_MS_MAX), this::searchAll);
  }

  private void searchAll() {
    isLastBurst = stopped;
    pending = BURST;
    for (int i = 0; i < BURST; i++) {
      long timestampMs = client.nowMs() - client.random().nextLong(Simulation.FAULTS_MS);
      client.<AtOffset>askLeader(
          (broker, answer) -> broker.listOffset(client.partition(), timestampMs, answer),
          found -> {
            if (!client.isObsolete()) {
              observer.report(
                  client.partition(),
                  (invariant, log) -> invariant.foundByTime(log, timestampMs, found.offset()));
            }
            // A client sometimes asks the wrong broker on purpose.
            ended(found.succeeded() || found.leaderEpoch() == BrokerService.NOT_LEADING);
          },
          () -> ended(false));
    }
  }

  private void ended(boolean succeeded) {
    isLastBurst &= succeeded;
    if (--pending == 0) {
      hasSearched = isLastBurst;
      if (!hasSearched) {
        searchSoon();
      }
    }
  }

  @Override
  public void stop() {
    stopped = true;
    consumer.settle();
  }

  @Override
  public boolean isDone() {
    return hasSearched && consumer.offset() >= observer.logOf(client.partition()).endOffset();
  }

  @Override
  public int acknowledged() {
    return 0;
  }

  @Override
  public String describe() {
    return hasSearched ? "a heavy reader is at offset " + consumer.offset() : "searches fail";
  }
}
