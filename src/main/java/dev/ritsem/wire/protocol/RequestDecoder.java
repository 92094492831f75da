package dev.ritsem.wire.protocol;

import dev.ritsem.base.time.Clock;
import dev.ritsem.wire.protocol.MalformedRequestException.Reason;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.LongPredicate;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * Reads the requests of one connection. A frame is, after its 4-byte length:
 *
 * <pre>
 *  api key i16 | api version i16 | correlation id i32 | client id nullable string i16 | tags, if flexible | body
 * </pre>
 *
 * <p>Bytes after the body are ignored, as Kafka ignores them: librdkafka 2.15 sends some after a
 * Metadata request.
 *
 * <p>Used by one thread at a time. Between two requests it keeps only the client id, because a
 * client sends the same one with every request.
 */
public final class RequestDecoder {
  /** A longer one is not remembered for the next request, because it would outlive its charge. */
  private static final int KEPT_CLIENT_ID_BYTES_MAX = 255;

  private static final short FIRST_FLEXIBLE_HEADER = 2;
  private static final int TAGS_MAX = 10_000;

  /** The objects of any request while it is handled. */
  private static final int REQUEST_BYTES = 512;

  private static final byte[] NO_CLIENT_ID = new byte[0];

  /**
   * In these, a broker's tagged field can name the user who pays or a single group, or ask for
   * expired records.
   */
  private static final Set<ApiKeys> WITH_BROKER_TAGS =
      EnumSet.of(
          ApiKeys.LIST_GROUPS,
          ApiKeys.PRODUCE,
          ApiKeys.FETCH,
          ApiKeys.LIST_OFFSETS,
          ApiKeys.ENVELOPE,
          ApiKeys.OFFSET_COMMIT,
          ApiKeys.ADD_PARTITIONS_TO_TXN,
          ApiKeys.INITIALIZE_SHARE_GROUP_STATE,
          ApiKeys.WRITE_SHARE_GROUP_STATE);

  private final ApiVersionTable table;
  private final Clock clock;
  private final LongPredicate memory;
  private byte[] lastClientIdBytes = NO_CLIENT_ID;
  private String lastClientId = "";

  /**
   * A decoder for one connection.
   *
   * @param table the served APIs
   * @param clock limits the time for decoding a request
   */
  public RequestDecoder(ApiVersionTable table, Clock clock) {
    this(table, clock, bytes -> true);
  }

  /**
   * The same for a client whose memory is limited.
   *
   * @param memory reserves bytes before objects are made of them, or refuses the request
   */
  public RequestDecoder(ApiVersionTable table, Clock clock, LongPredicate memory) {
    this.memory = memory;
    this.table = table;
    this.clock = clock;
  }

  /**
   * Reads one request.
   *
   * @param frame the frame's bytes without the length, from position to limit; the body keeps views
   *     of them, and {@link AssignmentOrder} may reorder them
   * @throws MalformedRequestException if the frame is no valid request for this node
   */
  public RequestFrame decode(ByteBuffer frame) {
    return decode(frame, /* isBeforeLogin= */ false);
  }

  /**
   * The same for a client that may be unknown.
   *
   * @param isBeforeLogin refuses many fields and long strings, and cuts a long client id short: a
   *     login may wait for a request of every other address, so none may be expensive
   */
  public RequestFrame decode(ByteBuffer frame, boolean isBeforeLogin) {
    try {
      return decodeFrame(frame, isBeforeLogin);
    } catch (MalformedRequestException e) {
      throw e;
    } catch (BufferUnderflowException e) {
      throw BoundedReader.malformed("the frame ends in the middle of a field");
    } catch (UnsupportedVersionException e) {
      throw new MalformedRequestException(Reason.UNSUPPORTED_VERSION, String.valueOf(e));
    } catch (RuntimeException e) {
      // The generated classes throw plain runtime exceptions for invalid bytes.
      throw BoundedReader.malformed(String.valueOf(e.getMessage()));
    }
  }

  private RequestFrame decodeFrame(ByteBuffer frame, boolean isBeforeLogin) {
    short key = frame.getShort();
    short version = frame.getShort();
    int correlationId = frame.getInt();
    if (!table.serves(key)) {
      throw new MalformedRequestException(
          Reason.UNKNOWN_API, "API key " + key + " (version " + version + ") is not supported");
    }
    ApiKeys api = ApiKeys.forId(key);
    if (!table.serves(key, version)) {
      return unsupported(api, version, correlationId);
    }
    BoundedReader reader = new BoundedReader(frame, clock, version, memory);
    if (isBeforeLogin) {
      reader.limitBeforeLogin();
    }
    String clientId = readClientId(frame, isBeforeLogin);
    reader.reserve(REQUEST_BYTES + (clientId == null ? 0 : 2L * clientId.length()));
    if (api.requestHeaderVersion(version) >= FIRST_FLEXIBLE_HEADER) {
      skipTags(reader);
    }
    if (WITH_BROKER_TAGS.contains(api)) {
      reader.keepUnknownTags();
    }
    ApiMessage body = EmptyRequests.of(api);
    reader.read(body);
    return new RequestFrame(api, version, correlationId, clientId, body, false);
  }

  private static RequestFrame unsupported(ApiKeys api, short version, int correlationId) {
    if (api != ApiKeys.API_VERSIONS) {
      throw new MalformedRequestException(
          Reason.UNSUPPORTED_VERSION,
          "version " + version + " of " + api.name + " is not supported");
    }
    return new RequestFrame(
        api, (short) 0, correlationId, null, new ApiVersionsRequestData(), true);
  }

  private @Nullable String readClientId(ByteBuffer frame, boolean cutsShort) {
    int length = frame.getShort();
    if (length < 0) {
      return null;
    }
    if (length > frame.remaining()) {
      throw BoundedReader.malformed("the client id extends beyond the frame");
    }
    int start = frame.position();
    frame.position(start + length);
    if (cutsShort) {
      length = Math.min(length, KEPT_CLIENT_ID_BYTES_MAX);
    }
    if (length > KEPT_CLIENT_ID_BYTES_MAX) {
      return BoundedReader.requireEncodable(
          StandardCharsets.UTF_8.decode(frame.slice(start, length)).toString());
    }
    if (!isLastClientId(frame, start, length)) {
      lastClientIdBytes = new byte[length];
      frame.get(start, lastClientIdBytes);
      lastClientId = new String(lastClientIdBytes, StandardCharsets.UTF_8);
    }
    return lastClientId;
  }

  private boolean isLastClientId(ByteBuffer frame, int start, int length) {
    if (length != lastClientIdBytes.length) {
      return false;
    }
    for (int i = 0; i < length; i++) {
      if (frame.get(start + i) != lastClientIdBytes[i]) {
        return false;
      }
    }
    return true;
  }

  static void skipTags(BoundedReader reader) {
    int tags = reader.readUnsignedVarint();
    if (tags < 0 || tags > TAGS_MAX) {
      throw BoundedReader.malformed("invalid tagged field count " + tags + " in the header");
    }
    for (int i = 0; i < tags; i++) {
      int tag = reader.readUnsignedVarint();
      int size = reader.readUnsignedVarint();
      reader.readUnknownTaggedField(null, tag, size);
    }
  }
}
