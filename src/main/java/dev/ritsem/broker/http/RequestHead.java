package dev.ritsem.broker.http;

import dev.ritsem.base.limit.SharedBudget;
import io.netty.handler.codec.http.HttpRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Charges the decoded headers and parameters of a request, which take several times as much memory
 * as the client has sent. Thread-safe.
 */
record RequestHead(long bytes, SharedBudget<String> budget, UserLimit pending)
    implements PendingWork {
  private static final int HEADER_BYTES = 150;
  private static final int PARAMETER_BYTES = 180;

  /** As it came, as a path or query, and decoded to characters of two bytes. */
  private static final int URI_COPIES = 4;

  /** Such a head is never refused: the number of pending requests bounds them. */
  private static final int ORDINARY_BYTES_MAX = 8_192;

  static RequestHead of(HttpRequest request, SharedBudget<String> budget, UserLimit pending) {
    long parameters = request.uri().chars().filter(one -> one == '&' || one == ';').count();
    long bytes =
        (URI_COPIES * (long) request.uri().length())
            + (PARAMETER_BYTES * Math.min(parameters, HttpConnection.PARAMETERS_MAX));
    for (var headers = request.headers().iteratorCharSequence(); headers.hasNext(); ) {
      var header = headers.next();
      bytes += HEADER_BYTES + (2L * header.getKey().length()) + header.getValue().length();
    }
    return new RequestHead(bytes, budget, pending);
  }

  /**
   * Charges the head while work keeps it that does not end with the connection.
   *
   * @throws HttpException if it is large, and the user or all users hold too much
   */
  SharedBudget<String>.Claim pin(String user) {
    return bytes <= ORDINARY_BYTES_MAX
        ? budget.pin(user, bytes)
        : UserMemory.orRefuse(budget.tryPinSparingReserve(user, bytes));
  }

  @Override
  public <T> CompletionStage<T> during(String user, Supplier<CompletionStage<T>> work) {
    return pending.during(
        user,
        () -> {
          SharedBudget<String>.Claim claim = pin(user);
          return CompletableFuture.completedFuture(claim)
              .thenCompose(pinned -> work.get())
              .whenComplete((done, failure) -> claim.release());
        });
  }
}
