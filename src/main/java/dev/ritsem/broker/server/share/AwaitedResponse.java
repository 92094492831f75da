package dev.ritsem.broker.server.share;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.ResponseCallback;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A coordinator's response as a future; an error is a {@link WireException}. */
final class AwaitedResponse<R> extends CompletableFuture<R> implements ResponseCallback<R> {
  @Override
  public void send(R response) {
    complete(response);
  }

  @Override
  public void refuse(ErrorCode error, @Nullable String message) {
    completeExceptionally(new WireException(error, message == null ? error.name() : message));
  }
}
