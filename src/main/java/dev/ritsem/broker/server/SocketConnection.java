package dev.ritsem.broker.server;

import dev.ritsem.base.concurrent.HeapExhaustion;
import dev.ritsem.base.limit.ClientNames;
import dev.ritsem.broker.security.ListenerSecurity;
import dev.ritsem.broker.security.SaslExchange;
import dev.ritsem.broker.server.ConnectionCounters.Event;
import dev.ritsem.broker.server.quota.ClientQuotas;
import dev.ritsem.broker.server.quota.ConnectionQuota;
import dev.ritsem.wire.protocol.MalformedRequestException;
import dev.ritsem.wire.protocol.RequestDecoder;
import dev.ritsem.wire.protocol.RequestFrame;
import dev.ritsem.wire.protocol.WireRecords;
import dev.ritsem.wire.transport.ClientNetwork;
import dev.ritsem.wire.transport.ConnectionMemory;
import dev.ritsem.wire.transport.ConnectionUpgrade;
import dev.ritsem.wire.transport.DirectPool;
import dev.ritsem.wire.transport.FrameConnection;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/**
 * One client's connection to a listener. Frames go through the decoder to the dispatcher; responses
 * leave in the order of the requests.
 *
 * <p>No more is read while too many requests are unanswered, or their bytes are too many (of this
 * connection, or of the node), or the client does not take its responses.
 *
 * <p>Everything happens on the connection's event loop; other threads reach it through {@link
 * PendingRequest} alone.
 */
final class SocketConnection implements Connection, FrameConnection.Receiver {
  /** What a connection takes without requests and responses. */
  private static final int CONNECTION_BYTES = 16_384;

  /** How long a client may take to authenticate. */
  private static final long LOGIN_MS_MAX = 30_000;

  private final SocketServerSettings settings;
  private final ServerParts parts;
  private final Evictions.OfLoop evictions;
  private final ConnectionTurns turns;
  private final Consumer<PendingRequest> respondInTurn = this::respondInTurn;
  private final RequestDispatcher dispatcher;
  private final Listener listener;
  private final List<ConnectionUpgrade> upgrades;
  private final Supplier<SocketServer.Phase> phase;
  private final Channel channel;

  /** Retained for permissions that are checked after the connection has closed. */
  private final @Nullable InetAddress remoteAddress;

  private final ClientNetwork network;
  private final ConnectionMemory memory;
  private final FrameConnection connection;
  private final RequestDecoder decoder;

  private final PendingRequests pending;
  private final RetainedBuffers buffers;
  private final List<Runnable> closeListeners = new ArrayList<>(2);
  private final List<Runnable> nextRequestListeners = new ArrayList<>(1);
  private volatile String account = LongRounds.BEFORE_LOGIN;
  private Software software = Software.UNKNOWN;
  private final ConnectionUsage usage = new ConnectionUsage();

  private final ClientAuthentication authentication = new ClientAuthentication();

  /** What is charged for an unfinished SASL exchange. */
  private long saslBytes;

  /** Holds the client to its quotas; null before it is authenticated, and if there are none. */
  private @Nullable ConnectionThrottle throttle;

  /**
   * Dispatches the newest request, which waits until the node serves, or for its turn; null if none
   * waits.
   */
  private @Nullable Runnable waiting;

  /** The newest frame, if it waits for its turn to be decoded. */
  private @Nullable ByteBuf undecoded;

  /** Whether another protocol has taken the connection over. */
  private boolean upgraded;

  /** Whether it has turned out to be a client's, and has got that send buffer. */
  private boolean hasSendBuffer;

  /** There was no slot for the user at the login. The next frame tells whether this is a node. */
  private boolean lacksSlot;

  /** No more requests are taken; closed once the pending ones are answered. */
  private boolean closing;

  private volatile boolean closed;

  private final long openedNanos;

  /** Time of the last request or response. */
  private long lastExchangeNanos;

