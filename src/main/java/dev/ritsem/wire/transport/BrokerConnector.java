package dev.ritsem.wire.transport;

import dev.ritsem.base.concurrent.Callbacks;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Opens connections to brokers. Resolves a broker's host name and tries its addresses in order
 * ({@code client.dns.lookup} = use_all_dns_ips). Thread-safe.
 *
 * @param security of all connections
 * @param resolver resolves host names, which may take seconds
 * @param allocator of the buffers
 * @param sendBufferBytes of the socket; -1 for the operating system's default
 * @param receiveBufferBytes of the socket; -1 for the operating system's default
 */
public record BrokerConnector(
    ConnectionSecurity security,
    Executor resolver,
    ByteBufAllocator allocator,
    int sendBufferBytes,
    int receiveBufferBytes) {
  public BrokerConnector(
      ConnectionSecurity security, Executor resolver, ByteBufAllocator allocator) {
    this(security, resolver, allocator, -1, -1);
  }

  /**
   * Opens a connection: connects, encrypts, authenticates. Its receiver is notified of the outcome.
   *
   * @param connectMsMax for each address
   */
  public void dial(BrokerAddress broker, int connectMsMax, FrameConnection connection) {
    Callbacks.onComplete(
        connect(broker, connectMsMax, connection.eventLoop())
            .thenAccept(channel -> open(broker, channel, connection)),
        (opened, failure) -> {
          if (failure != null) {
            connection.close(reason(failure));
          }
        });
  }

  private void open(BrokerAddress broker, Channel channel, FrameConnection connection) {
    if (connection.isClosed()) {
      var _ = channel.close();
      return;
    }
    connection.attach(channel, security.encryption(broker));
    connection.authenticate(security, broker, null);
    channel.config().setAutoRead(true);
  }

  /**
   * Only connects. The stage completes on the event loop: with a channel that is not read yet, or
   * with what went wrong at the first address.
   */
  public CompletableFuture<Channel> connect(
      BrokerAddress broker, int connectMsMax, EventLoop loop) {
    CompletableFuture<Channel> connected = new CompletableFuture<>();
    Bootstrap bootstrap = bootstrap(connectMsMax, loop);
    Callbacks.onComplete(
        CompletableFuture.supplyAsync(() -> addresses(broker), resolver),
        (found, failure) -> {
          if (failure != null) {
            connected.completeExceptionally(failure);
          } else {
            connect(bootstrap, new ArrayDeque<>(found), connected, null);
          }
        },
        loop);
    return connected;
  }

  private static List<InetSocketAddress> addresses(BrokerAddress broker) {
    try {
      return List.of(InetAddress.getAllByName(broker.host())).stream()
          .map(address -> new InetSocketAddress(address, broker.port()))
          .toList();
    } catch (UnknownHostException e) {
      throw new CompletionException("the host name cannot be resolved: " + e.getMessage(), null);
    }
  }

  private static void connect(
      Bootstrap bootstrap,
      Deque<InetSocketAddress> candidates,
      CompletableFuture<Channel> result,
      @Nullable Throwable firstFailure) {
    ChannelFuture connecting = bootstrap.connect(candidates.remove());
    connecting.addListener(done -> {
      Throwable failure = firstFailure == null ? done.cause() : firstFailure;
      if (done.isSuccess()) {
        result.complete(connecting.channel());
      } else if (candidates.isEmpty()) {
        result.completeExceptionally(failure);
      } else {
        connect(bootstrap, candidates, result, failure);
      }
    });
  }

  private Bootstrap bootstrap(int connectMsMax, EventLoop loop) {
    Bootstrap bootstrap =
        new Bootstrap()
            .group(loop)
            .channel(NioSocketChannel.class)
            .option(ChannelOption.ALLOCATOR, allocator)
            .option(ChannelOption.AUTO_READ, false)
            .option(ChannelOption.TCP_NODELAY, true)
            .option(ChannelOption.SO_KEEPALIVE, true)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, connectMsMax)
            .handler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel made) {
                    // Its handlers come when it is connected: until then it is one of several
                    // tries.
                  }
                });
    if (sendBufferBytes > 0) {
      bootstrap.option(ChannelOption.SO_SNDBUF, sendBufferBytes);
    }
    if (receiveBufferBytes > 0) {
      bootstrap.option(ChannelOption.SO_RCVBUF, receiveBufferBytes);
    }
    return bootstrap;
  }

  /** The root cause of a failure, as text. */
  @SuppressWarnings("ReferenceEquality")
  static String reason(Throwable failure) {
    Throwable root = failure;
    while (root.getCause() != null && root.getCause() != root) {
      root = root.getCause();
    }
    if (root instanceof CertificateExpiredException) {
      return "the peer's certificate has expired (%s): renew it on the peer"
          .formatted(root.getMessage());
    }
    if (root instanceof CertificateNotYetValidException) {
      return "the peer's certificate is not valid yet (%s): check the clocks of both machines"
          .formatted(root.getMessage());
    }
    return root.getMessage() == null
        ? root.getClass().getSimpleName()
        : OpenSslEngineFactory.describe(root);
  }
}
