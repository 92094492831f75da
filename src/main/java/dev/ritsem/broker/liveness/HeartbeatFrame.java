package dev.ritsem.broker.liveness;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.metadata.broker.NodeRoom;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The frames of a heartbeat connection between a broker and a voter. It begins as an ordinary
 * connection to a listener, with a request (header version 1) whose API key Kafka does not use and
 * no ApiVersions response lists. The voter responds with a welcome, before which the broker sends
 * nothing more, or closes the connection of a broker that it does not know or that looks for
 * another voter. All further frames have fixed fields after their length (i32), big-endian:
 *
 * <pre>
 *  greeting   api key i16 = {@value #API_KEY} | version i16 = 0 | correlation id i32 = 0 | client id i16 = -1
 *             | voter id i32 | cluster id (i16 length, UTF-8) | broker id i32 | member uid i64
 *  welcome    type i8 = 18
 *  heartbeat  type i8 = 1 | broker id i32 | broker epoch i64 | member uid i64 | number i64 | image version i64
 *             | flags i8 (1 ready, 2 wants shutdown, 4 confirms, 8 full) | token
 *             | loop delay i32 | disk delay i32 | room i64 | room for replicas i64 | steady ms i32
 *             | count i8 | unreachable broker ids i32
 *  response   type i8 = 16 | number i64 | voter id i32 | controller epoch i32 | image version i64 | fenced i8
 *             and, with type 17, the controller's part: error i16 | flags i8 (1 fenced, 2 should shut down)
 *             | image version i64 | token | message (i16 length, UTF-8)
 *  token      controller i64 | sent at i64
 * </pre>
 */
public final class HeartbeatFrame {
  /** Beyond every key of Kafka, and the one after that of replication. */
  public static final short API_KEY = 30_584;

  /** The longest frame, without its length. */
  public static final int BYTES_MAX = 1_024;

  private static final byte HEARTBEAT = 1;
  private static final byte RESPONSE = 16;
  private static final byte RESPONSE_OF_CONTROLLER = 17;
  private static final byte WELCOME = 18;

  private static final int READY = 1;
  private static final int WANTS_SHUTDOWN = 2;
  private static final int CONFIRMS = 4;
  private static final int FULL = 8;
  private static final int FENCED = 1;
  private static final int SHOULD_SHUT_DOWN = 2;

  private static final int TEXT_BYTES_MAX = 512;

  private HeartbeatFrame() {}

  /**
   * The voter and the cluster that a broker looks for.
   *
   * @param memberUid of the broker's node in the Akka cluster. Clients cannot learn it
   */
  public record Greeting(BrokerId voter, String clusterId, BrokerId broker, long memberUid) {}

  /** Received bytes are not a valid frame. */
  public static final class MalformedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    MalformedException(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }

  /** Writes the greeting with its length. */
  public static void writeGreeting(ByteBuffer to, Greeting greeting) {
    int start = begin(to);
    to.putShort(API_KEY).putShort((short) 0).putInt(0).putShort((short) -1);
    to.putInt(greeting.voter().value());
    putText(to, greeting.clusterId());
    to.putInt(greeting.broker().value()).putLong(greeting.memberUid());
    end(to, start);
  }

  /**
   * Reads a greeting.
   *
   * @param frame without its length, from position to limit
   */
  public static Greeting readGreeting(ByteBuffer frame) {
    return read(
        frame,
        "greeting",
        () -> {
          long unusedHeader = frame.getLong();
          short unusedClientId = frame.getShort();
          return new Greeting(
              new BrokerId(frame.getInt()),
              text(frame),
              new BrokerId(frame.getInt()),
              frame.getLong());
        });
  }

  /** Writes the voter's welcome with its length. */
  public static void writeWelcome(ByteBuffer to) {
    to.putInt(1).put(WELCOME);
  }

  /** Checks that a voter's first frame is its welcome. */
  public static void readWelcome(ByteBuffer frame) {
    byte _ =
        read(
            frame,
            "welcome",
            () -> {
              byte type = frame.get();
              if (type != WELCOME) {
                throw unknown(type);
              }
              return type;
            });
  }

  /** Writes a heartbeat with its length. */
  public static void writeHeartbeat(ByteBuffer to, SessionHeartbeat heartbeat) {
    int start = begin(to);
    HeartbeatReplyToken token = heartbeat.confirmed();
    BrokerCondition condition = heartbeat.condition();
    int flags =
        (heartbeat.ready() ? READY : 0)
            | (heartbeat.wantsShutdown() ? WANTS_SHUTDOWN : 0)
            | (token == null ? 0 : CONFIRMS)
            | (condition.isFull() ? FULL : 0);
    to.put(HEARTBEAT)
        .putInt(heartbeat.broker().value())
        .putLong(heartbeat.brokerEpoch())
        .putLong(heartbeat.memberUid())
        .putLong(heartbeat.number())
        .putLong(heartbeat.imageVersion())
        .put((byte) flags);
    putToken(to, token == null ? new HeartbeatReplyToken(0, 0) : token);
    to.putInt(condition.loopDelayMs())
        .putInt(condition.diskDelayMs())
        .putLong(condition.room().bytes())
        .putLong(condition.room().replicaBytes())
        .putInt(condition.steadyMs());
    to.put((byte) condition.unreachable().size());
    condition.unreachable().stream().sorted().forEach(broker -> to.putInt(broker.value()));
    end(to, start);
  }

  /**
   * Reads a heartbeat.
   *
   * @param frame without its length, from position to limit
   */
  public static SessionHeartbeat readHeartbeat(ByteBuffer frame) {
    return read(
        frame,
        "heartbeat",
        () -> {
          byte type = frame.get();
          if (type != HEARTBEAT) {
            throw unknown(type);
          }
          BrokerId broker = new BrokerId(frame.getInt());
          long brokerEpoch = frame.getLong();
          long memberUid = frame.getLong();
          long number = frame.getLong();
          long imageVersion = frame.getLong();
          int flags = frame.get();
          HeartbeatReplyToken token = token(frame);
          return new SessionHeartbeat(
              broker,
              brokerEpoch,
              memberUid,
              number,
              imageVersion,
              (flags & READY) != 0,
              (flags & WANTS_SHUTDOWN) != 0,
              condition(frame, (flags & FULL) != 0),
              (flags & CONFIRMS) != 0 ? token : null);
        });
  }

  private static BrokerCondition condition(ByteBuffer frame, boolean isFull) {
    int loopDelayMs = frame.getInt();
    int diskDelayMs = frame.getInt();
    NodeRoom room = new NodeRoom(frame.getLong(), frame.getLong());
    int steadyMs = frame.getInt();
    Set<BrokerId> unreachable = new HashSet<>();
    for (int left = frame.get(); left > 0; left--) {
      unreachable.add(new BrokerId(frame.getInt()));
    }
    return new BrokerCondition(loopDelayMs, diskDelayMs, isFull, unreachable, room, steadyMs);
  }

  /** Writes a voter's response with its length. */
  public static void writeResponse(ByteBuffer to, HeartbeatResponse response) {
    int start = begin(to);
    HeartbeatResponse.FromController controller = response.controller();
    VoterStatus voter = response.voter();
    to.put(controller == null ? RESPONSE : RESPONSE_OF_CONTROLLER)
        .putLong(response.number())
        .putInt(voter.voter().value())
        .putInt(voter.controllerEpoch())
        .putLong(voter.imageVersion())
        .put((byte) (voter.fenced() ? 1 : 0));
    if (controller != null) {
      int flags =
          (controller.fenced() ? FENCED : 0) | (controller.shouldShutDown() ? SHOULD_SHUT_DOWN : 0);
      to.putShort(controller.error().code()).put((byte) flags).putLong(controller.imageVersion());
      putToken(to, controller.token());
      String message = controller.message();
      putText(to, message == null ? "" : message);
    }
    end(to, start);
  }

  /**
   * Reads a voter's response.
   *
   * @param frame without its length, from position to limit
   */
  public static HeartbeatResponse readResponse(ByteBuffer frame) {
    return read(
        frame,
        "response",
        () -> {
          byte type = frame.get();
          if (type != RESPONSE && type != RESPONSE_OF_CONTROLLER) {
            throw unknown(type);
          }
          return new HeartbeatResponse(
              frame.getLong(),
              new VoterStatus(
                  new BrokerId(frame.getInt()), frame.getInt(), frame.getLong(), frame.get() != 0),
              type == RESPONSE ? null : fromController(frame));
        });
  }

  private static HeartbeatResponse.FromController fromController(ByteBuffer frame) {
    ErrorCode error = ErrorCode.of(frame.getShort());
    int flags = frame.get();
    long imageVersion = frame.getLong();
    HeartbeatReplyToken token = token(frame);
    String message = text(frame);
    return new HeartbeatResponse.FromController(
        error,
        message.isEmpty() ? null : message,
        (flags & FENCED) != 0,
        (flags & SHOULD_SHUT_DOWN) != 0,
        imageVersion,
        token);
  }

  private static void putToken(ByteBuffer to, HeartbeatReplyToken token) {
    to.putLong(token.controller()).putLong(token.sentAt());
  }

  private static HeartbeatReplyToken token(ByteBuffer frame) {
    return new HeartbeatReplyToken(frame.getLong(), frame.getLong());
  }

  private static int begin(ByteBuffer to) {
    int start = to.position();
    to.putInt(0);
    return start;
  }

  private static void end(ByteBuffer to, int start) {
    to.putInt(start, to.position() - start - Integer.BYTES);
  }

  private static void putText(ByteBuffer to, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    int length = Math.min(bytes.length, TEXT_BYTES_MAX);
    to.putShort((short) length).put(bytes, 0, length);
  }

  private static String text(ByteBuffer frame) {
    short length = frame.getShort();
    if (length < 0 || length > frame.remaining()) {
      throw new IllegalArgumentException("invalid string length " + length);
    }
    byte[] bytes = new byte[length];
    frame.get(bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }

  private static IllegalArgumentException unknown(byte type) {
    return new IllegalArgumentException("unknown frame type " + type);
  }

  private static <T> T read(ByteBuffer frame, String what, Supplier<T> fields) {
    T read;
    try {
      read = fields.get();
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      throw new MalformedException("malformed %s: %s".formatted(what, e), e);
    }
    if (frame.hasRemaining()) {
      throw new MalformedException(
          "%s trailing bytes after a %s".formatted(frame.remaining(), what), null);
    }
    return read;
  }
}
