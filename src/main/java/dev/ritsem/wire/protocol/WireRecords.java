package dev.ritsem.wire.protocol;

import dev.ritsem.wire.record.RecordsSlice;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordsSend;
import org.jspecify.annotations.Nullable;

/**
 * The records of a protocol message in a {@link RecordsSlice}, such as a segment file in a fetch
 * response. The owner of the message releases the slice; {@link ResponseEncoder} passes it on to
 * {@link EncodedResponse}.
 */
public final class WireRecords implements BaseRecords {
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0).asReadOnlyBuffer();

  private final RecordsSlice slice;

  public WireRecords(RecordsSlice slice) {
    this.slice = slice;
  }

  public RecordsSlice slice() {
    return slice;
  }

  @Override
  public int sizeInBytes() {
    return slice.sizeInBytes();
  }

  /**
   * Not supported: it belongs to the network layer of kafka-clients, which is never used with it.
   */
  @Override
  public RecordsSend<? extends BaseRecords> toSend() {
    throw new UnsupportedOperationException("these records can only be sent as a slice");
  }

  /**
   * The bytes of a message's records field. The message comes from a decoder (a view of the frame's
   * memory) or from a broker in the same JVM (the slice's bytes; the slice is not released). Empty
   * if there are no records.
   *
   * @throws UncheckedIOException if they lie in a file that cannot be read
   */
  public static ByteBuffer bytesOf(@Nullable BaseRecords records) {
    if (records instanceof MemoryRecords memory) {
      return memory.buffer();
    }
    if (records instanceof WireRecords wire) {
      try {
        return wire.slice().toByteBuffer();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    if (records == null) {
      return NOTHING.duplicate();
    }
    throw new IllegalArgumentException("unknown records type: " + records.getClass());
  }

  /** The same in a buffer of their own, which stays valid after the release of the message. */
  public static ByteBuffer copyOf(@Nullable BaseRecords records) {
    ByteBuffer bytes = bytesOf(records).duplicate();
    return ByteBuffer.allocate(bytes.remaining()).put(bytes).flip();
  }

  /** Releases a records field; null and records of a decoder hold nothing. */
  public static void release(@Nullable BaseRecords records) {
    if (records instanceof WireRecords wire) {
      wire.slice().release();
    }
  }

  /** Releases all records of a response. */
  public static void releaseAll(ApiMessage response) {
    forEach(response, WireRecords::release);
  }

  /** How many records fields of a response are slices of files. */
  public static int countInFiles(ApiMessage response) {
    AtomicInteger count = new AtomicInteger();
    forEach(
        response,
        records -> {
          if (records instanceof WireRecords wire && !wire.slice().isInMemory()) {
            count.incrementAndGet();
          }
        });
    return count.get();
  }

  /** Passes on the records fields of a response; only those of Fetch and ShareFetch have any. */
  static void forEach(ApiMessage response, Consumer<@Nullable BaseRecords> records) {
    if (response instanceof FetchResponseData fetch) {
      fetch
          .responses()
          .forEach(topic -> topic.partitions().forEach(one -> records.accept(one.records())));
    } else if (response instanceof ShareFetchResponseData fetch) {
      fetch
          .responses()
          .forEach(topic -> topic.partitions().forEach(one -> records.accept(one.records())));
    }
  }

  @Override
  public String toString() {
    return "WireRecords(" + slice.sizeInBytes() + " bytes)";
  }
}
