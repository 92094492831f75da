package dev.ritsem.tier.storage;

import java.io.IOException;
import java.net.http.HttpResponse.BodySubscriber;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow.Subscription;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The body of a response in memory, which fails when it becomes larger than expected. */
final class BoundedBody implements BodySubscriber<byte[]> {
  private final int bytesMax;
  private final AtomicLong progress;
  private final CompletableFuture<byte[]> body = new CompletableFuture<>();
  private @Nullable Subscription subscription;
  private byte[] bytes = {};
  private int count;

  /**
   * @param progress counts the bytes that have arrived
   */
  BoundedBody(int bytesMax, AtomicLong progress) {
    this.bytesMax = bytesMax;
    this.progress = progress;
  }

  @Override
  public CompletionStage<byte[]> getBody() {
    return body;
  }

  @Override
  public void onSubscribe(Subscription given) {
    subscription = given;
    given.request(Long.MAX_VALUE);
  }

  @Override
  public void onNext(List<ByteBuffer> buffers) {
    for (ByteBuffer buffer : buffers) {
      int more = buffer.remaining();
      progress.addAndGet(more);
      if (more > bytesMax - count) {
        if (subscription != null) {
          subscription.cancel();
        }
        body.completeExceptionally(
            new IOException("the response has more than %,d bytes".formatted(bytesMax)));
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
    body.completeExceptionally(failure);
  }

  @Override
  public void onComplete() {
    body.complete(Arrays.copyOf(bytes, count));
  }
}
