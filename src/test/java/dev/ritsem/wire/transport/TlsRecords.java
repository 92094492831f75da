package dev.ritsem.wire.transport;

import java.io.ByteArrayOutputStream;

/** Fragments the messages of a TLS handshake. */
public final class TlsRecords {
  private static final int TYPE_AND_VERSION_BYTES = 3;
  private static final int HEADER_BYTES = 5;

  private TlsRecords() {}

  /** The content of an unencrypted record, in records of at most so many bytes. */
  public static byte[] split(byte[] record, int recordBytes) {
    ByteArrayOutputStream records = new ByteArrayOutputStream();
    for (int start = HEADER_BYTES; start < record.length; start += recordBytes) {
      int length = Math.min(recordBytes, record.length - start);
      records.write(record, 0, TYPE_AND_VERSION_BYTES);
      records.write(length >> Byte.SIZE);
      records.write(length);
      records.write(record, start, length);
    }
    return records.toByteArray();
  }
}
