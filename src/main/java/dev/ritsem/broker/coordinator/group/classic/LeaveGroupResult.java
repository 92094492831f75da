package dev.ritsem.broker.coordinator.group.classic;

import dev.ritsem.base.ErrorCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The response to LeaveGroup: one result per member, in the order of the request. */
public record LeaveGroupResult(List<Left> members) {
  public LeaveGroupResult {
    members = List.copyOf(members);
  }

  /**
   * The result for one member.
   *
   * @param memberId as in the request
   * @param error NONE, UNKNOWN_MEMBER_ID or FENCED_INSTANCE_ID
   */
  public record Left(String memberId, @Nullable String instanceId, ErrorCode error) {}
}
