package dev.ritsem.wire.record;

import java.nio.ByteBuffer;

/**
 * The type of a control record, which its key contains with a version (KIP-98). KIP-631 defines the
 * types for Kafka's metadata log.
 */
public enum ControlRecordType {
  ABORT(0),
  COMMIT(1),
  LEADER_CHANGE(2),
  SNAPSHOT_HEADER(3),
  SNAPSHOT_FOOTER(4),
  KRAFT_VERSION(5),
  KRAFT_VOTERS(6),

  /** A type of a later protocol. */
  UNKNOWN(-1);

  private static final short KEY_VERSION = 0;
  private static final int KEY_BYTES = Short.BYTES + Short.BYTES;

  private final short id;

  ControlRecordType(int id) {
    this.id = (short) id;
  }

  public short id() {
    return id;
  }

  /** Whether this ends a transaction. */
  public boolean endsTransaction() {
    return this == ABORT || this == COMMIT;
  }

  /** The key of a control record of this type. */
  public ByteBuffer recordKey() {
    return ByteBuffer.allocate(KEY_BYTES).putShort(KEY_VERSION).putShort(id).flip();
  }

  /**
   * The type in the key of a control record. Accepts keys of later versions.
   *
   * @throws IllegalArgumentException if the key is too short or has no valid version
   */
  public static ControlRecordType of(ByteBuffer recordKey) {
    if (recordKey.remaining() < KEY_BYTES) {
      throw new IllegalArgumentException(
          "the key of a control record has "
              + recordKey.remaining()
              + " bytes; expected "
              + KEY_BYTES);
    }
    short version = recordKey.getShort(recordKey.position());
    if (version < 0) {
      throw new IllegalArgumentException("the key of a control record has version " + version);
    }
    short id = recordKey.getShort(recordKey.position() + Short.BYTES);
    for (ControlRecordType type : values()) {
      if (type.id == id) {
        return type;
      }
    }
    return UNKNOWN;
  }
}
