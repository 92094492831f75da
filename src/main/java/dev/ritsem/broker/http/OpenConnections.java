package dev.ritsem.broker.http;

import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.broker.server.LongRounds;
import dev.ritsem.wire.transport.ClientNetwork;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.net.InetSocketAddress;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * The connections of a server. Unauthenticated clients and users have limits of their own, so that
 * unauthenticated clients close no connection of a user, and each address and user closes its own
 * ones first.
 */
final class OpenConnections {
  /** Of unauthenticated clients, and as many of users. */
  static final int MAX = 256;

  private static final int OF_OWNER_MAX = 128;

  /** The place of a connection among the unauthenticated ones; null after its login. */
  private static final AttributeKey<SharedBudget<String>.Claim> UNAUTHENTICATED =
      AttributeKey.valueOf(OpenConnections.class, "unauthenticated");

  /** The first user that has logged in on a connection; null before. */
  private static final AttributeKey<String> USER =
      AttributeKey.valueOf(OpenConnections.class, "user");

  /** By address: those whose client has not logged in, or need not. */
  private final SharedBudget<String> unauthenticated = new SharedBudget<>(MAX, OF_OWNER_MAX);

  private final SharedBudget<String> users = new SharedBudget<>(MAX, OF_OWNER_MAX);

  void add(Channel channel) {
    channel.attr(UNAUTHENTICATED).set(claim(unauthenticated, channel, addressOf(channel)));
  }

  /** The client has logged in. On the event loop of the connection. */
  void isOf(Channel channel, KafkaPrincipal user) {
    if (user.equals(KafkaPrincipal.ANONYMOUS) || !channel.isActive()) {
      return;
    }
    SharedBudget<String>.Claim before = channel.attr(UNAUTHENTICATED).getAndSet(null);
    if (before != null) {
      before.release();
      channel.attr(USER).set(user.toString());
      claim(users, channel, user.toString());
    }
  }

  /** The user for whom a connection counts, or {@link LongRounds#BEFORE_LOGIN}. */
  static String ownerOf(Channel channel) {
    String user = channel.attr(USER).get();
    return user == null ? LongRounds.BEFORE_LOGIN : user;
  }

  private static SharedBudget<String>.Claim claim(
      SharedBudget<String> places, Channel channel, String owner) {
    SharedBudget<String>.Claim place =
        places.claim(
            owner,
            1,
            () -> {
              var unused = channel.close();
            });
    channel.closeFuture().addListener(closed -> place.release());
    return place;
  }

  private static String addressOf(Channel channel) {
    return ClientNetwork.of(((InetSocketAddress) channel.remoteAddress()).getAddress()).toString();
  }
}