  /**
   * @param upgrades what a client may change to here
   * @param phase of the server
   */
  SocketConnection(
      SocketServerSettings settings,
      ServerParts parts,
      Evictions evictions,
      RequestDispatcher dispatcher,
      Listener listener,
      List<ConnectionUpgrade> upgrades,
      Supplier<SocketServer.Phase> phase,
      Channel channel) {
    this.settings = settings;
    this.parts = parts;
    this.evictions = evictions.of(channel.eventLoop());
    this.dispatcher = dispatcher;
    this.listener = listener;
    this.upgrades = upgrades;
    this.phase = phase;
    this.channel = channel;
    this.remoteAddress = addressOf(channel.remoteAddress());
    this.network = ClientNetwork.of(((InetSocketAddress) channel.remoteAddress()).getAddress());
    this.memory = new ConnectionMemory(parts.memory());
    this.connection =
        new FrameConnection(
            channel.eventLoop(),
            parts.clock(),
            settings.requestBytesMax(),
            memory,
            this,
            this::onFault);
    this.turns = new ConnectionTurns(parts, channel.eventLoop(), connection::close);
    this.pending = new PendingRequests(parts, memory, channel.eventLoop());
    this.buffers = new RetainedBuffers(memory);
    this.decoder = new RequestDecoder(dispatcher.versions(), parts.clock(), pending::reserve);
    this.openedNanos = parts.clock().nanoTime();
    this.lastExchangeNanos = openedNanos;
  }

  /**
   * Starts the TLS handshake or the SASL exchange.
   *
   * @param encryption null for a connection without TLS
   * @param security null if the client need not use SASL
   */
  void open(@Nullable ChannelHandler encryption, @Nullable ListenerSecurity security) {
    InetAddress client = remoteAddress();
    if (security != null && client != null) {
      SaslExchange sasl =
          security.newExchange(client, () -> TlsNegotiation.sessionOf(channel), parts.clock());
      authentication.require(sasl);
      limitFrames(sasl);
    }
    connection.attach(channel, encryption);
    String reason =
        "there are too many unauthenticated connections, and this client has held the most for the"
            + " longest";
    memory.ofUnauthenticated(
        parts
            .unauthenticated()
            .claimBeforeLogin(network.toString(), CONNECTION_BYTES, () -> evict(reason)));
  }

  /**
   * Starts to read from a client that uses neither TLS nor SASL.
   *
   * @param principals names a client by its address
   */
  // A principal builder is a plugin, and may fail in any way.
  void openPlaintext(Function<InetAddress, KafkaPrincipal> principals) {
    connection.attach(channel, null);
    KafkaPrincipal client;
    try {
      client = principals.apply(Objects.requireNonNull(remoteAddress));
    } catch (RuntimeException e) {
      connection.close("its principal cannot be built: " + e.getMessage());
      return;
    }
    authenticated(client);
    connection.resumeReading();
  }

  /** Other nodes never wait once they are recognized. */
  SocketTurns newSocketTurns() {
    return new SocketTurns(
        parts.rounds(),
        () -> upgraded || turns.isOfNode() ? Optional.empty() : Optional.of(account));
  }

  void evict(String reason) {
    evictions.add(this::abandonRequests);
    connection.drop(reason);
  }

  @Override
  public @Nullable SaslExchange sasl() {
    return authentication.sasl();
  }

  @Override
  public void onSaslProgress() {
    SaslExchange sasl = authentication.sasl();
    if (sasl == null) {
      return;
    }
    memory.lastingObjects(sasl.heldBytes() - saslBytes);
    saslBytes = sasl.heldBytes();
    if (sasl.isAuthenticated()) {
      authenticated(sasl.principal());
    }
    limitFrames(sasl);
  }

