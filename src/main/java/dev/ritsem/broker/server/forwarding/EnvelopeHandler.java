package dev.ritsem.broker.server.forwarding;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.security.access.EnvelopeUser;
import dev.ritsem.broker.server.Connection;
import dev.ritsem.broker.server.InProcessConnection;
import dev.ritsem.broker.server.LocalUserCall;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestDispatcher;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.RequestServices;
import dev.ritsem.wire.calls.RitsemCall;
import dev.ritsem.wire.protocol.MalformedRequestException;
import dev.ritsem.wire.protocol.RequestDecoder;
import dev.ritsem.wire.protocol.RequestFrame;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Answers what an Envelope request contains: a request of Kafka's protocol for a user of another
 * broker, a call of Ritsem's own API, or a call of the schema registry.
 */
public final class EnvelopeHandler implements RequestHandler<EnvelopeRequestData> {
  /**
   * What only one broker can answer: as a partition's leader, as a coordinator, or about its own
   * configs. A broker answers everything else itself, so it passes on nothing else.
   */
  static final Set<ApiKeys> PASSED_ON =
      EnumSet.of(
          ApiKeys.PRODUCE,
          ApiKeys.FETCH,
          ApiKeys.DELETE_RECORDS,
          ApiKeys.LIST_OFFSETS,
          ApiKeys.OFFSET_COMMIT,
          ApiKeys.OFFSET_FETCH,
          ApiKeys.OFFSET_DELETE,
          ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
          ApiKeys.LIST_GROUPS,
          ApiKeys.DESCRIBE_GROUPS,
          ApiKeys.CONSUMER_GROUP_DESCRIBE,
          ApiKeys.CONSUMER_GROUP_HEARTBEAT,
          ApiKeys.DELETE_GROUPS,
          ApiKeys.LEAVE_GROUP,
          ApiKeys.LIST_TRANSACTIONS,
          ApiKeys.DESCRIBE_TRANSACTIONS,
          ApiKeys.DESCRIBE_CONFIGS);

  /** Calls of the registry are JSON objects. No API of Kafka has a key that begins so. */
  private static final byte JSON = '{';

  /** Refusing a charge would close the sender's connection, which has other users. */
  private static final long OBJECT_BYTES_MAX = OperationLimit.FORWARDED_REQUEST.bytes();

  private final RequestDispatcher dispatcher;
  private final RequestServices services;
  private final Clock clock;

  /**
   * @param dispatcher has the handlers of all APIs, and for Envelope that of the calls
   * @param services check the permissions of users
   */
  public EnvelopeHandler(RequestDispatcher dispatcher, RequestServices services, Clock clock) {
    this.dispatcher = dispatcher;
    this.services = services;
    this.clock = clock;
  }

  @Override
  public void handle(EnvelopeRequestData request, RequestContext context, Reply reply) {
    ByteBuffer data = request.requestData();
    if (!data.hasRemaining() || data.get(data.position()) == JSON || RitsemCall.isIn(request)) {
      dispatcher.dispatch(context, request, reply);
      return;
    }
    EnvelopeUser user = EnvelopeUser.in(request, context.access());
    if (user == null) {
      throw new WireException(ErrorCode.INVALID_REQUEST, "The envelope has no principal.");
    }
    RequestFrame frame = decode(data.duplicate(), reply);
    boolean fromHere =
        context.connection() instanceof InProcessConnection
            || context.connection() instanceof LocalUserCall;
    if (!fromHere && !PASSED_ON.contains(frame.api())) {
      throw new WireException(
          ErrorCode.INVALID_REQUEST, frame.api().name + " requests cannot be forwarded.");
    }
    Connection forwarded = new ForwardedConnection(context.connection(), user, services);
    dispatcher.dispatch(
        new RequestContext(
            forwarded,
            frame.api(),
            frame.version(),
            frame.correlationId(),
            frame.clientId(),
            frame.versionUnsupported()),
        frame.body(),
        new ForwardedReply(frame.api(), frame.version(), forwarded.account(), reply));
  }

  /** A broker of another release may send versions that this one does not know. */
  private RequestFrame decode(ByteBuffer request, Reply reply) {
    AtomicLong objectBytes = new AtomicLong();
    LongPredicate fits = bytes -> objectBytes.addAndGet(bytes) <= OBJECT_BYTES_MAX;
    try {
      RequestFrame frame = new RequestDecoder(dispatcher.versions(), clock, fits).decode(request);
      reply.hold(objectBytes.get());
      return frame;
    } catch (MalformedRequestException e) {
      throw new WireException(
          objectBytes.get() > OBJECT_BYTES_MAX
              ? ErrorCode.MESSAGE_TOO_LARGE
              : ErrorCode.UNSUPPORTED_VERSION,
          String.valueOf(e.getMessage()));
    }
  }
}
