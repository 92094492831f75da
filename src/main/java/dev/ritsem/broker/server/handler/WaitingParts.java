package dev.ritsem.broker.server.handler;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.wire.protocol.ResponseEncoder;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import org.apache.kafka.common.protocol.Message;

/**
 * Charges and limits the finished parts of one response, which keep state alive that may be
 * replaced while they wait for the others. The last part does not wait and may have any size, so a
 * client that asks again for the refused ones gets all in the end. Thread-safe.
 *
 * @param <K> what a part is about
 * @param <T> a part; each is either refused or kept, once
 */
public final class WaitingParts<K, T extends Message> {
  private static final long BYTES_MAX = OperationLimit.WAITING_PARTS.bytes();
  private static final Refusal NO_ROOM =
      new Refusal(
          ErrorCode.COORDINATOR_NOT_AVAILABLE, "The response is full. Ask again for the rest.");

  private final AtomicInteger unfinished;
  private final AtomicLong freeBytes = new AtomicLong(BYTES_MAX);
  private final Reply reply;
  private final short version;
  private final BiFunction<K, Refusal, T> refused;

  public WaitingParts(int count, Reply reply, short version, BiFunction<K, Refusal, T> refused) {
    this.unfinished = new AtomicInteger(count);
    this.reply = reply;
    this.version = version;
    this.refused = refused;
  }

  /** A part with an error, which holds no state. */
  public T refuse(K id, Refusal refusal) {
    unfinished.decrementAndGet();
    return refused.apply(id, refusal);
  }

  /**
   * Returns the part, or one with an error if it has to wait and does not fit, or if the client has
   * gone: the budget can only close a connection, so that must end the growth.
   */
  public T keep(K id, T part) {
    if (reply.isAbandoned()) {
      return refuse(id, NO_ROOM);
    }
    if (unfinished.decrementAndGet() == 0) {
      return part;
    }
    long bytes = ResponseEncoder.objectBytesOfPart(part, version, freeBytes.get());
    if (freeBytes.getAndUpdate(free -> bytes <= free ? free - bytes : free) < bytes) {
      return refused.apply(id, NO_ROOM);
    }
    reply.hold(bytes);
    return part;
  }

  /** Takes the charge back when all parts are there: the response is charged by itself. */
  public void release() {
    reply.hold(freeBytes.getAndSet(BYTES_MAX) - BYTES_MAX);
  }
}
