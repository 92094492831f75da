package dev.ritsem.wire.protocol;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.time.Clock;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** Reads responses in a client; see {@link ResponseEncoder}. */
public final class ResponseDecoder {
  private static final short FIRST_FLEXIBLE_HEADER = 1;

  /** Clients trust their broker, so the time for reading is unlimited. */
  private static final Clock UNTIMED =
      new Clock() {
        @Override
        public long nowMs() {
          return 0;
        }

        @Override
        public long nanoTime() {
          return 0;
        }
      };

  private ResponseDecoder() {}

  /**
   * A response.
   *
   * @param correlationId the number of the request that it answers
   * @param body the message; its records are views of the frame's memory, see {@link
   *     WireRecords#bytesOf}
   */
  public record Decoded(int correlationId, ApiMessage body) {}

  /** The number of the request that a frame answers; the frame's position stays where it is. */
  public static int correlationId(ByteBuffer frame) {
    return frame.getInt(frame.position());
  }

  /**
   * Reads one response.
   *
   * @param api the API of the request that it answers
   * @param version the version of that request
   * @param frame the frame's bytes without the length, from position to limit
   * @throws MalformedRequestException if the bytes are no such response
   */
  public static Decoded decode(ApiKeys api, short version, ByteBuffer frame) {
    return read(api, version, frame, BoundedReader.trusting(frame, UNTIMED, version));
  }

  /**
   * The same on a thread that users share, for a response with keys that one of them has chosen.
   *
   * @throws PolicyViolationException if it has {@link KeyCollisions}
   */
  public static Decoded decodeCheckingKeys(ApiKeys api, short version, ByteBuffer frame) {
    return read(api, version, frame, BoundedReader.checkingKeys(frame, UNTIMED, version));
  }

  private static Decoded read(ApiKeys api, short version, ByteBuffer frame, BoundedReader reader) {
    try {
      int correlationId = frame.getInt();
      if (api.responseHeaderVersion(version) >= FIRST_FLEXIBLE_HEADER) {
        RequestDecoder.skipTags(reader);
      }
      ApiMessage body = api.messageType.newResponse();
      if (answersInVersionZero(api, frame)) {
        body.read(reader, (short) 0);
      } else {
        reader.read(body);
      }
      return new Decoded(correlationId, body);
    } catch (MalformedRequestException | PolicyViolationException e) {
      throw e;
    } catch (BufferUnderflowException e) {
      throw BoundedReader.malformed("the response ends in the middle of a field");
    } catch (RuntimeException e) {
      throw BoundedReader.malformed(String.valueOf(e.getMessage()));
    }
  }

  /** A broker that does not know the version of an ApiVersions request answers at version 0. */
  private static boolean answersInVersionZero(ApiKeys api, ByteBuffer body) {
    return api == ApiKeys.API_VERSIONS
        && body.remaining() >= Short.BYTES
        && body.getShort(body.position()) == ErrorCode.UNSUPPORTED_VERSION.code();
  }
}