  private void limitFrames(SaslExchange sasl) {
    connection.allowFrames(
        sasl.isAuthenticated()
            ? settings.requestBytesMax()
            : (int) Math.min(settings.saslRequestBytesMax(), sasl.frameBytesMax()));
  }

  /** The client has proved who it is, for the first time or again. */
  void authenticated(KafkaPrincipal client) {
    boolean again = authentication.isKnown();
    authentication.completed(client);
    if (again) {
      return;
    }
    ListenerChannel.loggedIn(channel);
    Object owner = owner();
    account = ClientNames.account(owner.toString());
    String reason =
        "connections, pending requests and unread responses exceed the memory budget, and"
            + " this client uses the most";
    memory.ofKnown(owner, parts.known().claim(account, CONNECTION_BYTES, () -> evict(reason)));
    memory.evictIfUnfair(this::evict);
    memory.countFilesIn(parts.filesOf(account, this::evict));
    if (!listener.isPlaintext()) {
      events().count(Event.AUTHENTICATED);
    }
    ClientQuotas quotas = services().quotas();
    if (quotas != null) {
      throttle =
          new ConnectionThrottle(
              new ConnectionQuota(quotas, client, this::mayActAsBroker),
              eventLoop(),
              parts.clock(),
              connection::resumeReading);
    }
    lacksSlot = !upgrades.isEmpty() && parts.slots().refuses(account);
    if (!lacksSlot) {
      parts.slots().loggedIn(channel, account);
    }
  }

  SocketMetrics.Place place() {
    return new SocketMetrics.Place(listener.name(), eventLoop());
  }

  ConnectionCounters events() {
    return parts.counters().connections(place());
  }

  /** What the client uses. Called by any thread: the numbers may be a moment old. */
  ClientConnection describe() {
    return usage.describe(principal(), remoteAddress, software.name());
  }

  // What handlers see.

  @Override
  public String listenerName() {
    return listener.name();
  }

  @Override
  public SecurityProtocol securityProtocol() {
    return SecurityProtocol.forName(listener.securityProtocol());
  }

  @Override
  public KafkaPrincipal principal() {
    return authentication.principal();
  }

  @Override
  public String account() {
    return account;
  }

  /** What the client has sent in its TLS handshake takes more, or less if it is negative. */
  void holdForTls(long more) {
    memory.lastingObjects(more);
  }

  /** An incomplete TLS record takes more, or less if it is negative. */
  void holdTlsRecord(long more) {
    var _ = memory.objects(more);
  }

  /** A pending request holds more objects. */
  void hold(PendingRequest request, long bytes) {
    pending.hold(request, bytes);
  }

  @Override
  public @Nullable ConnectionQuota quota() {
    return throttle == null ? null : throttle.quota();
  }

  @Override
  public RequestServices services() {
    return dispatcher.services();
  }

  @Override
  public @Nullable InetAddress localAddress() {
    return addressOf(channel.localAddress());
  }

  @Override
  public @Nullable InetAddress remoteAddress() {
    return remoteAddress;
  }

  private static @Nullable InetAddress addressOf(SocketAddress address) {
    return address instanceof InetSocketAddress inet ? inet.getAddress() : null;
  }

  @Override
  public int remotePort() {
    return channel.remoteAddress() instanceof InetSocketAddress client ? client.getPort() : 0;
  }

  @Override
  public EventLoop eventLoop() {
    return channel.eventLoop();
  }

  @Override
  public Software software() {
    return software;
  }

  @Override
  public void software(Software named) {
    software = named;
  }

  @Override
  public void onNextRequest(Runnable listener) {
    nextRequestListeners.add(listener);
  }

  @Override
  public void onClose(Runnable listener) {
    if (closing) {
      listener.run();
    } else {
      closeListeners.add(listener);
    }
  }

  @Override
  public void forgetOnClose(Runnable listener) {
    closeListeners.remove(listener);
  }

  @Override
  public boolean isLost() {
    evictions.releaseAll();
    return closed;
  }

