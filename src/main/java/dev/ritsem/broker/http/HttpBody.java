package dev.ritsem.broker.http;

import dev.ritsem.base.limit.SharedBudget;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The body of one request while it arrives. Its bytes belong to a budget that all users share, from
 * the first byte until the response. On the event loop.
 */
final class HttpBody {
  /** What a client gets before it has sent anything. */
  private static final int FIRST_BYTES_MAX = 131_072;

  private static final int FIRST_BYTES = 8_192;

  /** Every part takes time on the event loop that all HTTP clients share. */
  private static final int FREE_PARTS = 1_000;

  private static final int PART_BYTES_MIN = 64;

  private final int bytesMax;

  /** The length that the client has announced; 0 if it has not. */
  private final int announced;

  private final SharedBudget<String>.Claim claim;
  private final CompletableFuture<byte[]> whole = new CompletableFuture<>();

  /** Only the first {@code length} bytes have a meaning. */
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
      whole.complete(length == bytes.length ? bytes : Arrays.copyOf(bytes, length));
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

  /** All bytes, or an {@link HttpException}. */
  CompletionStage<byte[]> whole() {
    return whole;
  }

  boolean isComplete() {
    return whole.isDone();
  }

  /** The bytes are not needed any more. */
  void release() {
    claim.release();
    bytes = new byte[0];
    whole.completeExceptionally(HttpException.disconnected());
  }
}
