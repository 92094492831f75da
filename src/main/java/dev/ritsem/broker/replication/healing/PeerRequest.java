package dev.ritsem.broker.replication.healing;

import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.broker.replication.fetch.FollowedPartition;
import dev.ritsem.broker.replication.fetch.FollowerFetchListener;
import dev.ritsem.broker.replication.fetch.FollowerFetchRequest;
import dev.ritsem.broker.replication.fetch.FollowerFetchResponse;
import dev.ritsem.broker.replication.fetch.LeaderLink;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A single request to the replica on another broker, outside of replication. */
final class PeerRequest<T> implements FollowerFetchListener {
  private final CompletableFuture<Void> connected = new CompletableFuture<>();
  private final CompletableFuture<T> result = new CompletableFuture<>();
  private final Function<FollowerFetchResponse, T> reader;
  private final T unanswered;

  private PeerRequest(Function<FollowerFetchResponse, T> reader, T unanswered) {
    this.reader = reader;
    this.unanswered = unanswered;
  }

  /**
   * Sends a request as soon as the link is connected. A caller that stops waiting completes the
   * result, which withdraws the request.
   *
   * @param reader must copy what it needs of the response's records
   * @param unanswered the result if the connection is lost
   */
  static <T> CompletableFuture<T> send(
      LeaderLink peer,
      FollowerFetchRequest fetch,
      Function<FollowerFetchResponse, T> reader,
      T unanswered) {
    PeerRequest<T> request = new PeerRequest<>(reader, unanswered);
    FollowedPartition link = peer.follow(fetch.topicId(), fetch.partition(), request);
    Callbacks.onSuccess(request.connected, () -> link.fetch(fetch));
    Callbacks.onSuccess(request.result, link::cancel);
    return request.result;
  }

  @Override
  public void linkUp() {
    connected.complete(null);
  }

  @Override
  public void linkDown() {
    result.complete(unanswered);
  }

  @Override
  public void answered(
      FollowerFetchRequest fetch, FollowerFetchResponse response, Runnable release) {
    try {
      if (response.endsFetch()) {
        result.complete(reader.apply(response));
      }
    } finally {
      release.run();
    }
  }
}
