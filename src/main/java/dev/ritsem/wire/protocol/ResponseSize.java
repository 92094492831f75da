package dev.ritsem.wire.protocol;

import java.util.function.LongPredicate;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;

/**
 * Adds up the size of a response, and gives up as soon as it does not fit. Kafka's messages keep a
 * copy of each string that they measure, so the total would be known too late.
 */
final class ResponseSize extends MessageSizeAccumulator {
  /** Ordinary responses are smaller, and never ask. */
  private static final int STEP_BYTES = 262_144;

  private final LongPredicate fits;
  private long allowedBytes = STEP_BYTES;
  private long fields;

  /** There is no memory for a response. */
  static final class NoRoomException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    NoRoomException(long bytes) {
      super("there is no memory for " + bytes + " bytes", null, false, false);
    }
  }

  /**
   * @param fits is asked about the size so far
   */
  ResponseSize(LongPredicate fits) {
    this.fits = fits;
  }

  @Override
  public void addBytes(int size) {
    super.addBytes(size);
    fields++;
    require(sizeExcludingZeroCopy());
  }

  /** The numbers, strings and arrays so far. Kafka's messages add each one by itself. */
  long fields() {
    return fields;
  }

  /** Throws unless a response of this size fits. */
  void require(long bytes) {
    if (bytes > allowedBytes) {
      if (!fits.test(bytes)) {
        throw new NoRoomException(bytes);
      }
      allowedBytes = bytes + STEP_BYTES;
    }
  }
}
