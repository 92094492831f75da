package dev.ritsem.broker.http;

import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.broker.server.HandshakeTasks;
import dev.ritsem.broker.server.HandshakeTurns;
import dev.ritsem.wire.transport.BoundedLog;
import dev.ritsem.wire.transport.CompactingSslHandler;
import dev.ritsem.wire.transport.FrameConnection;
import dev.ritsem.wire.transport.HandshakeCharge;
import dev.ritsem.wire.transport.KeyUpdateLimit;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.OpenSslEngine;
import io.netty.util.concurrent.ImmediateExecutor;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import javax.net.ssl.SSLEngine;

/**
 * Begins TLS if the client does. {@link HttpConnection} redirects the others, who have typed {@code
 * http:} into their browser.
 */
final class TlsOrRedirect extends ByteToMessageDecoder {
  /** The first byte of a TLS handshake. */
  private static final byte HANDSHAKE_RECORD = 0x16;

  /** One account for all handshakes, because a client can have many addresses. */
  private static final String HANDSHAKES = "(HTTPS handshakes)";

  private final HttpLogin login;
  private final OpenConnections connections;
  private final SharedBudget<String> memory;
  private final HandshakeTurns handshakes;
  private final BoundedLog log;

  TlsOrRedirect(
      HttpLogin login,
      OpenConnections connections,
      SharedBudget<String> memory,
      HandshakeTurns handshakes,
      BoundedLog log) {
    this.handshakes = handshakes;
    this.memory = memory;
    this.login = login;
    this.connections = connections;
    this.log = log;
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> out) {
    if (bytes.getByte(bytes.readerIndex()) == HANDSHAKE_RECORD) {
      InetSocketAddress client = (InetSocketAddress) context.channel().remoteAddress();
      Channel channel = context.channel();
      LongConsumer held = claimFor(channel)::add;
      Consumer<String> faults =
          reason ->
              log.info("Closing the connection from %s on HTTPS: %s".formatted(client, reason));
      SSLEngine engine = login.newEngine(client);
      HandshakeTasks tasks = new HandshakeTasks(channel, client.getAddress(), handshakes);
      CompactingSslHandler tls =
          hasSlowTasks(engine)
              ? tasks.newTls(engine, held)
              : new CompactingSslHandler(engine, ImmediateExecutor.INSTANCE, held);
      // A first request may bring a body of any shape before its password is checked.
      tls.limitShortRecords(() -> !tls.handshakeFuture().isDone(), faults);
      tls.handshakeFuture().addListener(done -> channel.config().setAutoRead(true));
      context
          .pipeline()
          .addAfter(context.name(), "tls", tls)
          .addBefore("tls", null, tasks)
          .addBefore("tls", null, new FirstAnswer());
      tasks.readFrom(context.pipeline().context(tls));
      tasks.afterEach(
          HandshakeCharge.addBefore(tls, context.pipeline(), tasks::areUnfinished, held)::update);
      KeyUpdateLimit.addAround(tls, context.pipeline(), faults);
    }
    context.pipeline().remove(this);
  }

  /** Whether the JDK reads names that the client has chosen, in a hello or in certificates. */
  private static boolean hasSlowTasks(SSLEngine engine) {
    return !(engine instanceof OpenSslEngine)
        || engine.getWantClientAuth()
        || engine.getNeedClientAuth();
  }

  /** Sees the answer to the hello. A flood of connections should not undo that work. */
  private final class FirstAnswer extends ChannelOutboundHandlerAdapter {
    @Override
    public void write(ChannelHandlerContext context, Object bytes, ChannelPromise promise) {
      if (bytes instanceof ByteBuf answer && answer.isReadable()) {
        connections.isLoggingIn(context.channel());
        context.pipeline().remove(this);
      }
      var _ = context.write(bytes, promise);
    }
  }

  private SharedBudget<String>.Claim claimFor(Channel channel) {
    SharedBudget<String>.Claim claim =
        memory.claimBeforeLogin(HANDSHAKES, 0, () -> FrameConnection.closeAtOnce(channel));
    channel.closeFuture().addListener(closed -> claim.release());
    OpenConnections.passToUser(channel, claim);
    return claim;
  }
}
