package dev.ritsem.http;

import dev.ritsem.transport.ClientNetwork;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * The connections of a server. Unauthenticated clients and users have limits of their own, so that
 * unauthenticated clients close no connection of a user, and each address and user closes its own
 * ones first.
 */
final class OpenConnections {
  private static final int MAX = 256;
  private static final int OF_OWNER_MAX = 128;

  /** By address: those whose client has not logged in, or need not. */
  private final FairLimit<Channel> unauthenticated = new FairLimit<>(MAX, OF_OWNER_MAX);

  private final FairLimit<Channel> users = new FairLimit<>(MAX, OF_OWNER_MAX);

  void add(Channel channel) {
    add(unauthenticated, channel, addressOf(channel));
    channel
        .closeFuture()
        .addListener(
            closed -> {
              unauthenticated.remove(channel);
              users.remove(channel);
            });
  }

  /** The client has logged in. On the event loop of the connection. */
  void isOf(Channel channel, KafkaPrincipal user) {
    if (!user.equals(KafkaPrincipal.ANONYMOUS)
        && channel.isActive()
        && unauthenticated.remove(channel) != null) {
      add(users, channel, user.toString());
    }
  }

  private static void add(FairLimit<Channel> limit, Channel channel, String owner) {
    limit
        .add(channel, owner)
        .ifPresent(
            oldest -> {
              var unused = oldest.close();
            });
  }

  private static String addressOf(Channel channel) {
    return ClientNetwork.of(((InetSocketAddress) channel.remoteAddress()).getAddress()).toString();
  }
}
