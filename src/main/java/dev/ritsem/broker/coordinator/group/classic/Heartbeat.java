package dev.ritsem.broker.coordinator.group.classic;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import org.jspecify.annotations.Nullable;

/**
 * A member's heartbeat (Heartbeat). The response is an error code: NONE, REBALANCE_IN_PROGRESS if
 * the member has to join again, UNKNOWN_MEMBER_ID, ILLEGAL_GENERATION or FENCED_INSTANCE_ID.
 *
 * @param instanceId of a static member; null for others
 * @param mayWait whether the response NONE may be delayed, see {@link ClassicSessions}. Only for
 *     clients that send heartbeats in the background, and if {@link ReleaseHeartbeat} follows when
 *     the client sends another request on the same connection
 */
public record Heartbeat(
    String groupId,
    String memberId,
    @Nullable String instanceId,
    int generation,
    boolean mayWait,
    ResponseCallback<ErrorCode> reply)
    implements GroupRequest {}