  /** Like {@link #isLost}, for any thread. It may notice an eviction a moment later. */
  boolean isClosed() {
    return closed;
  }

  // Requests in.

  @Override
  public boolean wantsFrames() {
    return !closing
        && waiting == null
        && undecoded == null
        && (throttle == null || !throttle.isActive())
        && (pending.isEmpty()
            || (!authentication.isPending() && !pending.newest().isAnsweredAlone()))
        && pending.areBelow(settings.connectionRequestsMax(), settings.connectionRequestBytesMax())
        && channel.isWritable();
  }

  @Override
  public void onFrame(ByteBuf holder, int start, int length) {
    evictions.releaseAll();
    if (closed) {
      return;
    }
    String refusal = authentication.admit(holder, start, length);
    if (refusal != null) {
      connection.close(refusal);
      return;
    }
    if (authentication.expectsRawMessage()) {
      accept(PendingRequest.ofRawMessage(holder, start, length), holder, length);
      return;
    }
    ConnectionUpgrade upgrade =
        length < Short.BYTES ? null : ConnectionUpgrade.startedBy(holder.getShort(start), upgrades);
    if (upgrade != null) {
      changeProtocol(upgrade, holder.nioBuffer(start, length));
      return;
    }
    if (!hasSendBuffer && !authentication.isPending()) {
      sizeSendBuffer();
    }
    if (lacksSlot) {
      lacksSlot = false;
      parts.slots().loggedIn(channel, account);
      if (closing) {
        return;
      }
    }
    if (turns.delaysFrameOf(account)) {
      undecoded = holder.retainedSlice(start, length);
      memory.reserve(DirectPool.bytesTaken(length));
      turns.takeFrameInTurn(account, network, this::decodeInTurn);
      // Stops reading at once. The end of the stream would discard what has arrived before it.
      connection.resumeReading();
    } else {
      turns.takeFrame(account, () -> decode(holder, start, length));
    }
  }

  /**
   * A fixed size cannot be undone, and would limit a distant follower to one buffer per round trip.
   * So connections of nodes leave it to the operating system.
   */
  private void sizeSendBuffer() {
    hasSendBuffer = true;
    if (settings.sendBufferBytes() > 0 && channel.isActive()) {
      channel.config().setOption(ChannelOption.SO_SNDBUF, settings.sendBufferBytes());
    }
  }

  private void decodeInTurn() {
    takeUndecoded(frame -> {
      if (!closing) {
        decode(frame, 0, frame.readableBytes());
      }
    });
    connection.resumeReading();
  }

  private void takeUndecoded(Consumer<ByteBuf> use) {
    ByteBuf frame = undecoded;
    if (frame != null) {
      undecoded = null;
      memory.release(DirectPool.bytesTaken(frame.readableBytes()));
      try {
        use.accept(frame);
      } finally {
        frame.release();
      }
    }
  }

  private void decode(ByteBuf holder, int start, int length) {
    RequestFrame request;
    try {
      request = decoder.decode(holder.nioBuffer(start, length), !authentication.isKnown());
    } catch (MalformedRequestException e) {
      parts.counters().malformed(e.reason());
      connection.close(String.valueOf(e.getMessage()));
      return;
    }
    accept(request, holder, length);
  }

