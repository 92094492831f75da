package dev.ritsem.broker.coordinator.group.record;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The events of a group of the classic protocol. One record has the whole group. */
public sealed interface ClassicGroupEvent extends GroupEvent {
  /**
   * The group after a change of its members or its state.
   *
   * @param protocolType empty if the group never had members
   * @param protocol the chosen assignor; null without members
   * @param leader the member that computes the assignment; null without members
   * @param currentStateTimestampMs when the group entered its state, in ms since the epoch; {@link
   *     #NO_TIMESTAMP} if unknown
   */
  record ClassicGroupMetadata(
      String groupId,
      String protocolType,
      int generation,
      @Nullable String protocol,
      @Nullable String leader,
      long currentStateTimestampMs,
      List<Member> members)
      implements ClassicGroupEvent {
    public static final long NO_TIMESTAMP = -1L;

    public ClassicGroupMetadata {
      members = List.copyOf(members);
    }

    public ClassicGroupMetadata withoutLeader() {
      return new ClassicGroupMetadata(
          groupId, protocolType, generation, protocol, null, currentStateTimestampMs, members);
    }
  }

  record ClassicGroupRemoved(String groupId) implements ClassicGroupEvent {}

  /**
   * A member of the group.
   *
   * @param instanceId of a static member (KIP-345); null for others
   * @param subscription the member's metadata for the chosen protocol
   * @param assignment from the leader
   */
  record Member(
      String memberId,
      @Nullable String instanceId,
      String clientId,
      String clientHost,
      int rebalanceTimeoutMs,
      int sessionTimeoutMs,
      Bytes subscription,
      Bytes assignment) {}
}
