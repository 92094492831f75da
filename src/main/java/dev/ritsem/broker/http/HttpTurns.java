package dev.ritsem.broker.http;

import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.broker.server.LongRounds;
import dev.ritsem.broker.server.SocketTurns;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.PendingWriteQueue;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.util.ReferenceCountUtil;
import java.nio.channels.ClosedChannelException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Counts in {@link LongRounds} what a connection does apart from reading its socket, which {@link
 * SocketTurns} counts: decoding and beginning pipelined requests, and compressing, encrypting and
 * writing responses. The requests and the writes of a culprit wait for turns. Stands before {@link
 * HttpConnection}. On the server's event loop.
 */
final class HttpTurns extends ChannelDuplexHandler {
  private final LongRounds rounds;
  private final Channel channel;
  private final Consumer<HttpRequest> identify;

  /** Not empty only while there is a {@link #writeTurn}. */
  private final PendingWriteQueue writes;

  /** Waits for its turn; null if none does. Nothing is read in the meantime. */
  private @Nullable HttpRequest waiting;

  private FairExecutor.@Nullable Place requestTurn;
  private FairExecutor.@Nullable Place writeTurn;

  /**
   * @param identify sees a request before it may have to wait, and can change the account
   */
  HttpTurns(LongRounds rounds, Channel channel, Consumer<HttpRequest> identify) {
    this.rounds = rounds;
    this.channel = channel;
    this.identify = identify;
    this.writes = new PendingWriteQueue(channel);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object part) {
    if (part instanceof HttpRequest request) {
      identify.accept(request);
      if (mustWait()) {
        waiting = request;
        channel.config().setAutoRead(false);
        requestTurn =
            inTurn(
                context,
                () -> {
                  waiting = null;
                  context.fireChannelRead(request);
                });
        return;
      }
    }
    context.fireChannelRead(part);
  }

  @Override
  public void read(ChannelHandlerContext context) {
    if (waiting == null) {
      count(context::read);
    } else {
      // The body must not overtake its request.
      channel.config().setAutoRead(false);
    }
  }

  @Override
  public void write(ChannelHandlerContext context, Object part, ChannelPromise promise) {
    if (writeTurn == null && mustWait()) {
      writeTurn = inTurn(context, () -> writeWaiting(context));
    }
    if (writeTurn == null) {
      count(() -> {
        var _ = context.write(part, promise);
      });
    } else {
      writes.add(part, promise);
    }
  }

  private void writeWaiting(ChannelHandlerContext context) {
    while (!writes.isEmpty()) {
      Object part = ReferenceCountUtil.retain(writes.current());
      var _ = context.write(part, writes.remove());
    }
    writeTurn = null;
    context.flush();
  }

  @Override
  public void flush(ChannelHandlerContext context) {
    count(context::flush);
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    if (requestTurn != null) {
      var _ = requestTurn.leave();
      ReferenceCountUtil.release(waiting);
      waiting = null;
    }
    if (writeTurn != null) {
      var _ = writeTurn.leave();
      writeTurn = null;
      writes.removeAndFailAll(new ClosedChannelException());
    }
    context.fireChannelInactive();
  }

  private boolean mustWait() {
    return channel.isActive() && rounds.culprits().contain(OpenConnections.ownerOf(channel));
  }

  private FairExecutor.Place inTurn(ChannelHandlerContext context, Runnable work) {
    FairExecutor.Place place =
        rounds
            .of(context.executor())
            .place(OpenConnections.ownerOf(channel), OpenConnections.networkOf(channel));
    place.execute(() -> count(work));
    return place;
  }

  private void count(Runnable work) {
    rounds.of(channel.eventLoop()).run(() -> OpenConnections.ownerOf(channel), work);
  }
}
