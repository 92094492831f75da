package dev.ritsem.broker.coordinator.group.type;

import dev.ritsem.broker.coordinator.ResponseCallback;
import org.jspecify.annotations.Nullable;

/**
 * The connection of a dynamic member's last heartbeat was closed. A running client reconnects
 * within its heartbeat interval; otherwise its process has probably ended, so the coordinator waits
 * less than the session timeout. Not sent for members that left. Has no response.
 *
 * @param account that of the connection
 */
public record MemberDisconnected(String groupId, String memberId, String account)
    implements GroupRequest {
  @Override
  public @Nullable ResponseCallback<?> reply() {
    return null;
  }
}
