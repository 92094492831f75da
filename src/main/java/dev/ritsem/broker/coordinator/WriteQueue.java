package dev.ritsem.broker.coordinator;

/** Where the records of an entity wait for the log. By default there is room for all. */
@FunctionalInterface
interface WriteQueue {
  void offer(PendingWrite write);

  /** The log is certain to refuse a write with more bytes of keys and values. */
  default long writeBytesMax() {
    return Long.MAX_VALUE;
  }

  /** The largest batch that the log accepts, after compression. */
  default long batchBytesMax() {
    return Long.MAX_VALUE;
  }

  /** Whether a client may add a write of this size now. */
  default boolean hasRoomFor(String account, long bytes) {
    return true;
  }
}
