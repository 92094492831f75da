package dev.ritsem.broker.coordinator.group.classic;

import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A LeaveGroup request of a member, or of an administrator who removes members (several since
 * version 3, KIP-345). Older versions have one member, whose error is that of the whole response.
 */
public record LeaveGroup(
    String groupId, List<Leaver> members, ResponseCallback<LeaveGroupResult> reply)
    implements GroupRequest {
  public LeaveGroup {
    members = List.copyOf(members);
  }

  /**
   * A member that leaves.
   *
   * @param memberId empty if an administrator removes a static member by its instance id
   * @param instanceId of a static member; null for others
   * @param reason for the log (KIP-800)
   */
  public record Leaver(String memberId, @Nullable String instanceId, @Nullable String reason) {}
}
