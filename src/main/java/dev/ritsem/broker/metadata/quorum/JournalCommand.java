package dev.ritsem.broker.metadata.quorum;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * A command to the journal, stored in one or more log entries and applied atomically. Its encoding
 * is big-endian: the kind (1 byte), the persistence id in UTF-8, then the fields in their order.
 * Texts, byte arrays and lists are prefixed with their length.
 */
sealed interface JournalCommand {
  /** The largest encoded command. */
  int BYTES_MAX = 64 * 1024 * 1024;

  String persistenceId();

  /**
   * An event.
   *
   * @param bytes as Akka serializes it, from position to limit
   */
  record Event(long sequenceNr, ByteBuffer bytes) {}

  /** The key of a snapshot within its persistence id. */
  record SnapshotKey(long sequenceNr, long timestampMs) {}

  /** Writes events of one persistence id atomically. */
  record WriteEvents(String persistenceId, List<Event> events) implements JournalCommand {
    static final byte KIND = 1;

    public WriteEvents {
      events = List.copyOf(events);
    }
  }

  /** Deletes events up to a sequence number. Deleted sequence numbers are never reused. */
  record DeleteEvents(String persistenceId, long toSequenceNr) implements JournalCommand {
    static final byte KIND = 2;
  }

  /** Saves a snapshot; replaces an existing one with the same sequence number. */
  record SaveSnapshot(String persistenceId, SnapshotKey key, ByteBuffer bytes)
      implements JournalCommand {
    static final byte KIND = 3;
  }

  /** Deletes snapshots; missing ones are ignored. */
  record DeleteSnapshots(String persistenceId, List<SnapshotKey> keys) implements JournalCommand {
    static final byte KIND = 4;

    public DeleteSnapshots {
      keys = List.copyOf(keys);
    }
  }

  default ByteBuffer encode() {
    byte[] id = persistenceId().getBytes(StandardCharsets.UTF_8);
    ByteBuffer bytes = ByteBuffer.allocate(1 + Integer.BYTES + id.length + fieldBytes());
    switch (this) {
      case WriteEvents write -> {
        begin(bytes, WriteEvents.KIND, id).putInt(write.events().size());
        for (Event event : write.events()) {
          putBytes(bytes.putLong(event.sequenceNr()), event.bytes());
        }
      }
      case DeleteEvents delete ->
          begin(bytes, DeleteEvents.KIND, id).putLong(delete.toSequenceNr());
      case SaveSnapshot save -> {
        putKey(begin(bytes, SaveSnapshot.KIND, id), save.key());
        putBytes(bytes, save.bytes());
      }
      case DeleteSnapshots delete -> {
        begin(bytes, DeleteSnapshots.KIND, id).putInt(delete.keys().size());
        delete.keys().forEach(key -> putKey(bytes, key));
      }
    }
    return bytes.flip();
  }

  private int fieldBytes() {
    return switch (this) {
      case WriteEvents write -> {
        int bytes = Integer.BYTES;
        for (Event event : write.events()) {
          bytes = Math.addExact(bytes, Long.BYTES + Integer.BYTES + event.bytes().remaining());
        }
        yield bytes;
      }
      case SaveSnapshot save -> 2 * Long.BYTES + Integer.BYTES + save.bytes().remaining();
      case DeleteSnapshots delete -> Integer.BYTES + delete.keys().size() * 2 * Long.BYTES;
      default -> Long.BYTES;
    };
  }

  private static ByteBuffer begin(ByteBuffer target, byte kind, byte[] id) {
    return target.put(kind).putInt(id.length).put(id);
  }

  private static ByteBuffer putBytes(ByteBuffer target, ByteBuffer source) {
    return target.putInt(source.remaining()).put(source.duplicate());
  }

  private static ByteBuffer putKey(ByteBuffer target, SnapshotKey key) {
    return target.putLong(key.sequenceNr()).putLong(key.timestampMs());
  }

  /**
   * Decodes a command. Its buffers are slices of {@code encoded}.
   *
   * @throws IllegalArgumentException if the kind is unknown
   */
  static JournalCommand decode(ByteBuffer encoded) {
    ByteBuffer bytes = encoded.duplicate();
    byte kind = bytes.get();
    String id = StandardCharsets.UTF_8.decode(takeBytes(bytes)).toString();
    return switch (kind) {
      case WriteEvents.KIND -> {
        List<Event> events = new ArrayList<>();
        for (int left = bytes.getInt(); left > 0; left--) {
          events.add(new Event(bytes.getLong(), takeBytes(bytes)));
        }
        yield new WriteEvents(id, events);
      }
      case DeleteEvents.KIND -> new DeleteEvents(id, bytes.getLong());
      case SaveSnapshot.KIND -> new SaveSnapshot(id, takeKey(bytes), takeBytes(bytes));
      case DeleteSnapshots.KIND -> {
        List<SnapshotKey> keys = new ArrayList<>();
        for (int left = bytes.getInt(); left > 0; left--) {
          keys.add(takeKey(bytes));
        }
        yield new DeleteSnapshots(id, keys);
      }
      default -> throw new IllegalArgumentException("unknown journal command kind " + kind);
    };
  }

  private static SnapshotKey takeKey(ByteBuffer source) {
    return new SnapshotKey(source.getLong(), source.getLong());
  }

  private static ByteBuffer takeBytes(ByteBuffer source) {
    int length = source.getInt();
    ByteBuffer taken = source.slice(source.position(), length);
    source.position(source.position() + length);
    return taken;
  }
}
