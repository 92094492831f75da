package dev.ritsem.broker.replication.fetch;

import java.util.ArrayDeque;

/**
 * The responses of a stream that the leader has sent and the follower has not confirmed. They are
 * limited by the follower's demand in bytes, and by their number.
 */
final class SendWindow {
  /** Each response costs the follower a message and a buffer, however small it is. */
  static final int RESPONSES_MAX = 64;

  /** What a full window takes on the leader. */
  static final int HEAP_BYTES_MAX = 32 * RESPONSES_MAX;

  /**
   * @param offset an offset of its first batch
   */
  private record Response(long offset, int bytes) {}

  private final ArrayDeque<Response> unconfirmed = new ArrayDeque<>(2);
  private long unconfirmedBytes;
  private long nextOffset;

  SendWindow(long firstOffset) {
    this.nextOffset = firstOffset;
  }

  /** An offset of the next batch to send. */
  long nextOffset() {
    return nextOffset;
  }

  /** How much may be sent now, if the follower accepts so many unconfirmed bytes. */
  int room(int demandBytes) {
    return unconfirmed.size() < RESPONSES_MAX
        ? (int) Math.max(0, demandBytes - unconfirmedBytes)
        : 0;
  }

  void sent(FollowerFetchResponse.Records records) {
    Response response = new Response(nextOffset, records.records().sizeInBytes());
    unconfirmed.addLast(response);
    unconfirmedBytes += response.bytes();
    nextOffset = records.nextOffset();
  }

  /** The follower has all records before this offset. */
  void confirmed(long offset) {
    while (!unconfirmed.isEmpty() && unconfirmed.getFirst().offset() < offset) {
      unconfirmedBytes -= unconfirmed.removeFirst().bytes();
    }
    if (unconfirmed.isEmpty()) {
      // A read that stopped before damage does not know where it ended. The follower does.
      nextOffset = offset;
    }
  }
}
