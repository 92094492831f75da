package dev.ritsem.wire.transport;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The elements of DER (X.690, section 8.1), the encoding of certificates and Kerberos tickets. */
public final class Der {
  private static final int LONG_LENGTH = 0x80;

  private Der() {}

  /**
   * Reads the length that follows a tag, and that many bytes. Returns null if the length is
   * indefinite, or if the input ends too early.
   */
  public static @Nullable ByteBuffer content(ByteBuffer in) {
    if (!in.hasRemaining()) {
      return null;
    }
    long length = Byte.toUnsignedInt(in.get());
    if (length >= LONG_LENGTH) {
      long digits = length - LONG_LENGTH;
      if (digits == 0 || digits > Math.min(Integer.BYTES, in.remaining())) {
        return null;
      }
      for (length = 0; digits > 0; digits--) {
        length = (length << Byte.SIZE) | Byte.toUnsignedInt(in.get());
      }
    }
    if (length > in.remaining()) {
      return null;
    }
    ByteBuffer content = in.slice(in.position(), (int) length);
    in.position(in.position() + content.remaining());
    return content;
  }

  /** Encodes an element whose content is these parts. */
  public static byte[] element(int tag, byte[]... parts) {
    int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    if (length < LONG_LENGTH) {
      out.write(length);
    } else {
      int digits = Integer.BYTES - (Integer.numberOfLeadingZeros(length) / Byte.SIZE);
      out.write(LONG_LENGTH + digits);
      for (int i = digits - 1; i >= 0; i--) {
        out.write(length >>> (i * Byte.SIZE));
      }
    }
    Arrays.stream(parts).forEach(out::writeBytes);
    return out.toByteArray();
  }
}
