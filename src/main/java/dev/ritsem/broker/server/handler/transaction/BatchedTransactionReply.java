package dev.ritsem.broker.server.handler.transaction;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.transaction.AddPartitionsResult;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.handler.RequestDeadline;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The callback of one transaction in a broker's AddPartitionsToTxn. All users share such requests
 * and their connection, so none may wait long for the turn of one user. The wait for a commit is
 * not limited here: it is the same for all, and a retry would need another commit.
 */
final class BatchedTransactionReply implements ResponseCallback<AddPartitionsResult> {
  /** As long as a load holds requests, and as the longest rest of an account. */
  private static final long UNDECIDED_MS_MAX = 2_000;

  private final ResponseCallback<AddPartitionsResult> part;
  private final CompletableFuture<Boolean> decided = new CompletableFuture<>();
  private final CompletableFuture<Void> givenUp = new CompletableFuture<>();

  BatchedTransactionReply(ResponseCallback<AddPartitionsResult> part) {
    this.part = part;
  }

  /**
   * Has the producer retry unless the coordinator decides soon. A request that still waits for its
   * turn is dropped. One that has begun may add its partitions all the same, as after any lost
   * response.
   */
  void refuseIfLate(RequestContext context) {
    Callbacks.onSuccess(
        RequestDeadline.within(UNDECIDED_MS_MAX, context, decided, false),
        isInTime -> {
          if (!isInTime) {
            givenUp.complete(null);
            part.refuse(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, null);
          }
        });
  }

  @Override
  public void whenGivenUp(Runnable action) {
    Callbacks.onSuccess(givenUp, action);
  }

  @Override
  public String account() {
    return part.account();
  }

  @Override
  public void awaitsCommit() {
    decided.complete(true);
  }

  /** A broker has few requests in flight, and their responses are no larger. */
  @Override
  public boolean isUrgent() {
    return true;
  }

  @Override
  public boolean isBatched() {
    return true;
  }

  @Override
  public void send(AddPartitionsResult response) {
    decided.complete(true);
    part.send(response);
  }

  @Override
  public void refuse(ErrorCode error, @Nullable String message) {
    decided.complete(true);
    part.refuse(error, message);
  }
}
