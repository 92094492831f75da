package dev.ritsem.broker.http;

import dev.ritsem.base.LetterCase;
import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.concurrent.IdleThreads;
import dev.ritsem.base.concurrent.PeriodicTask;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.base.limit.UserThreads;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.server.HandshakeTurns;
import dev.ritsem.broker.server.LongRounds;
import dev.ritsem.broker.server.SocketTurns;
import dev.ritsem.wire.transport.BindFaults;
import dev.ritsem.wire.transport.BoundedLog;
import dev.ritsem.wire.transport.ClosingIoHandler;
import dev.ritsem.wire.transport.EventLoops;
import dev.ritsem.wire.transport.TimedReads;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.MaxMessagesRecvByteBufAllocator;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.compression.GzipOptions;
import io.netty.handler.codec.compression.StandardCompressionOptions;
import io.netty.handler.codec.http.HttpContentCompressor;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.flow.FlowControlHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.apache.kafka.server.authorizer.Authorizer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves {@link HttpRoute}s. Its connections have a separate event loop, so HTTP and records do not
 * wait for each other.
 */
public final class HttpServer {
  /** Of the memory budget, for the bodies of one user that are being processed. */
  private static final int PART_FOR_BODIES = 64;

  private static final Logger log = LoggerFactory.getLogger(HttpServer.class);

  /** Nodes of one machine have successive ports. */
  private static final int PORTS_TRIED = 100;

  /** Threads that check the logins that were right before. */
  private static final int RECHECKS = 2;

  /** Threads for TLS handshakes. Large ones get only one of them. */
  private static final int HANDSHAKES = 2;

  /** Requests that are being answered, even if their clients have left. */
  private static final int PENDING_MAX = 1_024;

  private static final int PENDING_OF_USER_MAX = 256;

  /** What a worker builds is not charged yet, so there is at most one per 128 MB of heap. */
  private static final long WORKERS_MAX =
      Math.min(8, OperationLimit.HTTP_RESPONSE.bytes() / (8 << 20));

  /** One user can keep all processors busy, and a further worker is left for the others. */
  static final int WORKERS =
      (int) Math.max(2, Math.min(WORKERS_MAX, Runtime.getRuntime().availableProcessors() + 1));

  /** Smaller responses are not compressed. */
  private static final int COMPRESSED_BYTES_MIN = 1_024;

  /** Nor are larger ones: it happens on the event loop that all clients share. */
  private static final int COMPRESSED_BYTES_MAX = 256 * 1_024;

  /** The default level takes ten times as long for some texts. */
  private static final GzipOptions FASTEST = StandardCompressionOptions.gzip(1, 15, 8);

  /** Events that a client has not received yet. */
  private static final WriteBufferWaterMark EVENT_BYTES_MAX =
      new WriteBufferWaterMark(64 * 1024, 256 * 1024);

  /** Of one round of the loop. New connections are accepted only once in each round. */
  private static final long ACCOUNT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(20);

  private static final long KEY_CHECK_MS = 5_000;
  private static final Duration STOP_LIMIT = Duration.ofSeconds(1);

  private final HttpAddress address;
  private final HttpLogin login;
  private final TimedReads reads;
  private final LongRounds rounds;
  private final BoundedLog faults;
  private final HttpConnection.Parts parts;
  private volatile String place = "none: the HTTP server has not started";

  private final OpenConnections connections = new OpenConnections();

  private final HandshakeTurns handshakes =
      new HandshakeTurns(
          new FairExecutor(IdleThreads.of("ritsem-http-handshake", HANDSHAKES), HANDSHAKES),
          HANDSHAKES);

  /** With Netty's 16 per round, a flood would fill the kernel's queue, which has no fair shares. */
  private final MaxMessagesRecvByteBufAllocator accepts =
      new ServerChannelRecvByteBufAllocator()
          .maxMessagesPerRead(OpenConnections.ACCEPTED_PER_ROUND_MAX);

  private final AtomicInteger ports = new AtomicInteger(1);
  private final MultiThreadIoEventLoopGroup loop;
  private final ThreadPoolExecutor workers;

