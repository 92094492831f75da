package dev.ritsem.broker.server;

import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.wire.transport.ClientNetwork;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Shares the connections that the limit of open files allows. When users have them all, one that
 * logs in takes the newest connection of the heaviest user, or is closed if that would not make
 * their shares more even.
 *
 * <p>Clients that have yet to log in have what users leave, and a reserve on top. There, the
 * address that has held the most for the longest loses its oldest connections. They never close a
 * connection of a user.
 *
 * <p>Links of other nodes count, but belong to no user: they take a connection of the heaviest one,
 * and never lose theirs. Without an authorizer any client can pose as a node, so links beyond a
 * quarter of the limit count for their user.
 *
 * <p>Thread-safe.
 */
final class ConnectionSlots {
  private static final int RESERVE_PART = 16;
  private static final int LINKS_PART = 4;
  private static final String ADDRESS_HAS_MOST =
      "there are too many connections, and this client has the most without a login";
  private static final String USER_HAS_MOST =
      "there are too many connections, and no other user has many more";

  private static final AttributeKey<Slot> SLOT =
      AttributeKey.valueOf(ConnectionSlots.class, "slot");

  private final SharedBudget<ClientNetwork> unauthenticated = new SharedBudget<>(0);

  /** The oldest first, without empty sets. Guarded by this, like all below. */
  private final Map<String, NavigableSet<Slot>> byUser = new HashMap<>();

  /** By users and by links of other nodes. */
  private int taken;

  /** Those of them that belong to no user. */
  private int links;

  private long logins;
  private long limit;

  private static final class Slot {
    private final SharedBudget<ClientNetwork>.Claim beforeLogin;
    private final Consumer<String> evict;

    /** Empty before the login. */
    private String user = "";

    private long number;
    private boolean isTaken;
    private boolean isLink;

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
        new Slot(
            unauthenticated.claimBeforeLogin(client, 1, () -> evict.accept(ADDRESS_HAS_MOST)),
            evict);
    channel.attr(SLOT).set(slot);
    channel
        .closeFuture()
        .addListener(closed -> {
          slot.beforeLogin.release();
          release(slot);
        });
  }

  private synchronized long roomBeforeLogin() {
    return Math.max(0, limit - taken) + Math.max(1, limit / RESERVE_PART);
  }

  /** Whether a connection would be closed if it logged in as this user now. */
  synchronized boolean refuses(String user) {
    if (taken < limit) {
      return false;
    }
    int own = byUser.containsKey(user) ? byUser.get(user).size() : 0;
    return byUser.values().stream().noneMatch(other -> other.size() > own + 1);
  }

  /**
   * The client is known, which may close its connection. On the event loop of the connection.
   * Ignores one that was not {@linkplain #add added}.
   */
  void loggedIn(Channel channel, String user) {
    settle(channel, slot -> take(slot, user));
  }

  /** The same for the link of another node, with or without an earlier {@link #loggedIn}. */
  void linked(Channel channel, String user) {
    settle(channel, slot -> takeForNode(slot, user));
  }

  /**
   * @param take returns the slot that is one too many, which may be this one
   */
  private static void settle(Channel channel, Function<Slot, Optional<Slot>> take) {
    Slot slot = channel.attr(SLOT).get();
    if (slot == null || !channel.isActive()) {
      return;
    }
    slot.beforeLogin.release();
    if (!slot.beforeLogin.isLost()) {
      take.apply(slot).ifPresent(loser -> loser.evict.accept(USER_HAS_MOST));
    }
  }

  private synchronized Optional<Slot> take(Slot slot, String user) {
    slot.user = user;
    slot.number = ++logins;
    NavigableSet<Slot> own =
        byUser.computeIfAbsent(
            user, first -> new TreeSet<>(Comparator.comparingLong(one -> one.number)));
    own.add(slot);
    return count(slot, own.size());
  }

  private synchronized Optional<Slot> takeForNode(Slot slot, String user) {
    if (links >= Math.max(1, limit / LINKS_PART)) {
      return slot.user.isEmpty() ? take(slot, user) : Optional.empty();
    }
    slot.isLink = true;
    links++;
    if (slot.user.isEmpty()) {
      return count(slot, 0);
    }
    leaveUser(slot);
    return Optional.empty();
  }

  /** Without room the slot loses itself, unless a user has more than {@code own}. */
  private Optional<Slot> count(Slot slot, int own) {
    slot.isTaken = true;
    if (++taken <= limit) {
      return Optional.empty();
    }
    Slot loser =
        byUser.values().stream()
            .filter(other -> other.size() > own)
            .max(Comparator.comparingInt(NavigableSet::size))
            .map(NavigableSet::last)
            .orElse(slot);
    release(loser);
    return Optional.of(loser);
  }

  private synchronized void release(Slot slot) {
    leaveUser(slot);
    if (slot.isTaken) {
      slot.isTaken = false;
      taken--;
    }
    if (slot.isLink) {
      slot.isLink = false;
      links--;
    }
  }

  private void leaveUser(Slot slot) {
    NavigableSet<Slot> own = byUser.get(slot.user);
    if (own != null && own.remove(slot) && own.isEmpty()) {
      byUser.remove(slot.user);
    }
  }
}
