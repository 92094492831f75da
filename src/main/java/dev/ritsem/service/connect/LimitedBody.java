package dev.ritsem.service.connect;

import java.io.IOException;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;

/** The body of a response, which fails when it becomes too long. */
final class LimitedBody implements BodySubscriber<byte[]> {
  private final BodySubscriber<byte[]> body = BodySubscribers.ofByteArray();
  private final int bytesMax;
  private long bytes;
  private Flow.Subscription subscription = new NoSubscription();

  /** Before the first byte. */
  private static final class NoSubscription implements Flow.Subscription {
    @Override
    public void request(long parts) {
      throw new IllegalStateException("not subscribed");
    }

    @Override
    public void cancel() {
      // Nothing was requested.
    }
  }

  LimitedBody(int bytesMax) {
    this.bytesMax = bytesMax;
  }

  @Override
  public void onSubscribe(Flow.Subscription begun) {
    subscription = begun;
    body.onSubscribe(begun);
  }

  @Override
  public void onNext(List<ByteBuffer> parts) {
    bytes += parts.stream().mapToInt(ByteBuffer::remaining).sum();
    if (bytes > bytesMax) {
      subscription.cancel();
      body.onError(
          new IOException(String.format(Locale.ROOT, "the response exceeds %,d bytes", bytesMax)));
    } else {
      body.onNext(parts);
    }
  }

  @Override
  public void onError(Throwable failure) {
    body.onError(failure);
  }

  @Override
  public void onComplete() {
    body.onComplete();
  }

  @Override
  public CompletionStage<byte[]> getBody() {
    return body.getBody();
  }
}
