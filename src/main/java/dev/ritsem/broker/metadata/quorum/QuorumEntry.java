package dev.ritsem.broker.metadata.quorum;

import java.nio.ByteBuffer;

/**
 * An entry of the replicated log.
 *
 * @param index its position, from 1 without gaps
 * @param epoch of the writer that appended it first
 * @param payload from position to limit; immutable
 */
record QuorumEntry(long index, int epoch, Kind kind, ByteBuffer payload) {
  /** The kind of an entry's payload. The codes are stored on disk and never change. */
  enum Kind {
    /** A {@link VoterSet}: the first entry of each epoch, and one for each change. */
    VOTER_SET(1),
    /** A whole {@link JournalCommand}. */
    WHOLE(2),
    /** The first part of a command; no other command comes between its parts. */
    FIRST(3),
    /** A part between the first and the last. */
    MIDDLE(4),
    /** The last part, which completes the command. */
    LAST(5);

    private final byte code;

    Kind(int code) {
      this.code = (byte) code;
    }

    byte code() {
      return code;
    }

    static Kind ofCode(byte code) {
      for (Kind kind : values()) {
        if (kind.code == code) {
          return kind;
        }
      }
      throw new IllegalArgumentException("unknown kind of entry: code " + code);
    }
  }

  int payloadBytes() {
    return payload.remaining();
  }
}
