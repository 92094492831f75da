package dev.ritsem.broker.coordinator.group.classic;

import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import org.jspecify.annotations.Nullable;

/**
 * A member with a held heartbeat has sent another request on the same connection. Responses are
 * sent in order, so the heartbeat gets its response now. Has no response itself.
 *
 * @param account that of the connection
 */
public record ReleaseHeartbeat(String groupId, String memberId, String account)
    implements GroupRequest {
  @Override
  public @Nullable ResponseCallback<?> reply() {
    return null;
  }
}
