package dev.ritsem.broker.replication.fetch;

import dev.ritsem.wire.record.RecordsSlice;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Frames as whole buffers without their lengths, as the receiving session takes them. */
public final class PeerBytes {
  private PeerBytes() {}

  public static ByteBuffer fetch(long fetchId, FollowerFetchRequest fetch) {
    ByteBuffer frame = frame(PeerFrame.bytesOf(fetch));
    PeerFrame.writeFetch(frame, fetchId, fetch);
    return withoutLength(frame);
  }

  public static ByteBuffer forget(long fetchId, FollowerFetchRequest fetch) {
    ByteBuffer frame = frame(PeerFrame.FORGET_BYTES);
    PeerFrame.writeForget(frame, fetchId, fetch.topicId(), fetch.partition());
    return withoutLength(frame);
  }

  public static ByteBuffer memory(boolean isShort) {
    ByteBuffer frame = frame(PeerFrame.MEMORY_BYTES);
    PeerFrame.writeMemory(frame, isShort);
    return withoutLength(frame);
  }

  public static ByteBuffer ping() {
    ByteBuffer frame = frame(PeerFrame.PING_BYTES);
    PeerFrame.writePing(frame);
    return withoutLength(frame);
  }

  /**
   * Takes the answer's payload, and releases it.
   *
   * @throws IOException if the records cannot be read
   */
  public static ByteBuffer answer(long fetchId, FollowerFetchResponse answer) throws IOException {
    RecordsSlice payload = answer.payload();
    try {
      ByteBuffer frame = frame(PeerFrame.TO_FOLLOWER_BYTES_MAX + payload.sizeInBytes());
      PeerFrame.writeAnswer(frame, fetchId, answer);
      return withoutLength(frame.put(payload.toByteBuffer().duplicate()));
    } finally {
      payload.release();
    }
  }

  private static ByteBuffer frame(int bytes) {
    return ByteBuffer.allocate(PeerFrame.LENGTH_BYTES + bytes);
  }

  private static ByteBuffer withoutLength(ByteBuffer frame) {
    return frame.flip().position(PeerFrame.LENGTH_BYTES).slice();
  }
}
