package dev.ritsem.broker.server;

import dev.ritsem.broker.security.ListenerSecurity;
import dev.ritsem.wire.transport.CompactingSslHandler;
import dev.ritsem.wire.transport.HandshakeCharge;
import dev.ritsem.wire.transport.KeyUpdateLimit;
import dev.ritsem.wire.transport.OpenSslEngineFactory;
import dev.ritsem.wire.transport.SliceChunks;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.Optional;
import javax.net.ssl.SSLSession;

/**
 * Starts TLS when the first bytes of a connection are those of a TLS handshake. Other clients cost
 * no TLS engine and get no TLS alert, which Kafka's Java clients would read as the length of a huge
 * response (KAFKA-4090).
 */
final class TlsNegotiation extends ChannelInboundHandlerAdapter {
  /** The first byte of a TLS handshake. */
  private static final byte HANDSHAKE_RECORD = 0x16;

  private final Listener listener;
  private final ListenerSecurity security;
  private final HandshakeTurns blocking;
  private final SocketConnection connection;

  private boolean begun;

  /**
   * @param blocking for the private key's work and the check of certificates
   * @param connection the handler after this one
   */
  TlsNegotiation(
      Listener listener,
      ListenerSecurity security,
      HandshakeTurns blocking,
      SocketConnection connection) {
    this.listener = listener;
    this.security = security;
    this.blocking = blocking;
    this.connection = connection;
  }

  /** Empty for a connection without TLS. */
  static Optional<SSLSession> sessionOf(Channel channel) {
    return Optional.ofNullable(channel.pipeline().get(SslHandler.class))
        .map(tls -> tls.engine().getSession());
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (begun) {
      context.fireChannelRead(message);
      return;
    }
    ByteBuf bytes = (ByteBuf) message;
    if (bytes.getByte(bytes.readerIndex()) != HANDSHAKE_RECORD) {
      bytes.release();
      connection.closeFaulty(
          "the client is not using TLS; it must set security.protocol="
              + listener.securityProtocol());
      return;
    }
    begun = true;
    InetSocketAddress client = (InetSocketAddress) context.channel().remoteAddress();
    HandshakeTasks tasks = new HandshakeTasks(context.channel(), client.getAddress(), blocking);
    CompactingSslHandler tls =
        tasks.newTls(
            security.newEngine(client.getAddress(), client.getPort()), connection::holdTlsRecord);
    tls.limitShortRecords(
        () -> connection.account().equals(LongRounds.BEFORE_LOGIN), connection::closeFaulty);
    context
        .pipeline()
        .addFirst(tasks, connection.newSocketTurns(), tls)
        .addAfter(context.name(), null, new SliceChunks());
    tasks.afterEach(
        HandshakeCharge.addBefore(
                tls, context.pipeline(), tasks::areUnfinished, connection::holdForTls)
            ::update);
    KeyUpdateLimit.addAround(tls, context.pipeline(), connection::closeFaulty);
    context.pipeline().fireChannelRead(message);
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof SslHandshakeCompletionEvent handshake) {
      if (handshake.isSuccess()) {
        context.pipeline().remove(HandshakeTasks.class);
        SSLSession session = context.pipeline().get(SslHandler.class).engine().getSession();
        if (!security.authenticates()) {
          authenticate(context, session);
        } else {
          context.pipeline().remove(this);
        }
      } else if (!(handshake.cause() instanceof ClosedChannelException)) {
        connection.closeFaulty(
            "the TLS handshake failed: " + OpenSslEngineFactory.describe(handshake.cause()));
      }
    }
    context.fireUserEventTriggered(event);
  }

  // A principal builder of the operator's may throw anything, and must not let a client in by it.
  private void authenticate(ChannelHandlerContext context, SSLSession session) {
    InetSocketAddress client = (InetSocketAddress) context.channel().remoteAddress();
    try {
      connection.authenticated(security.principal(session, client.getAddress()));
      context.pipeline().remove(this);
    } catch (RuntimeException e) {
      connection.closeFaulty("cannot derive a principal from its certificate: " + e.getMessage());
    }
  }

  /** Until the handshake is done, its event has the reason. */
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (!begun) {
      context.fireExceptionCaught(cause);
    }
  }
}
