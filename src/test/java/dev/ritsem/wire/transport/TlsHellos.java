package dev.ritsem.wire.transport;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/** Adds extensions to the first TLS record of a client that no real one would send. */
public final class TlsHellos {
  /** Unicode normalization sorts these marks in quadratic time. */
  public static final String SLOW_NAME = "a" + "\u0344".repeat(7_500) + "\u0316".repeat(7_500);

  private static final int CERTIFICATE_AUTHORITIES = 47;
  private static final int RECORD_HEADER_BYTES = 5;
  private static final int SESSION_ID_AT = 43;

  private TlsHellos() {}

  /** Asks for a certificate from an authority with this common name. */
  public static byte[] withAuthority(byte[] hello, String name) {
    return with(
        hello, CERTIFICATE_AUTHORITIES, vector(new X500Principal("CN=" + name).getEncoded()));
  }

  /** The names of the threads that are normalizing a name for the JDK's TLS engine. */
  public static List<String> threadsInTasks() {
    return Thread.getAllStackTraces().entrySet().stream()
        .filter(thread -> isIn(thread.getValue(), "DelegatedTask"))
        .filter(thread -> isIn(thread.getValue(), "Normalizer"))
        .map(thread -> thread.getKey().getName())
        .toList();
  }

  private static boolean isIn(StackTraceElement[] stack, String type) {
    return Arrays.stream(stack).anyMatch(frame -> frame.getClassName().contains(type));
  }

  private static byte[] with(byte[] hello, int type, byte[] list) {
    byte[] data = vector(vector(list));
    ByteBuffer record = ByteBuffer.allocate(hello.length + Short.BYTES + data.length);
    record.put(hello).putShort((short) type).put(data);
    int suitesAt = SESSION_ID_AT + 1 + record.get(SESSION_ID_AT);
    int compressionsAt = suitesAt + Short.BYTES + record.getShort(suitesAt);
    int extensionsAt = compressionsAt + 1 + record.get(compressionsAt);
    for (int lengthAt : List.of(RECORD_HEADER_BYTES - 2, RECORD_HEADER_BYTES + 2, extensionsAt)) {
      record.putShort(lengthAt, (short) (record.capacity() - lengthAt - Short.BYTES));
    }
    return TlsRecords.split(record.array(), 16_384);
  }

  private static byte[] vector(byte[] bytes) {
    return ByteBuffer.allocate(Short.BYTES + bytes.length)
        .putShort((short) bytes.length)
        .put(bytes)
        .array();
  }
}
