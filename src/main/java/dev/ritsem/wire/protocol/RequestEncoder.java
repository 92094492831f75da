package dev.ritsem.wire.protocol;

import java.nio.ByteBuffer;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.jspecify.annotations.Nullable;

/** Serialises the requests of a client; see {@link RequestDecoder}. */
public final class RequestEncoder {
  private RequestEncoder() {}

  /**
   * One whole frame, its 4-byte length first, in a new buffer on the heap.
   *
   * @param version one that the receiving broker advertises
   * @param body the request; records that it carries are copied into the frame
   * @throws org.apache.kafka.common.errors.UnsupportedVersionException if the version does not
   *     support a field of the body
   * @throws InvalidRequestException if a text has more than 32,767 bytes
   */
  public static ByteBuffer encode(
      ApiKeys api, short version, int correlationId, @Nullable String clientId, ApiMessage body) {
    short headerVersion = api.requestHeaderVersion(version);
    RequestHeaderData header =
        new RequestHeaderData()
            .setRequestApiKey(api.id)
            .setRequestApiVersion(version)
            .setCorrelationId(correlationId)
            .setClientId(clientId);
    ObjectSerializationCache cache = new ObjectSerializationCache();
    MessageSizeAccumulator size = new MessageSizeAccumulator();
    header.addSize(size, cache, headerVersion);
    try {
      body.addSize(size, cache, version);
    } catch (RuntimeException e) {
      // Kafka's messages throw this very class for a text that is too long, and for nothing else.
      throw e.getClass() == RuntimeException.class
          ? new InvalidRequestException("The " + e.getMessage(), e)
          : e;
    }
    ByteBuffer frame = ByteBuffer.allocate(Math.addExact(Integer.BYTES, size.totalSize()));
    frame.putInt(size.totalSize());
    FrameWriter writer = FrameWriter.copyingRecords(frame);
    header.write(writer, cache, headerVersion);
    body.write(writer, cache, version);
    return frame.flip();
  }
}
