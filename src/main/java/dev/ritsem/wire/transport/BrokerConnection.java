package dev.ritsem.wire.transport;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.concurrent.Callbacks;
import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * A client's connection to one broker. It connects with the first request, agrees on versions,
 * sends requests without waiting for earlier responses, and completes them in order. When it
 * breaks, all pending requests fail with a retriable error, and the next one reconnects, after a
 * pause that grows with each failure.
 *
 * <p>Everything here runs on one event loop.
 */
public final class BrokerConnection {
  /** Lets a timer fire after its deadline and not just before it. */
  private static final long TIMER_SLACK_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /** So much of a session is used before the next one, as by Kafka's clients. */
  private static final double SESSION_SHARE = 0.85;

  /** The state of the connection. */
  private enum State {
    /** Not connected and not trying. */
    IDLE,
    /** Resolving, connecting, authenticating, agreeing on versions. */
    OPENING,
    /** Requests can be sent. */
    READY,
    /** The session is about to end. Requests wait for the responses to earlier ones. */
    EXPIRING,
    /** Closed by the client; it does not connect again. */
    CLOSED
  }

  private final BrokerAddress address;
  private final BrokerConnector dialler;
  private final TransportOptions options;
  private final EventLoop loop;
  private final Consumer<TransportEvent> events;
  private final PendingCalls calls;
  private final ReconnectPause pause;

  private State state = State.IDLE;
  private @Nullable Socket socket;
  private @Nullable AgreedVersions versions;

  /** When to authenticate again; null if the session does not end. */
  private @Nullable Long renewNanos;

  /** Why the last connect failed, if it was for the credentials of one side. */
  private @Nullable AuthenticationException rejection;

  private boolean timerSet;

  public BrokerConnection(
      BrokerAddress address,
      BrokerConnector dialler,
      TransportOptions options,
      Consumer<TransportEvent> events) {
    this.address = address;
    this.dialler = dialler;
    this.options = options;
    this.calls = new PendingCalls(options.clientId());
    this.pause = new ReconnectPause(options, new SplittableRandom(seed(options)));
    this.loop = options.eventLoops().group().next();
    this.events = events;
  }

  private static long seed(TransportOptions options) {
    synchronized (options) {
      return options.random().nextLong();
    }
  }

  /** Sends a request, or fails it; from any thread. */
  public CompletableFuture<ApiMessage> send(ApiKeys api, ApiMessage request, short highestVersion) {
    PendingCall call =
        new PendingCall(api, request, highestVersion, options.deadlineNanos(request));
    try {
      loop.execute(() -> start(call));
    } catch (RejectedExecutionException e) {
      call.answer.completeExceptionally(
          new DisconnectException("The client's threads have terminated."));
    }
    return call.answer;
  }

  /** Closes the connection; it does not connect again. Called from any thread. */
  public CompletableFuture<Void> close() {
    CompletableFuture<Void> closed = new CompletableFuture<>();
    try {
      loop.execute(() -> end(closed));
    } catch (RejectedExecutionException e) {
      // The threads have ended, and the channel with them.
      closed.complete(null);
    }
    return closed;
  }

  private void end(CompletableFuture<Void> closed) {
    Socket open = socket;
    state = State.CLOSED;
    calls.failAll(new DisconnectException("The client was closed."));
    if (open == null) {
      closed.complete(null);
    } else {
      Callbacks.logFailure(open.ended.thenRun(() -> closed.complete(null)));
      open.frames.close();
    }
  }

  private void start(PendingCall call) {
    if (calls.isFull()) {
      call.answer.completeExceptionally(
          new NetworkException("too many requests to " + address + " are waiting"));
      return;
    }
    switch (state) {
      case READY -> {
        if (renewNanos == null || options.clock().nanoTime() - renewNanos < 0) {
          write(call);
        } else {
          state = State.EXPIRING;
          calls.waitForConnection(call);
          renewSession();
        }
      }
      case EXPIRING, OPENING -> calls.waitForConnection(call);
      case IDLE -> {
        if (!pause.isOver()) {
          call.answer.completeExceptionally(connectFailure());
          return;
        }
        calls.waitForConnection(call);
        open();
      }
      case CLOSED ->
          call.answer.completeExceptionally(new DisconnectException("The client is closed."));
    }
    watch();
  }

  private void open() {
    state = State.OPENING;
    versions = null;
    renewNanos = null;
    rejection = null;
    Socket opening = new Socket();
    socket = opening;
    dialler.dial(address, options.connectTimeoutMs(), opening.frames);
  }

  /** Authenticates again on the open connection (KIP-368), once nothing is on the way there. */
  private void renewSession() {
    Socket open = socket;
    if (state == State.EXPIRING && open != null && calls.areAnswered()) {
      state = State.OPENING;
      renewNanos = null;
      open.frames.authenticate(dialler.security(), address, versions);
    }
  }

