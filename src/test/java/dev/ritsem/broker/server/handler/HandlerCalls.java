package dev.ritsem.broker.server.handler;

import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.server.Connection;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestDispatcher;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.RequestServices;
import dev.ritsem.wire.protocol.EncodedResponse;
import dev.ritsem.wire.protocol.RequestDecoder;
import dev.ritsem.wire.protocol.RequestEncoder;
import dev.ritsem.wire.protocol.RequestFrame;
import dev.ritsem.wire.protocol.ResponseDecoder;
import dev.ritsem.wire.protocol.ResponseEncoder;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * Calls a handler as a client does: request and response pass through their bytes, at one version,
 * so that a field that the version lacks is lost or refused here as it would be there.
 */
public final class HandlerCalls {
  private static final int CORRELATION_ID = 7;

  private HandlerCalls() {}

  /** Every version at which an API is served, oldest first. */
  public static Stream<Short> versionsOf(ApiKeys api) {
    return IntStream.rangeClosed(api.oldestVersion(), api.latestVersion(false))
        .mapToObj(version -> (short) version);
  }

  public static <R extends ApiMessage> R call(
      RequestHandler<?> handler, int version, ApiMessage request, Class<R> response) {
    return call(handler, version, request, response, new SomeConnection("PLAINTEXT", null));
  }

  public static <R extends ApiMessage> R call(
      RequestHandler<?> handler,
      int version,
      ApiMessage request,
      Class<R> response,
      Connection connection) {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    EncodedResponse encoded =
        ResponseEncoder.encode(
            api, (short) version, CORRELATION_ID, respond(handler, version, request, connection));
    ByteBuffer bytes = encoded.inline();
    bytes.getInt();
    return response.cast(ResponseDecoder.decode(api, (short) version, bytes).body());
  }

  /** The response as the handler has made it. */
  public static ApiMessage respond(
      RequestHandler<?> handler, int version, ApiMessage request, Connection connection) {
    return start(handler, version, request, connection).sent().join();
  }

  /** The same without waiting for the response. */
  public static FutureReply start(
      RequestHandler<?> handler, int version, ApiMessage request, Connection connection) {
    return start(handler, version, request, connection, "client");
  }

  /** The same with a client ID. */
  public static FutureReply start(
      RequestHandler<?> handler,
      int version,
      ApiMessage request,
      Connection connection,
      String clientId) {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    RequestDispatcher dispatcher =
        new RequestDispatcher(Map.of(api, handler), connection.services());
    ByteBuffer frame =
        RequestEncoder.encode(api, (short) version, CORRELATION_ID, clientId, request);
    frame.getInt();
    RequestFrame decoded =
        new RequestDecoder(dispatcher.versions(), SystemClock.INSTANCE).decode(frame);
    FutureReply reply = new FutureReply(new CompletableFuture<>(), new AtomicLong());
    dispatcher.dispatch(
        new RequestContext(
            connection, api, decoded.version(), decoded.correlationId(), decoded.clientId(), false),
        decoded.body(),
        reply);
    return reply;
  }

  /** The response to a request, and the bytes that its handler has charged. */
  public record FutureReply(CompletableFuture<ApiMessage> sent, AtomicLong held) implements Reply {
    @Override
    public void hold(long bytes) {
      held.addAndGet(bytes);
    }

    @Override
    public void send(ApiMessage response) {
      if (!sent.complete(response)) {
        throw new AssertionError("a second reply");
      }
    }

    @Override
    public void sendNothing() {
      throw new AssertionError("no response");
    }

    @Override
    public void closeConnection(String reason) {
      sent.completeExceptionally(new AssertionError("closed: " + reason));
    }
  }

  /** A connection of which only its addresses and its permissions are known. */
  public record SomeConnection(
      String listenerName, @Nullable InetAddress localAddress, RequestServices services)
      implements Connection {
    /** Handlers book their time to it, but it runs no task. */
    private static final ScheduledExecutorService NO_LOOP = new ScheduledThreadPoolExecutor(0);

    static {
      NO_LOOP.shutdown();
    }

    public SomeConnection(String listenerName, @Nullable InetAddress localAddress) {
      this(listenerName, localAddress, RequestServices.NONE);
    }

    @Override
    public @Nullable InetAddress remoteAddress() {
      return null;
    }

    @Override
    public void software(Software named) {
      // No handler under test calls this method.
    }

    @Override
    public void onNextRequest(Runnable listener) {
      throw new UnsupportedOperationException("this handler does not wait");
    }

    @Override
    public ScheduledExecutorService eventLoop() {
      return NO_LOOP;
    }

    @Override
    public void onClose(Runnable listener) {
      throw new UnsupportedOperationException("this handler does not wait");
    }

    @Override
    public void forgetOnClose(Runnable listener) {
      throw new UnsupportedOperationException("this handler does not wait");
    }
  }
}