  /**
   * @param sites whose pages may call this node
   * @param failureDelayMs before a wrong password is answered
   * @param authorizer null if every user may do everything
   * @param memory is charged with the bodies of requests and responses
   * @param random makes the keys of sessions, so it must be hard to predict
   */
  public HttpServer(
      HttpAddress address,
      List<HttpRoute> served,
      HttpLogin login,
      HttpSites sites,
      int failureDelayMs,
      @Nullable Authorizer authorizer,
      MemoryBudget memory,
      Clock clock,
      RandomGenerator random) {
    this.address = address;
    this.login = login;
    this.reads = HttpDecoding.reads(clock);
    this.rounds = new LongRounds(clock, ACCOUNT_NANOS_MAX);
    this.faults = new BoundedLog(log, clock);
    this.loop =
        new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("ritsem-http", true), ClosingIoHandler.factory());
    this.workers = IdleThreads.of("ritsem-http-worker", WORKERS);
    Set<String> known = new HashSet<>();
    sites.names().forEach(name -> known.add(LetterCase.lower(name)));
    known.add(LetterCase.lower(address.host()));
    this.parts =
        new HttpConnection.Parts(
            new HttpRoutes(served),
            new HttpUsers(
                login,
                new HttpSessions(random, clock),
                new FairExecutor(IdleThreads.of("ritsem-http-login", 1), 1),
                FairExecutor.inOrder(IdleThreads.of("ritsem-http-user", RECHECKS), RECHECKS),
                failureDelayMs),
            new SiteCheck(known, sites.origins(), login.isOpen() && !login.encrypts()),
            connections,
            UserThreads.allButOne(workers, WORKERS, clock::threadCpuNanos),
            new UserLimit("pending requests", PENDING_MAX, PENDING_OF_USER_MAX),
            memory.transients(),
            new BodyTurns(memory.limit() / PART_FOR_BODIES),
            authorizer);
  }

  /**
   * Adds paths that are created by the first request below their prefix. Call it before {@link
   * #start}.
   */
  public void mount(String prefix, Supplier<List<HttpRoute>> paths) {
    parts.paths().mount(prefix, paths);
  }

  /**
   * Binds the address, or the same with the next free port. The node runs on without HTTP if that
   * fails. Blocks for a moment.
   *
   * @return the URL of the server
   */
  public Optional<String> start() {
    ServerBootstrap bootstrap = bootstrap(parts);
    int port = address.port();
    ChannelFuture bound = bind(bootstrap, port);
    while (bound.cause() instanceof BindException
        && String.valueOf(bound.cause().getMessage()).contains("in use")
        && port < address.port() + PORTS_TRIED) {
      port++;
      bound = bind(bootstrap, port);
    }
    if (!bound.isSuccess()) {
      place =
          "none: cannot listen on %s:%s: %s (%s)"
              .formatted(
                  address.host(),
                  address.port(),
                  BindFaults.explain(address.host(), address.port(), bound.cause()),
                  HttpAddress.ADDRESS);
      log.warn("console and metrics: {}", place);
      return Optional.empty();
    }
    if (login.encrypts()) {
      var _ =
          loop.scheduleWithFixedDelay(
              PeriodicTask.of("reload the HTTP keys", login::reloadKeys),
              KEY_CHECK_MS,
              KEY_CHECK_MS,
              TimeUnit.MILLISECONDS);
    }
    return Optional.of(announce((InetSocketAddress) bound.channel().localAddress()));
  }

  /**
   * Serves other paths at a port of their own, for the same users. Call it after {@link #start}.
   * Blocks for a moment.
   *
   * @return the URL
   * @throws BindException if the port cannot be used; says why
   */
  public String serveAt(int port, Supplier<List<HttpRoute>> others) throws BindException {
    ChannelFuture bound =
        bind(bootstrap(parts.with(new HttpRoutes(List.of()).mount("", others))), port);
    if (!bound.isSuccess()) {
      throw new BindException(BindFaults.explain(address.host(), port, bound.cause()));
    }
    accepts.maxMessagesPerRead(OpenConnections.ACCEPTED_PER_ROUND_MAX / ports.incrementAndGet());
    return urlOf((InetSocketAddress) bound.channel().localAddress());
  }

  private ServerBootstrap bootstrap(HttpConnection.Parts served) {
    return new ServerBootstrap()
        .group(loop)
        .channel(NioServerSocketChannel.class)
        .option(ChannelOption.RECVBUF_ALLOCATOR, accepts)
        .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, EVENT_BYTES_MAX)
        .childOption(ChannelOption.RECVBUF_ALLOCATOR, reads)
        .childHandler(
            new ChannelInitializer<SocketChannel>() {
              @Override
              protected void initChannel(SocketChannel channel) {
                accept(channel, served);
              }
            });
  }

  /** Where operators find the console: its address, or {@code none} and the reason. */
  public String place() {
    return place;
  }

  private ChannelFuture bind(ServerBootstrap bootstrap, int port) {
    return bootstrap
        .bind(
            address.host().isEmpty()
                ? new InetSocketAddress(port)
                : new InetSocketAddress(address.host(), port))
        .awaitUninterruptibly();
  }

  private String urlOf(InetSocketAddress bound) {
    String host = bound.getAddress().isAnyLocalAddress() ? "localhost" : address.host();
    return "%s://%s:%s"
        .formatted(
            login.encrypts() ? "https" : "http",
            host.contains(":") ? "[" + host + "]" : host,
            bound.getPort());
  }

  private String announce(InetSocketAddress bound) {
    String url = urlOf(bound);
    place =
        address.port() == 0 || address.port() == bound.getPort()
            ? url
            : "%s (port %s is in use)".formatted(url, address.port());
    log.info("console: {}", place);
    if (login.isOpen() && !bound.getAddress().isLoopbackAddress()) {
      log.warn(
          "anyone who can reach {} can read and change all topics, because no listener"
              + " requires authentication",
          HttpAddress.ADDRESS);
    }
    return url;
  }

  private void accept(SocketChannel channel, HttpConnection.Parts served) {
    connections.add(channel);
    ChannelPipeline pipeline = channel.pipeline();
    SocketTurns turns =
        new SocketTurns(rounds, () -> Optional.of(OpenConnections.ownerOf(channel)));
    if (login.encrypts()) {
      pipeline.addLast(
          turns, new TlsOrRedirect(login, connections, served.bodies(), handshakes, faults));
    } else {
      // The first read shows the credentials, and the request itself can still wait.
      pipeline.addLast(turns.withFreeFirstRead());
    }
    HttpDecoding.addTo(pipeline);
    pipeline
        .addLast(new Compressor())
        .addLast(new FlowControlHandler())
        .addLast(
            new HttpTurns(
                rounds, channel, request -> served.users().identify(channel, request, connections)))
        .addLast(new HttpConnection(served));
  }

  /**
   * Some responses have to leave at once, and a compressor would keep their parts. Those that vary
   * by the accepted encodings have chosen theirs.
   */
  private static final class Compressor extends HttpContentCompressor {
    Compressor() {
      super(COMPRESSED_BYTES_MIN, FASTEST);
    }

    @Override
    protected @Nullable Result beginEncode(HttpResponse response, String accepted)
        throws Exception {
      return HttpResponder.AT_ONCE.equals(response.headers().get(HttpHeaderNames.CACHE_CONTROL))
              || HttpUtil.getContentLength(response, 0L) > COMPRESSED_BYTES_MAX
              || response
                  .headers()
                  .containsValue(HttpHeaderNames.VARY, HttpHeaderNames.ACCEPT_ENCODING, true)
              || !AcceptedEncodings.haveGzip(accepted)
          ? null
          : super.beginEncode(response, "gzip");
    }
  }

  /** Closes all connections. */
  public CompletionStage<Void> stop() {
    workers.shutdownNow();
    return EventLoops.close(loop, STOP_LIMIT).thenRun(login::close);
  }
}
