package dev.ritsem.broker.http;

import dev.ritsem.base.limit.ClientNames;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.broker.server.LongRounds;
import dev.ritsem.wire.transport.ClientNetwork;
import dev.ritsem.wire.transport.FrameConnection;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.AttributeKey;
import java.net.InetSocketAddress;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * The connections of a server. Unauthenticated clients and users have limits of their own, so that
 * unauthenticated clients close no connection of a user, and each address and user closes its own
 * ones first.
 *
 * <p>An address does not tell an honest client from a flood. So the newest connections that have
 * not been read yet, and the newest that are logging in, are exempt from the limits. Used on the
 * server's event loop.
 */
final class OpenConnections {
  /** At all ports. A connection is read in the next round, so two rounds' worth stay exempt. */
  static final int ACCEPTED_PER_ROUND_MAX = 256;

  /** These hold no buffers. */
  private static final int UNREAD_MAX = 2 * ACCEPTED_PER_ROUND_MAX;

  private static final int LOGGING_IN_MAX = 128;

  /** Of the other unauthenticated clients, and as many of users. */
  private static final int MAX = 256;

  private static final int OF_OWNER_MAX = 128;

  /** Where a connection counts. Only {@link #move} changes it. */
  private static final AttributeKey<SharedBudget<String>.Claim> PLACE =
      AttributeKey.valueOf(OpenConnections.class, "place");

  /** The first user that has logged in on a connection; null before. */
  private static final AttributeKey<String> USER =
      AttributeKey.valueOf(OpenConnections.class, "user");

  /** What TLS holds for a connection; null without TLS. */
  private static final AttributeKey<SharedBudget<String>.Claim> TLS_MEMORY =
      AttributeKey.valueOf(OpenConnections.class, "tlsMemory");

  private final SharedBudget<String> unread = new SharedBudget<>(UNREAD_MAX);
  private final SharedBudget<String> loggingIn = new SharedBudget<>(LOGGING_IN_MAX);

  /** By address: those whose client has not logged in, or need not. */
  private final SharedBudget<String> unauthenticated = new SharedBudget<>(MAX, OF_OWNER_MAX);

  private final SharedBudget<String> users = new SharedBudget<>(MAX, OF_OWNER_MAX);

  void add(Channel channel) {
    exempt(channel, unread);
    SharedBudget<String>.Claim first = channel.attr(PLACE).get();
    channel.closeFuture().addListener(closed -> release(channel));
    channel
        .pipeline()
        .addFirst(
            new ChannelInboundHandlerAdapter() {
              @Override
              public void channelReadComplete(ChannelHandlerContext context) {
                context.fireChannelReadComplete().pipeline().remove(this);
                if (first.equals(channel.attr(PLACE).get())) {
                  countForAddress(channel);
                }
              }
            });
  }

  /** The client has sent credentials, or the node has answered its TLS hello. */
  void isLoggingIn(Channel channel) {
    if (!hasUser(channel)) {
      exempt(channel, loggingIn);
    }
  }

  /** The client has logged in. */
  void isOf(Channel channel, KafkaPrincipal user) {
    if (!user.equals(KafkaPrincipal.ANONYMOUS)
        && !hasUser(channel)
        && channel.attr(PLACE).get() != null) {
      channel.attr(USER).set(user.toString());
      move(channel, users, user.toString(), () -> close(channel));
      SharedBudget<String>.Claim tls = channel.attr(TLS_MEMORY).get();
      if (tls != null) {
        tls.moveTo(ClientNames.account(user.toString()));
      }
    }
  }

  /** After a login, the user pays, so that a flood of handshakes does not end its connection. */
  static void passToUser(Channel channel, SharedBudget<String>.Claim tlsMemory) {
    channel.attr(TLS_MEMORY).set(tlsMemory);
  }

  static boolean hasUser(Channel channel) {
    return channel.attr(USER).get() != null;
  }

  /** The user for whom a connection counts, or {@link LongRounds#BEFORE_LOGIN}. */
  static String ownerOf(Channel channel) {
    String user = channel.attr(USER).get();
    return user == null ? LongRounds.BEFORE_LOGIN : user;
  }

  static ClientNetwork networkOf(Channel channel) {
    return ClientNetwork.of(((InetSocketAddress) channel.remoteAddress()).getAddress());
  }

  /** All have one owner, so the oldest makes room. */
  private void exempt(Channel channel, SharedBudget<String> newest) {
    move(channel, newest, LongRounds.BEFORE_LOGIN, () -> countForAddress(channel));
  }

  private void countForAddress(Channel channel) {
    if (channel.isOpen()) {
      move(channel, unauthenticated, networkOf(channel).toString(), () -> close(channel));
    }
  }

  private static void move(
      Channel channel, SharedBudget<String> places, String owner, Runnable onLost) {
    release(channel);
    if (channel.isOpen()) {
      channel
          .attr(PLACE)
          .set(
              hasUser(channel)
                  ? places.claim(owner, 1, onLost)
                  : places.claimBeforeLogin(owner, 1, onLost));
    }
  }

  private static void release(Channel channel) {
    SharedBudget<String>.Claim place = channel.attr(PLACE).get();
    if (place != null) {
      place.release();
    }
  }

  private static void close(Channel channel) {
    FrameConnection.closeAtOnce(channel);
  }
}
