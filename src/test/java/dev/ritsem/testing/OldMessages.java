package dev.ritsem.testing;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** The bytes of segments in any message format, written by Apache Kafka's own classes. */
public final class OldMessages {
  private OldMessages() {}

  /** Uncompressed records. In the formats v0 and v1, each is a message of its own. */
  public static byte[] of(int magic, long baseOffset, int count, int valueBytes) {
    return of(magic, Compression.NONE, baseOffset, count, valueBytes);
  }

  /** One compressed message or batch. */
  public static byte[] compressed(int magic, long baseOffset, int count) {
    return of(magic, Compression.gzip().build(), baseOffset, count, 10);
  }

  private static byte[] of(
      int magic, Compression compression, long baseOffset, int count, int valueBytes) {
    SimpleRecord[] records = new SimpleRecord[count];
    for (int i = 0; i < count; i++) {
      records[i] = new SimpleRecord(1_000, null, new byte[valueBytes]);
    }
    ByteBuffer buffer =
        MemoryRecords.withRecords(
                (byte) magic, baseOffset, compression, TimestampType.CREATE_TIME, records)
            .buffer();
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(bytes);
    return bytes;
  }

  public static byte[] join(byte[]... parts) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      all.writeBytes(part);
    }
    return all.toByteArray();
  }
}
