package dev.ritsem.broker.server;

import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.wire.transport.ClientNetwork;
import dev.ritsem.wire.transport.TimedReads;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Counts the time of a connection's reads in {@link LongRounds}: tiny TLS records and key updates
 * are slow, and no request needs to result from them. The connections of a culprit take turns to
 * read, and their bytes wait in the socket. Stands next to the socket, before TLS. Used on the
 * connection's event loop.
 */
public final class SocketTurns extends ChannelDuplexHandler {
  private final LongRounds rounds;
  private final Supplier<Optional<String>> account;

  /** The place in which the connection waits; null if it does not. */
  private FairExecutor.@Nullable Place place;

  private boolean hasTurn;
  private boolean skipsTurn;

  /** Whether bytes were asked for during the wait, while automatic reading was off. */
  private boolean isAsked;

  /**
   * @param account the user, or {@link LongRounds#BEFORE_LOGIN}; empty if the connection never
   *     waits
   */
  public SocketTurns(LongRounds rounds, Supplier<Optional<String>> account) {
    this.rounds = rounds;
    this.account = account;
  }

  /** Lets the first read go ahead without a turn. */
  public SocketTurns withFreeFirstRead() {
    skipsTurn = true;
    return this;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    TimedReads.askBeforeReading(context.channel(), () -> admitReads(context));
  }

  private boolean admitReads(ChannelHandlerContext context) {
    if (place == null && !hasTurn && !skipsTurn) {
      account
          .get()
          .filter(owner -> rounds.culprits().contain(context.executor(), owner))
          .ifPresent(culprit -> awaitTurn(context, culprit));
    }
    skipsTurn = false;
    return place == null;
  }

  private void awaitTurn(ChannelHandlerContext context, String culprit) {
    Channel channel = context.channel();
    InetSocketAddress client = (InetSocketAddress) channel.remoteAddress();
    place = rounds.of(channel.eventLoop()).place(culprit, ClientNetwork.of(client.getAddress()));
    // The connection may have moved to another loop by then.
    place.execute(() -> channel.eventLoop().execute(() -> takeTurn(context)));
    if (channel.config().isAutoRead()) {
      // Stops watching the socket. The setting itself belongs to the handlers behind TLS.
      channel.config().setAutoRead(false).setAutoRead(true);
    }
  }

  private void takeTurn(ChannelHandlerContext context) {
    place = null;
    hasTurn = true;
    // A turn ends with the next round, or a client could save one on each of its connections.
    var _ = context.executor().schedule(() -> hasTurn = false, 0, TimeUnit.NANOSECONDS);
    if (isAsked || context.channel().config().isAutoRead()) {
      isAsked = false;
      context.read();
    }
  }

  @Override
  public void read(ChannelHandlerContext context) {
    if (place == null) {
      context.read();
    } else if (!context.channel().config().isAutoRead()) {
      isAsked = true;
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    Runnable read = () -> context.fireChannelRead(bytes);
    account
        .get()
        .ifPresentOrElse(owner -> rounds.of(context.executor()).run(() -> owner, read), read);
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    if (place != null) {
      var _ = place.leave();
    }
  }
}
