package dev.ritsem.broker.server.peer;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * Keeps users off each other's connections to one broker. Responses arrive in order, so a request
 * that waits there would delay all behind it. A user has a connection to itself while it has open
 * requests, which therefore stay in order. Not thread-safe.
 *
 * @param <C> connections
 */
final class UserLanes<C> {
  /** More users at a time share connections. */
  static final int LANES_MAX = 8;

  private final Supplier<C> connect;
  private final List<Lane<C>> lanes = new ArrayList<>();

  /** Contains only users with open requests. */
  private final Map<String, Use<C>> uses = new HashMap<>();

  private long steps;

  private static final class Lane<C> {
    final C connection;
    int users;

    /** The step at which it last got a response, or stopped being idle. */
    long moved;

    Lane(C connection) {
      this.connection = connection;
    }
  }

  private record Use<C>(Lane<C> lane, int requests) {}

  UserLanes(Supplier<C> connect) {
    this.connect = connect;
  }

  /** The connection for a request. {@link #end} must follow. */
  C begin(String user) {
    Use<C> known = uses.get(user);
    Use<C> use =
        known == null ? new Use<>(join(), 1) : new Use<>(known.lane(), known.requests() + 1);
    uses.put(user, use);
    return use.lane().connection;
  }

  private Lane<C> join() {
    Lane<C> lane =
        lanes.stream().filter(one -> one.users == 0).findFirst().orElseGet(this::another);
    if (lane.users++ == 0) {
      lane.moved = ++steps;
    }
    return lane;
  }

  /** A new lane, or else the one that is the least likely to be stuck. */
  private Lane<C> another() {
    if (lanes.size() == LANES_MAX) {
      return Collections.max(lanes, Comparator.comparingLong(one -> one.moved));
    }
    Lane<C> added = new Lane<>(connect.get());
    lanes.add(added);
    return added;
  }

  /** A request was answered, or has failed. */
  void end(String user) {
    Use<C> use = Objects.requireNonNull(uses.remove(user));
    use.lane().moved = ++steps;
    if (use.requests() == 1) {
      use.lane().users--;
    } else {
      uses.put(user, new Use<>(use.lane(), use.requests() - 1));
    }
  }

  List<C> connections() {
    return lanes.stream().map(lane -> lane.connection).toList();
  }
}
