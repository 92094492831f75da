package dev.ritsem.simulation;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.simulation.BrokerService.AtOffset;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/** The only client of a group. It commits rising offsets of one partition, and reads them back. */
final class CommittingConsumer implements SimulatedProducer {
  private static final int PAUSE_MS = 100;

  private final Client coordinator;
  private final String group;
  private final ClusterObserver observer;
  private long lastSent;
  private int acknowledged;
  private boolean stopped;
  private boolean readAfterStop;
  private boolean done;
  private ErrorCode lastError = ErrorCode.NONE;

  CommittingConsumer(Client client, String group, ClusterObserver observer) {
    this.coordinator = client.ofCoordinator(CoordinatorType.GROUP, group);
    this.group = group;
    this.observer = observer;
  }

  @Override
  public void start() {
    coordinator.afterMs(1 + coordinator.random().nextInt(PAUSE_MS), this::next);
  }

  /** After the stop it reads once and commits once, to show that the group works. */
  private void next() {
    if (!stopped && coordinator.rests()) {
      start();
    } else if (stopped ? readAfterStop : coordinator.random().nextBoolean()) {
      commit();
    } else {
      read();
    }
  }

  private void commit() {
    long offset = ++lastSent;
    boolean last = readAfterStop;
    observer.report(
        coordinator.partition(), (invariant, log) -> invariant.offsetSent(group, offset));
    coordinator.<ErrorCode>askLeader(
        (broker, answer) -> broker.commitOffset(group, coordinator.partition(), offset, answer),
        error -> {
          if (error != ErrorCode.NONE) {
            onFailure(error);
            return;
          }
          observer.report(
              coordinator.partition(),
              (invariant, log) -> invariant.offsetCommitted(group, offset));
          acknowledged++;
          done = last;
          if (!done) {
            start();
          }
        },
        () -> onFailure(ErrorCode.REQUEST_TIMED_OUT));
  }

  private void read() {
    boolean last = stopped;
    coordinator.<AtOffset>askLeader(
        (broker, answer) -> broker.fetchOffset(group, coordinator.partition(), answer),
        result -> {
          if (!result.succeeded()) {
            onFailure(result.error());
            return;
          }
          observer.report(
              coordinator.partition(),
              (invariant, log) -> invariant.offsetFetched(group, result.offset()));
          readAfterStop = last;
          start();
        },
        () -> onFailure(ErrorCode.REQUEST_TIMED_OUT));
  }

  private void onFailure(ErrorCode error) {
    lastError = error;
    coordinator.refreshLeader();
    start();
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
    return "%s: offset %d was sent, last error %s".formatted(group, lastSent, lastError);
  }
}
