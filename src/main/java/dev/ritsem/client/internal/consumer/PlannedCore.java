package dev.ritsem.client.internal.consumer;

import dev.ritsem.client.internal.cluster.OutgoingRequest;
import dev.ritsem.wire.transport.BrokerAddress;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * The core of a source without a group: it reads a {@link ReadPlan} and has no offsets to commit.
 */
public final class PlannedCore implements SourceCore {
  private final FetchCore fetch;
  private boolean ended;

  public PlannedCore(
      List<BrokerAddress> bootstrap,
      ReadPlan plan,
      FetchLimits limits,
      RandomGenerator random,
      long nowMs) {
    this.fetch = new FetchCore(bootstrap, plan, limits, random, nowMs);
  }

  @Override
  public FetchCore fetch() {
    return fetch;
  }

  @Override
  public @Nullable RuntimeException failure() {
    return fetch.failure();
  }

  @Override
  public Collection<? extends PartitionAssignment> assignments() {
    return fetch.assignments();
  }

  @Override
  public boolean isResolved() {
    return fetch.isResolved();
  }

  @Override
  public boolean seek(TopicPartition partition, Position position) {
    return fetch.seek(partition, position);
  }

  @Override
  public void restart(PartitionAssignment assignment, long next, long nowMs) {
    fetch.seek(assignment.partition(), new Position.Known(next));
  }

  @Override
  public void dismiss(PartitionAssignment assignment) {
    fetch.dismiss(assignment.partition());
  }

  @Override
  public boolean takeFlushWanted() {
    return false;
  }

  @Override
  public void stop(long nowMs) {
    ended = true;
  }

  @Override
  public void drain() {
    ended = true;
  }

  @Override
  public void end(long nowMs) {
    ended = true;
  }

  @Override
  public boolean isDone(long nowMs) {
    return ended || fetch.isDone();
  }

  @Override
  public @Nullable OutgoingRequest leave() {
    return null;
  }

  @Override
  public long lateCommits() {
    return 0;
  }

  @Override
  public void poll(long nowMs, Consumer<OutgoingRequest> out) {
    fetch.poll(nowMs, out);
  }

  @Override
  public long wakeAtMs() {
    return fetch.wakeAtMs();
  }

  @Override
  public void onResponse(OutgoingRequest request, ApiMessage response, long nowMs) {
    fetch.onResponse(request, response, nowMs);
  }

  @Override
  public void onFailure(OutgoingRequest request, Throwable failure, long nowMs) {
    fetch.onFailure(request, failure, nowMs);
  }
}