  /** One TCP connection, or the attempt to make it. */
  private final class Socket implements FrameConnection.Receiver {
    final FrameConnection frames =
        new FrameConnection(loop, options.clock(), options.maxFrameBytes(), this);
    final CompletableFuture<Void> ended = new CompletableFuture<>();

    @Override
    public void onOpened() {
      if (versions == null) {
        negotiate(this, ApiKeys.API_VERSIONS.latestVersion(false));
      } else {
        ready();
      }
    }

    @Override
    public void onFrame(ByteBuf holder, int start, int length) {
      calls.onFrame(holder, start, length);
      renewSession();
    }

    @Override
    public void onSession(long lifetimeMs) {
      renewNanos =
          options.clock().nanoTime()
              + (long) (TimeUnit.MILLISECONDS.toNanos(lifetimeMs) * SESSION_SHARE);
    }

    @Override
    public void onRejected(AuthenticationException failure) {
      rejection = failure;
    }

    @Override
    public void onClosed(String reason) {
      if (socket == this) {
        onEnd(reason);
      }
      ended.complete(null);
    }
  }

  private void negotiate(Socket opened, short version) {
    ApiVersionsRequestData request =
        new ApiVersionsRequestData()
            .setClientSoftwareName(ClientSoftware.NAME)
            .setClientSoftwareVersion(ClientSoftware.VERSION);
    PendingCall call =
        new PendingCall(ApiKeys.API_VERSIONS, request, version, options.deadlineNanos(request));
    calls.send(call, version, opened.frames);
    watch();
    Callbacks.onComplete(
        call.answer,
        (answer, failure) -> {
          if (failure != null) {
            connectFailed("API version negotiation failed: " + BrokerConnector.reason(failure));
          } else {
            onVersions(opened, version, (ApiVersionsResponseData) answer);
          }
        });
  }

  private void onVersions(Socket opened, short requested, ApiVersionsResponseData offered) {
    if (offered.errorCode() == ErrorCode.UNSUPPORTED_VERSION.code() && requested > 0) {
      // An older broker; it names the versions that it serves, or serves the first.
      var own = offered.apiKeys().find(ApiKeys.API_VERSIONS.id);
      negotiate(opened, own == null ? 0 : own.maxVersion());
      return;
    }
    versions = new AgreedVersions(offered);
    pause.onSuccess();
    events.accept(new TransportEvent.Connected(address));
    ready();
  }

  private void ready() {
    state = State.READY;
    PendingCall call = calls.takeWaiting();
    while (call != null) {
      write(call);
      call = calls.takeWaiting();
    }
  }

  private void write(PendingCall call) {
    Socket open = socket;
    AgreedVersions agreed = versions;
    if (open == null || agreed == null) {
      throw new IllegalStateException("not connected");
    }
    if (call.answer.isDone()) {
      return;
    }
    try {
      calls.send(call, agreed.best(call.api, call.highestVersion), open.frames);
    } catch (UnsupportedVersionException e) {
      call.answer.completeExceptionally(e);
    }
  }

  private void onEnd(String reason) {
    if (state == State.OPENING) {
      connectFailed(reason);
    } else if (isReady()) {
      disconnected(
          reason, new DisconnectException("The connection to " + address + " was lost: " + reason));
    }
  }

  private boolean isReady() {
    return state == State.READY || state == State.EXPIRING;
  }

  private void disconnected(String reason, KafkaException failure) {
    state = State.IDLE;
    socket = null;
    events.accept(new TransportEvent.Disconnected(address, reason));
    calls.failAll(failure);
  }

  private void connectFailed(String reason) {
    if (state != State.OPENING) {
      return;
    }
    pause.onFailure("no connection to " + address + ": " + reason);
    state = State.IDLE;
    closeSocket();
    events.accept(new TransportEvent.ConnectFailed(address, reason));
    calls.failAll(connectFailure());
  }

  private KafkaException connectFailure() {
    return rejection != null ? rejection : new NetworkException(pause.lastFailure());
  }

  private void closeSocket() {
    Socket open = socket;
    socket = null;
    if (open != null) {
      open.frames.close();
    }
  }

  /** Sets the one timer that looks after deadlines, if something is out. */
  private void watch() {
    PendingCall first = calls.first();
    if (timerSet || first == null) {
      return;
    }
    timerSet = true;
    long delay = Math.max(0, first.deadlineNanos - options.clock().nanoTime());
    var _ = loop.schedule(this::onTimer, delay + TIMER_SLACK_NANOS, TimeUnit.NANOSECONDS);
  }

  private void onTimer() {
    timerSet = false;
    if (calls.anyOverdue(options.clock().nanoTime())) {
      // Responses come in order, so none can come before the overdue one.
      long timeoutMs = options.requestTimeoutMs();
      String reason =
          "%s did not respond within %s"
              .formatted(
                  address, timeoutMs % 1_000 == 0 ? timeoutMs / 1_000 + " s" : timeoutMs + " ms");
      if (isReady()) {
        closeSocket();
        disconnected(reason, new TimeoutException(reason));
      } else {
        connectFailed(reason);
      }
    }
    watch();
  }
}
