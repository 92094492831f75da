package dev.ritsem.broker.http;

import dev.ritsem.base.limit.SharedBudget;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The body of one request. Its bytes belong to a budget that all users share. Until a handler gets
 * them, the budget can take them back, so nothing else may refer to them; then they are pinned. On
 * the event loop, except for {@link #handOver}.
 */
final class HttpBody {
  /** What a client gets before it has sent anything. */
  private static final int FIRST_BYTES_MAX = 131_072;

  private static final int FIRST_BYTES = 8_192;

  /** Every part takes time on the event loop that all HTTP clients share. */
  private static final int FREE_PARTS = 1_000;

  private static final int PART_BYTES_MIN = 64;

  /** Such a body is never refused: the number of pending requests bounds them. */
  private static final int SMALL_BYTES_MAX = 8_192;

  private final int bytesMax;

  /** The length that the client has announced; 0 if it has not. */
  private final int announced;

  private final SharedBudget<String>.Claim claim;
  private final CompletableFuture<Integer> whole = new CompletableFuture<>();

  /** The whole body while it waits for its handler; null before and after. */
  private final AtomicReference<byte @Nullable []> waiting = new AtomicReference<>();

  /** The body while it arrives. Only the first {@code length} bytes have a meaning. */
  private byte[] bytes = {};

  private int length;
  private int parts;

  /**
   * @param announced the length in the headers of the request; 0 if they have none
   */
  HttpBody(int bytesMax, int announced, SharedBudget<String>.Claim claim) {
    this.bytesMax = bytesMax;
    this.announced = announced;
    this.claim = claim;
  }

  /** Takes the next part. */
  void add(HttpContent part) {
    ByteBuf content = part.content();
    int more = content.readableBytes();
    if (more > bytesMax - length) {
      whole.completeExceptionally(HttpException.tooLong(bytesMax));
      return;
    }
    if (++parts > FREE_PARTS + length / PART_BYTES_MIN) {
      whole.completeExceptionally(
          HttpException.badRequest("the body comes in too many tiny parts; send larger chunks"));
      return;
    }
    reserve(length + more);
    if (claim.isLost()) {
      release();
      return;
    }
    content.readBytes(bytes, length, more);
    length += more;
    if (part instanceof LastHttpContent) {
      waiting.set(length == bytes.length ? bytes : Arrays.copyOf(bytes, length));
      bytes = new byte[0];
      whole.complete(length);
    }
  }

  private void reserve(int needed) {
    if (needed > bytes.length) {
      int first = announced == 0 ? FIRST_BYTES : Math.min(announced, FIRST_BYTES_MAX);
      int more = Math.max(first, bytes.length * 2);
      int size = Math.max(needed, Math.min(more, needed <= announced ? announced : bytesMax));
      claim.add(size - bytes.length);
      bytes = claim.isLost() ? bytes : Arrays.copyOf(bytes, size);
    }
  }

  /** The length once all bytes are there, or an {@link HttpException}. */
  CompletionStage<Integer> whole() {
    return whole;
  }

  /**
   * Gives the whole body to a handler, which may keep it until it ends, even if the client leaves.
   * Thread-safe.
   *
   * @throws HttpException if the body has been released, or the user or all users hold too much
   */
  <T> CompletionStage<T> handOver(
      SharedBudget<String> budget, String user, Function<byte[], CompletionStage<T>> handler) {
    byte[] taken = waiting.getAndSet(null);
    if (taken == null) {
      throw HttpException.disconnected();
    }
    claim.release();
    SharedBudget<String>.Claim pinned =
        taken.length <= SMALL_BYTES_MAX
            ? budget.pin(user, taken.length)
            : UserMemory.orRefuse(budget.tryPin(user, taken.length));
    return CompletableFuture.completedFuture(taken)
        .thenCompose(handler)
        .whenComplete((done, failure) -> pinned.release());
  }

  boolean isComplete() {
    return whole.isDone();
  }

  /** Drops the bytes, unless a handler has them. */
  void release() {
    claim.release();
    waiting.set(null);
    bytes = new byte[0];
    whole.completeExceptionally(HttpException.disconnected());
  }
}
