package dev.ritsem.broker.log;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.disk.CorruptFileException;
import dev.ritsem.broker.log.epoch.LeaderEpochs;
import dev.ritsem.broker.log.producer.ProducerSnapshotFile;
import dev.ritsem.broker.log.producer.ProducerState;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Where an empty replica begins if the remote storage has the records before that offset (KIP-405,
 * KIP-1023), with the state that these records have left.
 *
 * @param logStartOffset the first offset that can be read, from the remote storage
 * @param startOffset the first offset that the replica copies from the leader
 * @param state the leader epochs before the start, and a producer snapshot:
 *     <pre>
 *  number of epochs i32 | for each: epoch i32, first offset i64 | snapshot, as in its file
 * </pre>
 */
public record RemoteStart(long logStartOffset, long startOffset, ByteBuffer state) {
  /** The name of the snapshot in messages. */
  private static final Path SNAPSHOT = Path.of("the producer snapshot");

  static RemoteStart of(
      long logStartOffset, long startOffset, LeaderEpochs epochs, ByteBuffer snapshot) {
    List<LeaderEpochs.Entry> entries = epochs.entries();
    ByteBuffer state =
        ByteBuffer.allocate(
            Integer.BYTES + entries.size() * (Integer.BYTES + Long.BYTES) + snapshot.remaining());
    state.putInt(entries.size());
    entries.forEach(entry -> state.putInt(entry.epoch()).putLong(entry.startOffset()));
    return new RemoteStart(logStartOffset, startOffset, state.put(snapshot.duplicate()).flip());
  }

  /**
   * Checks a start that came from another broker.
   *
   * @throws WireException CORRUPT_MESSAGE if its state is damaged
   */
  public void verify() {
    if (logStartOffset > startOffset
        || epochs().entries().stream().anyMatch(entry -> entry.startOffset() > startOffset)) {
      throw damaged("it begins at offset %s, after its end".formatted(startOffset));
    }
    var _ = producerCount();
  }

  LeaderEpochs epochs() {
    return read(state.duplicate());
  }

  int producerCount() {
    try {
      return ProducerSnapshotFile.verify(snapshot(), SNAPSHOT, startOffset);
    } catch (CorruptFileException e) {
      throw damaged(String.valueOf(e.getMessage()));
    }
  }

  List<ProducerState> producers() {
    try {
      return ProducerSnapshotFile.read(snapshot(), SNAPSHOT, startOffset);
    } catch (CorruptFileException e) {
      throw damaged(String.valueOf(e.getMessage()));
    }
  }

  private ByteBuffer snapshot() {
    ByteBuffer rest = state.duplicate();
    var _ = read(rest);
    return rest.slice();
  }

  private static LeaderEpochs read(ByteBuffer state) {
    try {
      int count = state.getInt();
      List<LeaderEpochs.Entry> entries = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        entries.add(new LeaderEpochs.Entry(state.getInt(), state.getLong()));
      }
      return LeaderEpochs.of(entries);
    } catch (BufferUnderflowException e) {
      throw damaged("the leader epochs are truncated");
    }
  }

  private static WireException damaged(String reason) {
    return new WireException(ErrorCode.CORRUPT_MESSAGE, "The leader's state is damaged: " + reason);
  }
}
