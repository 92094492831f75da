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
import java.util.function.LongConsumer;

/** The body of a response in memory, which fails when it becomes larger than expected. */
public final class BoundedBody implements BodySubscriber<byte[]> {
  private final int bytesMax;
  private final AtomicLong progress;
  private final LongConsumer memory;
  private final CompletableFuture<byte[]> body = new CompletableFuture<>();
  private byte[] bytes = {};
  private int count;

  /**
   * @param progress counts the bytes that have arrived
   */
  public BoundedBody(int bytesMax, AtomicLong progress) {
    this(bytesMax, progress, bytes -> {});
  }

  private BoundedBody(int bytesMax, AtomicLong progress, LongConsumer memory) {
    this.bytesMax = bytesMax;
    this.memory = memory;
    this.progress = progress;
  }

  /** A body that also has a time limit, because the JDK's timeout covers only the headers. */
  public BoundedBody(int bytesMax, Duration timeout) {
    this(bytesMax, timeout, bytes -> {});
  }

  /**
   * A body that is also charged as it arrives, for a server that a client can name.
   *
   * @param memory is told of further bytes before they are allocated. If it throws, the body fails
   */
  public BoundedBody(int bytesMax, Duration timeout, LongConsumer memory) {
    this(bytesMax, new AtomicLong(), memory);
    var unused = body.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public CompletionStage<byte[]> getBody() {
    return body;
  }

  @Override
  public void onSubscribe(Subscription given) {
    Callbacks.onComplete(
        body,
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
        body.completeExceptionally(
            new IOException(
                String.format(Locale.ROOT, "the response has more than %,d bytes", bytesMax)));
        return;
      }
      if (more > bytes.length - count && !resize(Math.min(bytesMax, 2 * (count + more)))) {
        return;
      }
      buffer.get(bytes, count, more);
      count += more;
    }
  }

  /** False if the body has failed, now or before. */
  private boolean resize(int length) {
    if (body.isDone()) {
      return false;
    }
    try {
      // The last array is a smaller copy, which exists beside the buffer.
      memory.accept(length > bytes.length ? length - bytes.length : length);
    } catch (RuntimeException refusal) {
      body.completeExceptionally(refusal);
      return false;
    }
    bytes = Arrays.copyOf(bytes, length);
    return true;
  }

  @Override
  public void onError(Throwable failure) {
    body.completeExceptionally(failure);
  }

  @Override
  public void onComplete() {
    if (count == bytes.length || resize(count)) {
      body.complete(bytes);
    }
  }
}
