package dev.ritsem.wire.transport;

import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.HeapExhaustion;
import dev.ritsem.base.concurrent.IdleThreads;
import dev.ritsem.base.concurrent.Lazy;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP client for servers that a client can name. Each request has its own connection, and
 * nothing of it remains afterwards. The JDK's client keeps responses on idle connections, and leaks
 * the socket of a malformed response.
 *
 * <p>A {@link ConnectException} means that the request was not sent. After any other failure it may
 * have been applied. No failure quotes the server's response.
 *
 * <p>All exchanges run on one event loop that serves nothing else and starts with the first.
 */
public final class OneShotHttp {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
  private static final int LINE_BYTES_MAX = 1_024;
  private static final int HEADER_BYTES_MAX = 16_384;
  private static final int INTERIM_RESPONSES_MAX = 4;
  private static final int HTTP_PORT = 80;
  private static final int HTTPS_PORT = 443;
  private static final int LOOKUP_THREADS = 4;
  private static final int WAITING_LOOKUPS_MAX = 100;

  private static final Executor LOOKUPS =
      IdleThreads.of("ritsem-http-lookup", LOOKUP_THREADS, WAITING_LOOKUPS_MAX, 0);

  private static final Lazy<EventLoop> LOOP =
      new Lazy<>(() ->
          new MultiThreadIoEventLoopGroup(
                  1,
                  new DefaultThreadFactory("ritsem-http-client", true),
                  ClosingIoHandler.factory())
              .next());

  private final Duration timeout;
  private final int bodyBytesMax;
  private final LongConsumer memory;

  /** A request. For https, the JVM's default trust store applies. */
  public record Outgoing(String method, URI url, Map<String, String> headers, ByteBuffer body) {}

  /** A complete response, whose body fills its array. */
  public record Incoming(int status, ByteBuffer body) {}

  /**
   * @param timeout of a whole exchange
   * @param memory is told of further bytes of a body before they are allocated. If it throws, the
   *     exchange fails with that exception
   */
  public OneShotHttp(Duration timeout, int bodyBytesMax, LongConsumer memory) {
    this.timeout = timeout;
    this.bodyBytesMax = bodyBytesMax;
    this.memory = memory;
  }

  /** Starts an exchange. Cancelling the result closes the connection. */
  public CompletableFuture<Incoming> send(Outgoing request) {
    Exchange exchange = new Exchange(request);
    exchange.loop.execute(() -> exchange.attempt(exchange::start));
    return exchange.result;
  }

  /** Waits for the response. An interrupt closes the connection. */
  public Incoming call(Outgoing request) throws IOException, InterruptedException {
    CompletableFuture<Incoming> response = send(request);
    try {
      return response.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
    } finally {
      response.cancel(false);
    }
  }

  /** The task of a lookup can outlast its exchange, so it refers only to the name. */
  private static CompletableFuture<InetSocketAddress> lookUp(String host, int port) {
    InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
    return literal != null
        ? CompletableFuture.completedFuture(new InetSocketAddress(literal, port))
        : CompletableFuture.supplyAsync(() -> new InetSocketAddress(host, port), LOOKUPS);
  }

