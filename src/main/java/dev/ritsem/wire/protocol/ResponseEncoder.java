package dev.ritsem.wire.protocol;

import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.LongPredicate;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.ObjectSerializationCache;

/**
 * Serialises responses:
 *
 * <pre>
 *  length i32 | correlation id i32 | empty tags, if the header is flexible | body
 * </pre>
 *
 * <p>ApiVersions responses never have a flexible header, at any version: the client does not yet
 * know what the broker speaks when it reads one (KIP-511).
 */
public final class ResponseEncoder {
  /** The objects of one partition in a fetch response; a session lets a small request have many. */
  private static final int FETCHED_PARTITION_BYTES = 130;

  private static final long ABORTED_TRANSACTION_BYTES = 37;

  /** A string takes up to twice its encoded size. */
  private static final long OBJECT_BYTES_PER_BYTE = 2;

  /** An average: even an empty string or list takes about 50 bytes, and a number almost none. */
  private static final long OBJECT_BYTES_PER_FIELD = 28;

  private static final short FIRST_FLEXIBLE_HEADER = 1;
  private static final int LENGTH_AND_CORRELATION_BYTES = 8;
  private static final int EMPTY_TAGS_BYTES = 1;

  private ResponseEncoder() {}

  /** Like the long form, into a buffer on the heap. */
  public static EncodedResponse encode(
      ApiKeys api, short version, int correlationId, ApiMessage body) {
    return encode(api, version, correlationId, body, ByteBuffer::allocate, bytes -> true);
  }

  /**
   * Serialises a response. Large record slices are passed on, not copied; all other bytes are
   * written into one buffer.
   *
   * @param body the response; its {@link WireRecords} belong to the result from here on
   * @param buffers called once; returns a buffer with the given number of bytes from its position
   *     to its limit
   * @param fits is asked about the growing size of a large response before memory is taken for it;
   *     if it denies, this throws
   */
  public static EncodedResponse encode(
      ApiKeys api,
      short version,
      int correlationId,
      ApiMessage body,
      IntFunction<ByteBuffer> buffers,
      LongPredicate fits) {
    boolean flexible = api.responseHeaderVersion(version) >= FIRST_FLEXIBLE_HEADER;
    ObjectSerializationCache cache = new ObjectSerializationCache();
    ResponseSize size = new ResponseSize(fits);
    body.addSize(size, cache, version);
    int inlineBytes =
        LENGTH_AND_CORRELATION_BYTES
            + (flexible ? EMPTY_TAGS_BYTES : 0)
            + size.totalSize()
            - sliceBytes(body);
    size.require(inlineBytes);
    FrameWriter writer = FrameWriter.notingSlices(buffers.apply(inlineBytes));
    writer.writeInt(0);
    writer.writeInt(correlationId);
    if (flexible) {
      writer.writeUnsignedVarint(0);
    }
    body.write(writer, cache, version);
    return writer.finish();
  }

  /** Whether a response and its encoding take more than a limit, if its fields are long. */
  public static boolean exceeds(ApiMessage body, short version, long bytesMax) {
    LongPredicate fits = size -> (1 + OBJECT_BYTES_PER_BYTE) * size <= bytesMax;
    try {
      return bytesInMemory(body, version, fits, 0) > bytesMax;
    } catch (ResponseSize.NoRoomException e) {
      return true;
    }
  }

  /**
   * How many bytes a response takes until it is sent, roughly. Records in files take none.
   *
   * @param fits as for encoding
   */
  public static long bytesInMemory(ApiMessage body, short version, LongPredicate fits) {
    return bytesInMemory(body, version, fits, OBJECT_BYTES_PER_FIELD);
  }

  private static long bytesInMemory(
      ApiMessage body, short version, LongPredicate fits, long bytesPerField) {
    ResponseSize size = new ResponseSize(fits);
    body.addSize(size, new ObjectSerializationCache(), version);
    AtomicInteger inFiles = new AtomicInteger();
    AtomicInteger inRecords = new AtomicInteger();
    WireRecords.forEach(
        body,
        records -> {
          inRecords.addAndGet(records == null ? 0 : records.sizeInBytes());
          if (records instanceof WireRecords wire && !wire.slice().isInMemory()) {
            inFiles.addAndGet(wire.sizeInBytes());
          }
        });
    long objectBytes =
        body instanceof FetchResponseData fetch
            ? objectBytesOf(fetch)
            : OBJECT_BYTES_PER_BYTE * (size.totalSize() - inRecords.get())
                + bytesPerField * size.fields();
    return (long) size.totalSize() - inFiles.get() + objectBytes;
  }

  /**
   * What the objects of a part of a response take, roughly. The part must not have records.
   *
   * @param bytesMax measuring, which copies strings, stops soon after it; the result is then larger
   */
  public static long objectBytesOfPart(Message part, short version, long bytesMax) {
    ResponseSize size = new ResponseSize(bytes -> OBJECT_BYTES_PER_BYTE * bytes <= bytesMax);
    try {
      part.addSize(size, new ObjectSerializationCache(), version);
      return OBJECT_BYTES_PER_BYTE * size.totalSize() + OBJECT_BYTES_PER_FIELD * size.fields();
    } catch (ResponseSize.NoRoomException e) {
      return bytesMax + 1;
    }
  }

  private static long objectBytesOf(FetchResponseData fetch) {
    long bytes = 0;
    for (FetchResponseData.FetchableTopicResponse topic : fetch.responses()) {
      for (FetchResponseData.PartitionData part : topic.partitions()) {
        int aborted = part.abortedTransactions() == null ? 0 : part.abortedTransactions().size();
        bytes += FETCHED_PARTITION_BYTES + ABORTED_TRANSACTION_BYTES * aborted;
      }
    }
    return bytes;
  }

  /** The number of bytes in record slices that are passed on. */
  private static int sliceBytes(ApiMessage body) {
    AtomicInteger bytes = new AtomicInteger();
    WireRecords.forEach(
        body,
        records -> {
          if (records instanceof WireRecords wire && !FrameWriter.isCopied(wire)) {
            bytes.set(Math.addExact(bytes.get(), wire.sizeInBytes()));
          }
        });
    return bytes.get();
  }
}