  private void accept(RequestFrame request, ByteBuf holder, int length) {
    lastExchangeNanos = connection.lastReadNanos();
    usage.received(request.clientId(), length);
    runAll(nextRequestListeners);
    RequestContext context =
        new RequestContext(
            this,
            request.api(),
            request.version(),
            request.correlationId(),
            request.clientId(),
            request.versionUnsupported());
    boolean serves = phase.get() == SocketServer.Phase.SERVING;
    String payer = turns.identify(context, request.body(), serves && !authentication.isPending());
    PendingRequest answer = new PendingRequest(this, request, length, payer);
    if (request.api().requiresDelayedAllocation) {
      answer.keepFrameUntilReply(buffers.retain(holder, length));
    }
    pending.add(answer, lastExchangeNanos);
    // The frame did not count while it was decoded, so others may have grown meanwhile.
    if (memory.crowdsOutOthers(0)) {
      evict(ConnectionMemory.CROWDS_OUT_OTHERS);
      answer.sendNothing();
      return;
    }
    // A client that got the ApiVersions response would also use this connection for metadata.
    boolean isSlow = !authentication.isPending() && turns.delay(answer, this::onPhase);
    if ((serves && !isSlow) || authentication.isPending()) {
      dispatch(context, request.body(), answer);
      return;
    }
    waiting = () -> dispatch(context, request.body(), answer);
    if (isSlow) {
      connection.resumeReading();
    } else {
      onPhase();
    }
  }

  private void dispatch(RequestContext context, ApiMessage request, PendingRequest reply) {
    ConnectionQuota quota = quota();
    boolean measured = quota != null && quota.beginWork();
    long start = parts.clock().nanoTime();
    dispatcher.dispatch(context, request, reply);
    turns.handled(reply, start);
    pending.handled(reply);
    if (quota != null && measured) {
      quota.endWork(context.clientId());
    }
  }

  /** The server may have changed its phase. On the event loop. */
  void onPhase() {
    Runnable request = waiting;
    if (request != null && phase.get() == SocketServer.Phase.SERVING) {
      waiting = null;
      request.run();
      connection.resumeReading();
    } else if (request != null && phase.get() == SocketServer.Phase.STARTING_SLOWLY) {
      connection.close();
    }
  }

  private static void runAll(List<Runnable> listeners) {
    if (!listeners.isEmpty()) {
      List<Runnable> all = List.copyOf(listeners);
      listeners.clear();
      all.forEach(Runnable::run);
    }
  }

  private void changeProtocol(ConnectionUpgrade to, ByteBuffer request) {
    if (!pending.isEmpty()) {
      connection.close("it requested a protocol upgrade while requests were pending");
      return;
    }
    if (!mayActAsBroker()) {
      connection.close(
          "it is not authorized to act as a broker: " + principal() + " lacks ClusterAction");
      return;
    }
    FrameConnection.Receiver next = to.upgrade(request, connection);
    if (next != null) {
      upgraded = true;
      connection.handTo(next, to.frameBytesMax());
      parts.slots().linked(channel, account);
    }
  }

  /** What Kafka demands of a follower that fetches. */
  private boolean mayActAsBroker() {
    return new RequestContext(
            this, ApiKeys.FETCH, ApiKeys.FETCH.latestVersion(), 0, software.name(), false)
        .access()
        .allowsOnCluster(AclOperation.CLUSTER_ACTION);
  }

  // Responses out.

  void onReply(PendingRequest request) {
    if (!closed) {
      pending.answered(request);
    }
    // Closed, perhaps, because there is no memory for the response.
    if (closed) {
      pending.discard(request);
    } else {
      sendReady(this::mayLeave);
    }
  }

  private boolean mayLeave(PendingRequest oldest) {
    return turns.mayLeave(oldest, respondInTurn);
  }

  private void respondInTurn(PendingRequest oldest) {
    if (!closed) {
      sendReady(next -> next.equals(oldest) || mayLeave(next));
    }
  }

  private void sendReady(Predicate<PendingRequest> mayLeave) {
    if (pending.sendReady(mayLeave, this::sendTimed)) {
      lastExchangeNanos = parts.clock().nanoTime();
      if (closing && pending.isEmpty()) {
        connection.close();
      }
      if (!connection.isReading()) {
        connection.resumeReading();
      }
    }
  }

  private void sendTimed(PendingRequest answered) {
    if (answered.isMadeLate()) {
      turns.respond(answered, () -> send(answered));
    } else {
      send(answered);
    }
  }