  private static FullHttpRequest encode(Outgoing request) {
    URI url = URI.create(request.url().toASCIIString());
    String path = url.getRawPath().isEmpty() ? "/" : url.getRawPath();
    FullHttpRequest message =
        new DefaultFullHttpRequest(
            HttpVersion.HTTP_1_1,
            HttpMethod.valueOf(request.method()),
            url.getRawQuery() == null ? path : path + "?" + url.getRawQuery(),
            Unpooled.wrappedBuffer(request.body()));
    request.headers().forEach(message.headers()::set);
    message
        .headers()
        .set(HttpHeaderNames.HOST, url.getHost() + (url.getPort() < 0 ? "" : ":" + url.getPort()))
        .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE)
        .setInt(HttpHeaderNames.CONTENT_LENGTH, request.body().remaining());
    return message;
  }

  private static HttpClientCodec codec() {
    return new HttpClientCodec(
        new HttpDecoderConfig()
            .setMaxInitialLineLength(LINE_BYTES_MAX)
            .setMaxHeaderSize(HEADER_BYTES_MAX)
            .setHeadersFactory(new FewHeadersFactory())
            .setTrailersFactory(new FewHeadersFactory()),
        false,
        false);
  }

  private static ClientTls defaultTls() {
    try {
      return ClientTls.of(SSLContext.getDefault());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("the JVM's TLS settings are invalid", e);
    }
  }

  /** One request and its response. Only {@link #result} is used outside the event loop. */
  private final class Exchange extends SimpleChannelInboundHandler<HttpObject> {
    final EventLoop loop = LOOP.get();

    /** Its completion, by whatever cause, closes the socket and cancels the timers. */
    final CompletableFuture<Incoming> result = new CompletableFuture<>();

    private final Outgoing request;
    private boolean isConnected;
    private int interimResponses;
    private HttpResponseStatus status = HttpResponseStatus.CONTINUE;
    private byte[] body = {};
    private int count;

    Exchange(Outgoing request) {
      this.request = request;
    }

    void attempt(Runnable step) {
      try {
        if (!result.isDone()) {
          step.run();
        }
      } catch (RuntimeException | Error e) {
        HeapExhaustion.report(e);
        fail(e);
      }
    }

    void start() {
      after(timeout, () -> fail("no complete response within " + timeout.toMillis() + " ms"));
      after(
          CONNECT_TIMEOUT,
          () -> {
            if (!isConnected) {
              fail("the connection timed out");
            }
          });
      URI url = request.url();
      boolean isTls = "https".equalsIgnoreCase(url.getScheme());
      if (url.getHost() == null || !(isTls || "http".equalsIgnoreCase(url.getScheme()))) {
        fail("the URL needs http or https and a valid host name");
        return;
      }
      String host = url.getHost().replace("[", "").replace("]", "");
      int port = url.getPort() >= 0 ? url.getPort() : isTls ? HTTPS_PORT : HTTP_PORT;
      BrokerAddress server = new BrokerAddress(BrokerAddress.UNKNOWN_ID, host, port);
      CompletableFuture<InetSocketAddress> lookup = lookUp(host, port);
      atEnd(() -> lookup.cancel(false));
      Callbacks.onComplete(
          lookup,
          (address, failure) -> {
            if (failure != null || address.isUnresolved()) {
              fail("the host name cannot be resolved");
            } else {
              attempt(() -> connect(address, isTls ? server : null));
            }
          },
          loop);
    }

    /**
     * @param certified what the server's certificate must name; null without TLS
     */
    private void connect(InetSocketAddress address, @Nullable BrokerAddress certified) {
      Channel channel = new NioSocketChannel();
      // A channel that fails to register closes itself, and then fails to connect.
      var _ = loop.register(channel);
      atEnd(() -> {
        var unusedClosing = channel.close();
      });
      channel.config().setAllocator(UnpooledByteBufAllocator.DEFAULT);
      if (certified != null) {
        channel.pipeline().addLast(defaultTls().encryption(certified));
      }
      channel.pipeline().addLast(new ReadLimit(), codec(), this);
      FullHttpRequest message = encode(request);
      channel
          .connect(address)
          .addListener((ChannelFuture done) -> attempt(() -> write(done, message)));
    }

    private void write(ChannelFuture connected, FullHttpRequest message) {
      if (connected.isSuccess()) {
        isConnected = true;
        connected
            .channel()
            .writeAndFlush(message)
            .addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
      } else {
        fail(connected.cause());
      }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
      if (result.isDone()) {
        return;
      }
      if (part.decoderResult().isFailure()) {
        // The decoder's message quotes the server.
        fail("the response is malformed, or its headers are too long");
        return;
      }
      if (part instanceof HttpResponse head) {
        accept(head.status());
      }
      if (part instanceof HttpContent content && !isInterim()) {
        append(content.content());
        if (part instanceof LastHttpContent && !result.isDone()) {
          resize(count);
          result.complete(new Incoming(status.code(), ByteBuffer.wrap(body)));
        }
      }
    }

    private void accept(HttpResponseStatus received) {
      status = received;
      if (status.codeClass() == HttpStatusClass.UNKNOWN
          || status.equals(HttpResponseStatus.SWITCHING_PROTOCOLS)) {
        fail("the response has the unexpected status " + status.code());
      } else if (isInterim() && ++interimResponses > INTERIM_RESPONSES_MAX) {
        fail("the server sent too many interim responses");
      }
    }

    private boolean isInterim() {
      return status.codeClass() == HttpStatusClass.INFORMATIONAL;
    }

    private void append(ByteBuf bytes) {
      int more = bytes.readableBytes();
      if (more > bodyBytesMax - count) {
        fail(String.format(Locale.ROOT, "the response has more than %,d bytes", bodyBytesMax));
        return;
      }
      if (more > body.length - count) {
        resize((int) Math.min(bodyBytesMax, 2L * (count + more)));
      }
      bytes.readBytes(body, count, more);
      count += more;
    }

    private void resize(int length) {
      if (length != body.length) {
        // The last array is a smaller copy, which exists beside the buffer.
        memory.accept(length > body.length ? length - body.length : length);
        body = Arrays.copyOf(body, length);
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      fail("the connection was closed before the response was complete");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      HeapExhaustion.report(cause);
      fail(
          cause instanceof DecoderException && cause.getCause() != null ? cause.getCause() : cause);
    }

    private void fail(String reason) {
      if (!result.isDone()) {
        fail(new IOException(reason));
      }
    }

    private void fail(Throwable cause) {
      result.completeExceptionally(
          isConnected ? cause : new ConnectException(cause.getMessage()).initCause(cause));
    }

    private void after(Duration delay, Runnable task) {
      Future<?> timer = loop.schedule(task, delay.toMillis(), TimeUnit.MILLISECONDS);
      atEnd(() -> timer.cancel(false));
    }

    private void atEnd(Runnable cleanup) {
      Callbacks.onComplete(result, (response, failure) -> cleanup.run());
    }

    /** Bounds the work for framing: chunk extensions can be far longer than their chunks. */
    private final class ReadLimit extends ChannelInboundHandlerAdapter {
      private long bytesLeft = 2L * (bodyBytesMax + HEADER_BYTES_MAX);

      @Override
      public void channelRead(ChannelHandlerContext context, Object read) {
        ByteBuf bytes = (ByteBuf) read;
        if (bytesLeft < 0) {
          fail("the response has too much framing");
        }
        bytesLeft -= bytes.readableBytes();
        if (result.isDone()) {
          bytes.release();
        } else {
          context.fireChannelRead(bytes);
        }
      }
    }
  }
}
