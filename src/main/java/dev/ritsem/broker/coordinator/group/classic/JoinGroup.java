package dev.ritsem.broker.coordinator.group.classic;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ClassicProtocol;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A JoinGroup request: a client wants to become a member, or a member starts a rebalance. The
 * response is sent when all members have joined or the rebalance timeout is over.
 *
 * @param memberId empty for a client without an id
 * @param instanceId of a static member (KIP-345); null for others
 * @param sessionTimeoutMs the member is removed after this time without a heartbeat
 * @param rebalanceTimeoutMs how long the member may take to join again; in version 0 of the request
 *     the session timeout
 * @param protocolType the kind of group: "consumer", "connect"
 * @param protocols supported assignors in order of preference, each with the member's metadata
 * @param memberIdRequired whether a new member first receives its id and joins again with it
 *     (KIP-394): from version 4 on, except for static members
 * @param skipAssignmentSupported whether the leader supports skipping the assignment (KIP-814):
 *     from version 9 on
 * @param reason of the join, for the log (KIP-800)
 */
public record JoinGroup(
    String groupId,
    String memberId,
    @Nullable String instanceId,
    String clientId,
    String clientHost,
    int sessionTimeoutMs,
    int rebalanceTimeoutMs,
    String protocolType,
    List<ClassicProtocol> protocols,
    boolean memberIdRequired,
    boolean skipAssignmentSupported,
    @Nullable String reason,
    ResponseCallback<JoinGroupResult> reply)
    implements GroupRequest {
  /** The member id of a client without an id. */
  public static final String UNKNOWN_MEMBER_ID = "";

  public JoinGroup {
    protocols = List.copyOf(protocols);
  }

  @Override
  public WireException otherType() {
    return new WireException(
        ErrorCode.INCONSISTENT_GROUP_PROTOCOL, "The group has no classic members.");
  }
}