  // A response that cannot be encoded must not take the loop's other connections down.
  private void send(PendingRequest answered) {
    evictions.releaseAll();
    if (closed) {
      answered.discard();
      return;
    }
    String closeReason = answered.closeReason();
    if (closeReason != null) {
      connection.close(closeReason);
      return;
    }
    ApiMessage response = null;
    try {
      response = throttle == null ? answered.takeResponse() : throttle.takeResponse(answered);
      if (throttle != null) {
        throttle.charge(answered, response);
      }
      if (response != null) {
        usage.sent(pending.write(answered, response, connection.sender()));
        connection.sender().flushIfLarge();
      }
    } catch (RuntimeException | Error e) {
      HeapExhaustion.report(e);
      if (response != null) {
        WireRecords.releaseAll(response);
      }
      connection.close(answered.cannotBeWritten(e));
    }
  }

  // Ends.

  @Override
  public void onClosed(String reason) {
    abandonRequests();
    evictions.releaseAll();
  }

  private void abandonRequests() {
    if (closed) {
      return;
    }
    closed = true;
    closing = true;
    turns.leave();
    takeUndecoded(frame -> {});
    if (waiting != null) {
      waiting = null;
      pending.newest().sendNothing();
    }
    pending.discardReady();
    if (throttle != null) {
      throttle.end();
    }
    runAll(closeListeners);
    pending.outliveConnection(account, CONNECTION_BYTES);
  }

  /** The connection is closed because of what the client sent, or because a handler failed. */
  private void onFault(String reason) {
    closing = true;
    parts.counters().closedFaulty();
    if (!authentication.isKnown()) {
      events().count(Event.NOT_AUTHENTICATED);
    }
    parts
        .log()
        .info(
            "Closing the connection from %s%s on %s: %s"
                .formatted(
                    principal().equals(KafkaPrincipal.ANONYMOUS) ? "" : principal() + " at ",
                    channel.remoteAddress(),
                    listener.name(),
                    reason));
  }

  /** Closes after the responses that are written. */
  void closeFaulty(String reason) {
    connection.close(reason);
  }

  /**
   * Takes no more requests and closes when the pending ones have responses. Requests that wait for
   * an event are given up: a client may have set a wait of any length.
   */
  void closeWhenAnswered() {
    closing = true;
    connection.resumeReading();
    runAll(closeListeners);
    if (pending.isEmpty() || (waiting != null && phase.get() != SocketServer.Phase.SERVING)) {
      connection.close();
    }
  }

  /** Closes if nothing came or went for too long; called now and then. */
  void checkTimeouts(long nowNanos) {
    if (memory.isUnauthenticated()
        && TimeUnit.NANOSECONDS.toMillis(nowNanos - openedNanos) > LOGIN_MS_MAX) {
      connection.close("it did not authenticate within %s s".formatted(LOGIN_MS_MAX / 1_000));
      return;
    }
    if (connection.isStalled(nowNanos, settings.frameStallMsMax())) {
      connection.close("timed out waiting for the rest of a request");
    } else if (settings.idleMsMax() >= 0
        && !upgraded
        && pending.isEmpty()
        && TimeUnit.NANOSECONDS.toMillis(
                nowNanos - Math.max(lastExchangeNanos, connection.lastReadNanos()))
            > settings.idleMsMax()) {
      parts.counters().closedIdle();
      closing = true;
      connection.close();
    }
  }

  /** Done when the connection is closed. */
  ChannelFuture closeFuture() {
    return channel.closeFuture();
  }

  /** Ends the connection for the client without the event loop. Called by any thread. */
  void hangUp() {
    try {
      FrameConnection.hangUp(channel);
    } catch (IOException e) {
      parts.log().info("Cannot end the connection from %s: %s".formatted(remoteAddress, e));
    }
  }

  /** Closes without waiting for responses. */
  void closeNow() {
    var _ = channel.close();
  }
}
