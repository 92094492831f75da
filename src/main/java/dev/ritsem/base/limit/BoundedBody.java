package dev.ritsem.base.limit;

import dev.ritsem.base.concurrent.Callbacks;
import java.io.IOException;
import java.net.http.HttpResponse.BodySubscriber;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow.Subscription;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** The body of a response in memory, which fails when it becomes larger than expected. */
public final class BoundedBody implements BodySubscriber<BoundedBody> {
  private final int bytesMax;
  private final AtomicLong progress;
  private final CompletableFuture<BoundedBody> end = new CompletableFuture<>();
  private byte[] bytes = {};
  private int count;

  /**
   * @param progress counts the bytes that have arrived
   */
  public BoundedBody(int bytesMax, AtomicLong progress) {
    this.bytesMax = bytesMax;
    this.progress = progress;
  }

  /** A body that also has a time limit, because the JDK's timeout covers only the headers. */
  public BoundedBody(int bytesMax, Duration timeout) {
    this(bytesMax, new AtomicLong());
    var _ = end.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public CompletionStage<BoundedBody> getBody() {
    return end;
  }

  /**
   * Hands over the complete body, once. An idle connection of the JDK's client keeps its first
   * response, which therefore must not keep the bytes.
   */
  public byte[] take() {
    byte[] body = count == bytes.length ? bytes : Arrays.copyOf(bytes, count);
    bytes = new byte[0];
    count = 0;
    return body;
  }

  @Override
  public void onSubscribe(Subscription given) {
    Callbacks.onComplete(
        end,
        (all, failure) -> {
          if (failure != null) {
            given.cancel();
          }
        });
    given.request(Long.MAX_VALUE);
  }

  @Override
  public void onNext(List<ByteBuffer> buffers) {
    for (ByteBuffer buffer : buffers) {
      int more = buffer.remaining();
      progress.addAndGet(more);
      if (more > bytesMax - count) {
        end.completeExceptionally(
            new IOException(
                String.format(Locale.ROOT, "the response has more than %,d bytes", bytesMax)));
        return;
      }
      if (end.isDone()) {
        return;
      }
      if (more > bytes.length - count) {
        bytes = Arrays.copyOf(bytes, Math.min(bytesMax, 2 * (count + more)));
      }
      buffer.get(bytes, count, more);
      count += more;
    }
  }

  @Override
  public void onError(Throwable failure) {
    end.completeExceptionally(failure);
  }

  @Override
  public void onComplete() {
    end.complete(this);
  }
}
