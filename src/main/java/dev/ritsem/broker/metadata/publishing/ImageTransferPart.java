package dev.ritsem.broker.metadata.publishing;

import dev.ritsem.base.ControlMessage;
import java.nio.ByteBuffer;

/**
 * A part of a transfer, which consists of events after one version of the image, or of a whole
 * image.
 *
 * @param number of the request
 * @param from the version before the first event, or -1 for a whole image
 * @param to the version after the transfer
 * @param total size of the transfer in bytes
 * @param offset position of these bytes in the transfer
 * @param bytes from position to limit, at most {@link #BYTES_MAX}; immutable
 */
public record ImageTransferPart(
    long number, long from, long to, int total, int offset, ByteBuffer bytes)
    implements ControlMessage {
  /** Well below the maximum frame size of remoting. */
  public static final int BYTES_MAX = 512 * 1024;

  /** The value of {@code from} for a whole image. */
  public static final long WHOLE = -1;
}
