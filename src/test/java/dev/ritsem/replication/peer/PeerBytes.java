package dev.ritsem.replication.peer;

import java.io.IOException;
import java.io.UncheckedIOException;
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

  public static ByteBuffer ping() {
    ByteBuffer frame = frame(PeerFrame.PING_BYTES);
    PeerFrame.writePing(frame);
    return withoutLength(frame);
  }

  /** Takes the answer's records, and releases them. */
  public static ByteBuffer answer(long fetchId, FollowerFetchResponse answer) {
    ByteBuffer records = ByteBuffer.allocate(0);
    if (answer instanceof FollowerFetchResponse.Records with) {
      try {
        records = with.records().toByteBuffer();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    ByteBuffer frame = frame(PeerFrame.TO_FOLLOWER_BYTES_MAX + records.remaining());
    PeerFrame.writeAnswer(frame, fetchId, answer);
    frame.put(records.duplicate());
    if (answer instanceof FollowerFetchResponse.Records with) {
      with.records().release();
    }
    return withoutLength(frame);
  }

  private static ByteBuffer frame(int bytes) {
    return ByteBuffer.allocate(PeerFrame.LENGTH_BYTES + bytes);
  }

  private static ByteBuffer withoutLength(ByteBuffer frame) {
    return frame.flip().position(PeerFrame.LENGTH_BYTES).slice();
  }
}
