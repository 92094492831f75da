package dev.ritsem.broker.server.handler.group;

import dev.ritsem.broker.coordinator.group.GroupCoordinator;
import dev.ritsem.broker.coordinator.group.type.MemberDisconnected;
import dev.ritsem.broker.server.Connection;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The dynamic member of each client connection, from its last heartbeat. Notifies the group when
 * the connection closes, because the member's process may have ended. Thread-safe.
 *
 * <p>A client uses one coordinator connection for one member. If a proxy shares one, only the last
 * member is known; the others time out as in Kafka.
 */
public final class MemberConnections {
  private static final int IDS_LENGTH_MAX = 1_000;

  private final GroupCoordinator groups;

  /** Bounded by the number of connections. */
  private final Map<Connection, LastMember> byConnection = new ConcurrentHashMap<>();

  private record LastMember(String groupId, String memberId) {}

  public MemberConnections(GroupCoordinator groups) {
    this.groups = groups;
  }

  /**
   * Whether a connection may remember a member. Its charge does not cover long IDs; those members
   * get their responses at once and time out, as in Kafka.
   */
  static boolean mayRemember(String groupId, String memberId) {
    return groupId.length() + memberId.length() <= IDS_LENGTH_MAX;
  }

  /**
   * A dynamic member sent a request. Any thread.
   *
   * @param memberId null if it has left
   */
  void update(Connection connection, String groupId, @Nullable String memberId) {
    if (connection.isForwarded()) {
      return;
    }
    LastMember before = byConnection.get(connection);
    if (memberId == null || !mayRemember(groupId, memberId)) {
      // Updated in place, because the connection reports its end only once.
      if (before != null) {
        byConnection.replace(connection, before, new LastMember("", ""));
      }
    } else if (before == null) {
      connection.eventLoop().execute(() -> begin(connection, new LastMember(groupId, memberId)));
    } else if (!Objects.equals(before.memberId(), memberId)
        || !Objects.equals(before.groupId(), groupId)) {
      byConnection.replace(connection, before, new LastMember(groupId, memberId));
    }
  }

  private void begin(Connection connection, LastMember member) {
    if (byConnection.put(connection, member) == null) {
      connection.onClose(() -> closed(connection));
    }
  }

  private void closed(Connection connection) {
    LastMember last = byConnection.remove(connection);
    if (last != null && !last.memberId().isEmpty()) {
      groups.tell(new MemberDisconnected(last.groupId(), last.memberId(), connection.account()));
    }
  }
}
