package dev.ritsem.client.internal.keyed;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.ritsem.client.KeyedTopic.Entry;
import dev.ritsem.wire.calls.KeySequences;
import dev.ritsem.wire.record.RecordBody;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeader;

/**
 * The records of one atomic append. The caller's thread encodes them, so that the core only copies
 * one array per record.
 *
 * @param id differs from that of any other append with the same key and condition
 */
record EncodedAppend(
    ByteBuffer key, long expected, long id, List<RecordBody> records, long sizeInBytes) {
  /**
   * A header of the first record, by which a retry recognizes that an earlier attempt was stored.
   */
  private static final String ID_HEADER = "ritsem.append.id";

  /** The JDK formats unsigned numbers with shifts if the radix is a power of two. */
  private static final int ID_RADIX = 32;

  static EncodedAppend of(byte[] key, long expected, long id, List<Entry<byte[]>> entries) {
    List<RecordBody> records = new ArrayList<>(entries.size());
    long bytes = 0;
    for (Entry<byte[]> entry : entries) {
      List<Header> headers = headers(entry, expected + records.size());
      if (records.isEmpty()) {
        headers.add(new RecordHeader(ID_HEADER, text(id)));
      }
      RecordBody record = new RecordBody(key, entry.value(), headers);
      records.add(record);
      bytes += record.sizeInBytesMax();
    }
    return new EncodedAppend(ByteBuffer.wrap(key), expected, id, records, bytes);
  }

  static EncodedAppend marker(byte[] key, long expected, long id, long erasedTo) {
    RecordBody record =
        new RecordBody(
            key,
            null,
            List.of(
                new RecordHeader(KeySequences.EXPECTED_HEADER, KeySequences.headerValue(expected)),
                new RecordHeader(KeySequences.ERASED_HEADER, KeySequences.headerValue(erasedTo))));
    return new EncodedAppend(
        ByteBuffer.wrap(key), expected, id, List.of(record), record.sizeInBytesMax());
  }

  private static List<Header> headers(Entry<byte[]> entry, long expected) {
    List<Header> headers = new ArrayList<>();
    for (Header header : entry.headers()) {
      // A record that was read and is appended elsewhere still has the headers of its first append.
      if (!header.key().equals(KeySequences.EXPECTED_HEADER) && !header.key().equals(ID_HEADER)) {
        headers.add(header);
      }
    }
    headers.add(new RecordHeader(KeySequences.EXPECTED_HEADER, KeySequences.headerValue(expected)));
    return headers;
  }

  private static byte[] text(long id) {
    return Long.toUnsignedString(id, ID_RADIX).getBytes(UTF_8);
  }

  /** Whether a stored record with these headers is the first record of this append. */
  boolean beginsWith(Headers stored) {
    Header header = stored.lastHeader(ID_HEADER);
    return header != null && Arrays.equals(header.value(), text(id));
  }
}
