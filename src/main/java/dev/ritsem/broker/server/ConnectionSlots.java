package dev.ritsem.broker.server;

import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.wire.transport.ClientNetwork;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Shares the connections that the limit of open files allows. When users have them all, one that
 * logs in takes the newest connection of the heaviest user, or is closed if that would not make
 * their shares more even.
 *
 * <p>Clients that have yet to log in have what users leave, and a reserve on top. There, the
 * heaviest address loses its oldest connections. They never close a connection of a user.
 *
 * <p>Thread-safe.
 */
final class ConnectionSlots {
  private static final int RESERVE_PART = 16;
  private static final String ADDRESS_HAS_MOST =
      "there are too many connections, and this client has the most without a login";
  private static final String USER_HAS_MOST =
      "there are too many connections, and no other user has many more";

  private static final AttributeKey<Slot> SLOT =
      AttributeKey.valueOf(ConnectionSlots.class, "slot");

  private final SharedBudget<ClientNetwork> unauthenticated = new SharedBudget<>(0);

  /** The oldest first, without empty sets. Guarded by this, like all below. */
  private final Map<String, NavigableSet<Slot>> byUser = new HashMap<>();

  private int ofUsers;
  private long logins;
  private long limit;

  private static final class Slot {
    private final SharedBudget<ClientNetwork>.Claim beforeLogin;
    private final Consumer<String> evict;

    /** Empty before the login. */
    private String user = "";

    private long number;

    private Slot(SharedBudget<ClientNetwork>.Claim beforeLogin, Consumer<String> evict) {
      this.beforeLogin = beforeLogin;
      this.evict = evict;
    }
  }

  ConnectionSlots(ConnectionLimits limits) {
    limit(limits);
  }

  /** Applies to new connections. */
  synchronized void limit(ConnectionLimits limits) {
    limit = limits.isShared() ? limits.total() : Integer.MAX_VALUE;
  }

  /**
   * A client has connected. On the event loop of the connection.
   *
   * @param evict closes the connection for a reason; called by any thread
   */
  void add(Channel channel, ClientNetwork client, Consumer<String> evict) {
    unauthenticated.limitTo(roomBeforeLogin());
    Slot slot =
        new Slot(unauthenticated.claim(client, 1, () -> evict.accept(ADDRESS_HAS_MOST)), evict);
    channel.attr(SLOT).set(slot);
    channel
        .closeFuture()
        .addListener(
            closed -> {
              slot.beforeLogin.release();
              release(slot);
            });
  }

  private synchronized long roomBeforeLogin() {
    return Math.max(0, limit - ofUsers) + Math.max(1, limit / RESERVE_PART);
  }

  /**
   * The client is known, which may close its connection. On the event loop of the connection.
   * Ignores one that was not {@linkplain #add added}.
   */
  void loggedIn(Channel channel, String user) {
    Slot slot = channel.attr(SLOT).get();
    if (slot == null || !channel.isActive()) {
      return;
    }
    slot.beforeLogin.release();
    Slot loser = slot.beforeLogin.isLost() ? null : take(slot, user);
    if (loser != null) {
      loser.evict.accept(USER_HAS_MOST);
    }
  }

  /** Returns the slot that is one too many, which may be this one; null if there is room. */
  private synchronized @Nullable Slot take(Slot slot, String user) {
    slot.user = user;
    slot.number = ++logins;
    NavigableSet<Slot> own =
        byUser.computeIfAbsent(
            user, first -> new TreeSet<>(Comparator.comparingLong(one -> one.number)));
    own.add(slot);
    if (++ofUsers <= limit) {
      return null;
    }
    NavigableSet<Slot> heaviest = own;
    for (NavigableSet<Slot> other : byUser.values()) {
      heaviest = other.size() > heaviest.size() ? other : heaviest;
    }
    Slot loser = heaviest.last();
    release(loser);
    return loser;
  }

  private synchronized void release(Slot slot) {
    NavigableSet<Slot> own = byUser.get(slot.user);
    if (own != null && own.remove(slot)) {
      ofUsers--;
      if (own.isEmpty()) {
        byUser.remove(slot.user);
      }
    }
  }
}
