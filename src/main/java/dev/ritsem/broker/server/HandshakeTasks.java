package dev.ritsem.broker.server;

import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.wire.transport.ClientNetwork;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundInvoker;
import java.net.InetAddress;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Runs the tasks of a TLS handshake on other threads, and keeps the socket from being read
 * meanwhile: Netty would buffer all that arrives. Stands between the socket and TLS, which asks for
 * more bytes even if automatic reading is off. Used on the connection's event loop.
 *
 * <p>Addresses take turns, because a client can send certificates that are slow to check.
 */
public final class HandshakeTasks extends ChannelDuplexHandler implements Executor {
  private final Channel channel;
  private final ClientNetwork client;
  private final HandshakeTurns blocking;
  private ChannelOutboundInvoker reader;
  private long receivedBytes;
  private int unfinished;
  private Runnable afterEach = () -> {};

  /** Of the latest task. Those before it have begun. */
  private FairExecutor.@Nullable Place place;

  public HandshakeTasks(Channel channel, InetAddress client, HandshakeTurns blocking) {
    this.client = ClientNetwork.of(client);
    this.channel = channel;
    this.reader = channel;
    this.blocking = blocking;
  }

  @Override
  public void execute(Runnable task) {
    place = blocking.place(client, receivedBytes);
    place.execute(
        () -> {
          try {
            task.run();
          } finally {
            channel.eventLoop().execute(this::finished);
          }
        });
    unfinished++;
    // The connection turns it on again, at the latest after the handshake.
    channel.config().setAutoRead(false);
  }

  /** Sets what runs on the event loop after each task. */
  public void afterEach(Runnable listener) {
    afterEach = listener;
  }

  /** Whether a task waits or runs. */
  public boolean areUnfinished() {
    return unfinished > 0;
  }

  /** Hides the read after each task from later handlers, which would take it as a demand. */
  public void readFrom(ChannelHandlerContext tls) {
    reader = tls;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    receivedBytes += ((ByteBuf) bytes).readableBytes();
    context.fireChannelRead(bytes);
  }

  private void finished() {
    unfinished--;
    afterEach.run();
    reader.read();
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    if (place != null && !channel.isOpen()) {
      boolean unused = place.leave();
    }
  }

  @Override
  public void read(ChannelHandlerContext context) {
    if (unfinished == 0) {
      context.read();
    }
  }
}
