package dev.ritsem.broker.replication.fetch;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.BiPredicate;

/**
 * How an ordinary connection to a listener becomes one between brokers: one request and one
 * response, framed as Kafka's (header version 1), with an API key that Kafka does not use and that
 * no ApiVersions response lists. All frames after the response are {@link PeerFrame}s.
 *
 * <pre>
 *  request   api key i16 = {@value #API_KEY} | version i16 = 0 | correlation id i32 | client id i16 = -1
 *            | cluster id (i16 length, UTF-8) | leader id i32 | follower id i32 | follower's broker epoch i64
 *            | follower's member uid i64 | connection i16 | lowest protocol version i16 | highest protocol version i16
 *  response  correlation id i32 | error i16 | protocol version i16
 * </pre>
 *
 * <p>After an error the leader closes the connection.
 */
public final class PeerHandshake {
  /** Beyond every key of Kafka, which counts from 0. */
  public static final short API_KEY = 30_583;

  /** The longest request. */
  public static final int REQUEST_BYTES_MAX = 512;

  /** A response without its length. */
  public static final int RESPONSE_BYTES = 4 + 2 + 2;

  /** The versions of the frames that this node speaks. */
  public static final short LOWEST_VERSION = 5;

  public static final short HIGHEST_VERSION = 5;

  /** How many connections one broker may have to another. */
  public static final int CONNECTIONS_MAX = 64;

  private static final short REQUEST_VERSION = 0;
  private static final int CLUSTER_ID_BYTES_MAX = 256;

  private PeerHandshake() {}

  /**
   * The follower's side of the handshake.
   *
   * @param clusterId of the cluster that both must belong to
   * @param leader whom it believes to reach
   * @param memberUid of the follower's node in the Akka cluster. Clients cannot learn it
   * @param connection counts the follower's connections to this leader from 0; a new one takes the
   *     place of the earlier one with its number
   */
  public record Request(
      int correlationId,
      String clusterId,
      BrokerId leader,
      FollowerId follower,
      long memberUid,
      short connection,
      short lowestVersion,
      short highestVersion) {}

  /**
   * The leader's response to the handshake.
   *
   * @param error NONE; INCONSISTENT_CLUSTER_ID; UNSUPPORTED_VERSION; BROKER_NOT_AVAILABLE if this
   *     is not the broker that the follower requested; BROKER_ID_NOT_REGISTERED if the leader does
   *     not know the follower's node
   * @param version the version of the following frames; 0 with an error
   */
  public record Response(int correlationId, ErrorCode error, short version) {}

  /** A request of this node, without its length. */
  public static ByteBuffer request(
      String clusterId, BrokerId leader, FollowerId follower, long memberUid, int connection) {
    byte[] cluster = clusterId.getBytes(StandardCharsets.UTF_8);
    ByteBuffer bytes = ByteBuffer.allocate(REQUEST_BYTES_MAX);
    bytes.putShort(API_KEY).putShort(REQUEST_VERSION).putInt(0).putShort((short) -1);
    bytes.putShort((short) cluster.length).put(cluster);
    bytes.putInt(leader.value()).putInt(follower.id().value()).putLong(follower.brokerEpoch());
    bytes.putLong(memberUid).putShort((short) connection);
    return bytes.putShort(LOWEST_VERSION).putShort(HIGHEST_VERSION).flip();
  }

  /**
   * Reads a request.
   *
   * @param frame without the length, from position to limit
   * @throws PeerProtocolException if it is none
   */
  public static Request readRequest(ByteBuffer frame) {
    try {
      return parseRequest(frame);
    } catch (BufferUnderflowException e) {
      throw new PeerProtocolException("truncated handshake");
    } catch (IllegalArgumentException e) {
      throw new PeerProtocolException("invalid handshake: " + e.getMessage());
    }
  }

  private static Request parseRequest(ByteBuffer frame) {
    short apiKey = frame.getShort();
    short version = frame.getShort();
    if (apiKey != API_KEY || version != REQUEST_VERSION) {
      throw new PeerProtocolException(
          "unexpected API key %s, version %s in a handshake".formatted(apiKey, version));
    }
    int correlationId = frame.getInt();
    String unusedClientId = text(frame);
    Request request =
        new Request(
            correlationId,
            text(frame),
            new BrokerId(frame.getInt()),
            new FollowerId(new BrokerId(frame.getInt()), frame.getLong()),
            frame.getLong(),
            frame.getShort(),
            frame.getShort(),
            frame.getShort());
    if (request.connection() < 0 || request.connection() >= CONNECTIONS_MAX) {
      throw new PeerProtocolException(
          "invalid connection index " + request.connection() + " in a handshake");
    }
    if (frame.hasRemaining()) {
      throw new PeerProtocolException(frame.remaining() + " trailing bytes after a handshake");
    }
    return request;
  }

  /**
   * The response of a broker to a request.
   *
   * @param isNode whether a node of the cluster has this id and member uid
   */
  public static Response answer(
      Request request, String clusterId, BrokerId self, BiPredicate<BrokerId, Long> isNode) {
    ErrorCode error = ErrorCode.NONE;
    if (!request.clusterId().equals(clusterId)) {
      error = ErrorCode.INCONSISTENT_CLUSTER_ID;
    } else if (!request.leader().equals(self)) {
      error = ErrorCode.BROKER_NOT_AVAILABLE;
    } else if (request.lowestVersion() > HIGHEST_VERSION
        || request.highestVersion() < LOWEST_VERSION) {
      error = ErrorCode.UNSUPPORTED_VERSION;
    } else if (!isNode.test(request.follower().id(), request.memberUid())) {
      error = ErrorCode.BROKER_ID_NOT_REGISTERED;
    }
    short version =
        error == ErrorCode.NONE
            ? (short) Math.min(request.highestVersion(), HIGHEST_VERSION)
            : (short) 0;
    return new Response(request.correlationId(), error, version);
  }

  /** Writes a response, without its length: {@link #RESPONSE_BYTES} bytes. */
  public static void writeResponse(ByteBuffer to, Response response) {
    to.putInt(response.correlationId())
        .putShort(response.error().code())
        .putShort(response.version());
  }

  /**
   * Reads a response.
   *
   * @param frame without the length, from position to limit
   * @throws PeerProtocolException if it is none, or chooses a version that was not offered
   */
  public static Response readResponse(ByteBuffer frame) {
    if (frame.remaining() != RESPONSE_BYTES) {
      throw new PeerProtocolException(
          "invalid handshake response size of " + frame.remaining() + " bytes");
    }
    Response response =
        new Response(frame.getInt(), ErrorCode.of(frame.getShort()), frame.getShort());
    if (response.error() == ErrorCode.NONE
        && (response.version() < LOWEST_VERSION || response.version() > HIGHEST_VERSION)) {
      throw new PeerProtocolException(
          "the peer chose version %s, which was not offered".formatted(response.version()));
    }
    return response;
  }

  private static String text(ByteBuffer frame) {
    short length = frame.getShort();
    if (length < 0) {
      return "";
    }
    if (length > Math.min(frame.remaining(), CLUSTER_ID_BYTES_MAX)) {
      throw new PeerProtocolException("invalid string length " + length + " in a handshake");
    }
    byte[] bytes = new byte[length];
    frame.get(bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
