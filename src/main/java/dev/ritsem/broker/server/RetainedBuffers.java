package dev.ritsem.broker.server;

import dev.ritsem.wire.transport.ConnectionMemory;
import dev.ritsem.wire.transport.DirectPool;
import io.netty.buffer.ByteBuf;
import java.util.IdentityHashMap;
import java.util.Objects;

/**
 * The buffers in which the pending requests of a connection lie. A small request keeps the whole
 * buffer into which it was read, so that is charged, once for all requests in it. A large one is
 * charged what its buffer takes beyond its length. Used on the event loop.
 */
final class RetainedBuffers {
  private final ConnectionMemory memory;

  /** The number of requests in each buffer that is at least twice as large as they are. */
  private final IdentityHashMap<ByteBuf, Integer> requests = new IdentityHashMap<>(2);

  RetainedBuffers(ConnectionMemory memory) {
    this.memory = memory;
  }

  /** Keeps a frame's buffer until the result is run. */
  Runnable retain(ByteBuf holder, int frameBytes) {
    ByteBuf whole = Objects.requireNonNullElse(holder.unwrap(), holder);
    int bytes = DirectPool.bytesTaken(whole.capacity());
    holder.retain();
    if (whole.capacity() < 2L * frameBytes) {
      return chargeUntilRelease(holder, DirectPool.bytesTaken(frameBytes) - frameBytes);
    }
    if (requests.merge(whole, 1, Integer::sum) == 1) {
      memory.reserve(bytes);
    }
    return () -> {
      if (requests.computeIfPresent(whole, (same, count) -> count == 1 ? null : count - 1)
          == null) {
        memory.release(bytes);
      }
      holder.release();
    };
  }

  private Runnable chargeUntilRelease(ByteBuf holder, int bytes) {
    if (bytes == 0) {
      return holder::release;
    }
    memory.reserve(bytes);
    return () -> {
      memory.release(bytes);
      holder.release();
    };
  }
}
