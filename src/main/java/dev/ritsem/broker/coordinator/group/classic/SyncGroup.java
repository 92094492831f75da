package dev.ritsem.broker.coordinator.group.classic;

import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.group.record.Bytes;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A SyncGroup request: the leader sends the assignment, the other members request theirs. The
 * response is sent when the assignment is committed.
 *
 * @param instanceId of a static member; null for others
 * @param protocolType null before version 5; otherwise checked (KIP-559)
 * @param protocolName null before version 5; otherwise checked (KIP-559)
 * @param assignments from the leader, by member id; empty from others
 * @param skipsInterim whether the client can skip the assignment of a generation that another one
 *     follows at once, see {@link RevocationWait}
 */
public record SyncGroup(
    String groupId,
    String memberId,
    @Nullable String instanceId,
    int generation,
    @Nullable String protocolType,
    @Nullable String protocolName,
    Map<String, Bytes> assignments,
    boolean skipsInterim,
    ResponseCallback<SyncGroupResult> reply)
    implements GroupRequest {
  public SyncGroup {
    // Map.copyOf is slow with the equal hashes that a client can choose.
    assignments = Collections.unmodifiableMap(new HashMap<>(assignments));
  }
}
