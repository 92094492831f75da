package dev.ritsem.broker.replication.role;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.replication.fetch.FollowedPartition;
import dev.ritsem.broker.replication.fetch.FollowerFetchRequest;
import org.jspecify.annotations.Nullable;

/** Keeps what a follower requests. */
public final class FollowerLink implements FollowedPartition {
  private @Nullable FollowerFetchRequest request;
  private boolean cancelled;

  @Override
  public void fetch(FollowerFetchRequest next) {
    assertThat(request).as("one request at a time").isNull();
    request = next;
  }

  /** The request that was sent since the last call, or null. */
  public @Nullable FollowerFetchRequest take() {
    FollowerFetchRequest sent = request;
    request = null;
    return sent;
  }

  @Override
  public void cancel() {
    cancelled = true;
  }

  boolean isCancelled() {
    return cancelled;
  }
}
