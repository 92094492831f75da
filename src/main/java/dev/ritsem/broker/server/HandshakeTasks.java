package dev.ritsem.broker.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import java.util.concurrent.Executor;

/**
 * Runs the tasks of a TLS handshake on other threads, and keeps the socket from being read
 * meanwhile: Netty would buffer all that arrives. Stands between the socket and TLS, which asks for
 * more bytes even if automatic reading is off. Used on the connection's event loop.
 */
final class HandshakeTasks extends ChannelOutboundHandlerAdapter implements Executor {
  private final Channel channel;
  private final Executor blocking;
  private int unfinished;

  HandshakeTasks(Channel channel, Executor blocking) {
    this.channel = channel;
    this.blocking = blocking;
  }

  @Override
  public void execute(Runnable task) {
    blocking.execute(
        () -> {
          try {
            task.run();
          } finally {
            channel.eventLoop().execute(this::finished);
          }
        });
    unfinished++;
    // The connection turns it on again at the end of a read.
    channel.config().setAutoRead(false);
  }

  private void finished() {
    unfinished--;
    channel.read();
  }

  @Override
  public void read(ChannelHandlerContext context) {
    if (unfinished == 0) {
      context.read();
    }
  }
}
