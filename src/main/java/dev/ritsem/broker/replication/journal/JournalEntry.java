package dev.ritsem.broker.replication.journal;

import dev.ritsem.wire.record.LogRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The content of one record in the journal. The key is the persistence id in UTF-8. The first byte
 * of the value is the kind and version, so that a later format gets another number.
 *
 * <pre>
 *  event     1, sequence number (8 bytes), the serialized PersistentRepr
 *  deletion  2, deleted up to (8 bytes), highest sequence number (8 bytes)
 * </pre>
 */
sealed interface JournalEntry {
  String persistenceId();

  /** The value of this entry's record. */
  ByteBuffer recordValue();

  /** The key of this entry's record. */
  default ByteBuffer recordKey() {
    return StandardCharsets.UTF_8.encode(persistenceId());
  }

  /**
   * An event.
   *
   * @param bytes the event as Akka serializes it, from position to limit
   */
  record Event(String persistenceId, long sequenceNr, ByteBuffer bytes) implements JournalEntry {
    private static final byte KIND = 1;
    private static final int PREFIX_BYTES = 1 + Long.BYTES;

    @Override
    public ByteBuffer recordValue() {
      return ByteBuffer.allocate(PREFIX_BYTES + bytes.remaining())
          .put(KIND)
          .putLong(sequenceNr)
          .put(bytes.duplicate())
          .flip();
    }
  }

  /**
   * A statement about an id that outlives its events: those up to a sequence number are deleted,
   * and no number up to the highest may be given to another event.
   */
  record Deletion(String persistenceId, long deletedTo, long highestSequenceNr)
      implements JournalEntry {
    private static final byte KIND = 2;
    private static final int VALUE_BYTES = 1 + 2 * Long.BYTES;

    @Override
    public ByteBuffer recordValue() {
      return ByteBuffer.allocate(VALUE_BYTES)
          .put(KIND)
          .putLong(deletedTo)
          .putLong(highestSequenceNr)
          .flip();
    }
  }

  /** Whether a persistence id fits into the journal's checkpoint. */
  static boolean isValidId(String persistenceId) {
    return persistenceId.getBytes(StandardCharsets.UTF_8).length <= JournalCheckpoint.KEY_BYTES_MAX
        && !JournalSegment.isSegment(persistenceId);
  }

  /** Reads a record; empty if it is no entry. */
  static Optional<JournalEntry> of(LogRecord record) {
    ByteBuffer key = record.key();
    ByteBuffer value = record.value();
    if (key == null || value == null || value.remaining() < Event.PREFIX_BYTES) {
      return Optional.empty();
    }
    String id = StandardCharsets.UTF_8.decode(key.duplicate()).toString();
    if (!isValidId(id)) {
      return Optional.empty();
    }
    ByteBuffer fields = value.duplicate();
    byte kind = fields.get();
    if (kind == Event.KIND) {
      return Optional.of(new Event(id, fields.getLong(), fields.slice()));
    }
    return kind == Deletion.KIND && fields.remaining() == Deletion.VALUE_BYTES - 1
        ? Optional.of(new Deletion(id, fields.getLong(), fields.getLong()))
        : Optional.empty();
  }
}
