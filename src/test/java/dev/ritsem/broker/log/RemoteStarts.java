package dev.ritsem.broker.log;

import dev.ritsem.broker.log.producer.ProducerSnapshotFile;
import java.nio.ByteBuffer;
import java.util.List;

/** What a leader sends to a follower whose next records are in remote storage. */
public final class RemoteStarts {
  private RemoteStarts() {}

  /** The start after records of leader epoch 0 without producers. */
  public static RemoteStart of(long logStartOffset, long startOffset) {
    return of(
        logStartOffset,
        startOffset,
        ProducerSnapshotFile.encode(startOffset, new ProducerSnapshotFile.Origin(0, 0), List.of()));
  }

  /** The start after records of leader epoch 0, with a snapshot of their producers. */
  public static RemoteStart of(long logStartOffset, long startOffset, ByteBuffer producers) {
    ByteBuffer state =
        ByteBuffer.allocate(100 + producers.remaining())
            .putInt(1)
            .putInt(0)
            .putLong(logStartOffset);
    return new RemoteStart(logStartOffset, startOffset, state.put(producers).flip());
  }
}
