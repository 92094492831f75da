package dev.ritsem.broker.replication.role;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.replication.fetch.FollowedPartition;
import dev.ritsem.broker.replication.fetch.FollowerFetchRequest;
import dev.ritsem.broker.replication.fetch.FollowerFetchResponse;
import dev.ritsem.testing.Patience;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Keeps what a follower requests. */
public final class FollowerLink implements FollowedPartition {
  private volatile @Nullable FollowerFetchRequest request;
  private boolean cancelled;

  @Override
  public void fetch(FollowerFetchRequest next) {
    assertThat(request).as("one request at a time").isNull();
    request = next;
  }

  /** The response of a leader that waits for the next request before it sends more. */
  static FollowerFetchResponse responseTo(FollowerFetchRequest fetch, LogView view, int maxBytes) {
    return withoutStream(LeaderResponse.to(fetch, view, maxBytes));
  }

  /** The same response, but its records end the request. */
  public static FollowerFetchResponse withoutStream(FollowerFetchResponse response) {
    return response instanceof FollowerFetchResponse.Records found
        ? new FollowerFetchResponse.Records(
            found.topicId(),
            found.partition(),
            found.leaderEpoch(),
            found.highWatermark(),
            found.logStartOffset(),
            found.logEndOffset(),
            found.records())
        : response;
  }

  /** Waits until a follower on another thread has sent a request. */
  public FollowerFetchRequest await() {
    Patience.await("the follower fetches", () -> request != null);
    return Objects.requireNonNull(take());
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
