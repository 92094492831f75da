package dev.ritsem.broker.coordinator.group.classic;

import dev.ritsem.broker.coordinator.group.record.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A group in the response to DescribeGroups.
 *
 * @param state Empty, PreparingRebalance, CompletingRebalance or Stable, as Kafka writes them
 * @param protocolType empty if the group never had members
 * @param protocolName the assignor in use; empty unless the group is stable
 * @param members in the order in which they joined; with subscriptions and assignments only in a
 *     stable group
 */
public record ClassicGroupDescription(
    String groupId, String state, String protocolType, String protocolName, List<Member> members) {
  /** The state of a group that does not exist. */
  public static final String DEAD = "Dead";

  public ClassicGroupDescription {
    members = List.copyOf(members);
  }

  /** A group that has offsets and never had members. */
  public static ClassicGroupDescription withoutMembers(String groupId) {
    return new ClassicGroupDescription(groupId, ClassicGroupState.EMPTY.text(), "", "", List.of());
  }

  /**
   * A member of the group.
   *
   * @param instanceId of a static member; null for others
   * @param metadata the member's metadata for the chosen protocol; empty unless the group is stable
   * @param assignment from the leader; empty unless the group is stable
   */
  public record Member(
      String memberId,
      @Nullable String instanceId,
      String clientId,
      String clientHost,
      Bytes metadata,
      Bytes assignment) {}
}
