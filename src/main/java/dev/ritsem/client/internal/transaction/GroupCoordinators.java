package dev.ritsem.client.internal.transaction;

import dev.ritsem.base.time.Backoff;
import dev.ritsem.client.internal.cluster.CoordinatorLookup;
import dev.ritsem.client.internal.cluster.MetadataCore;
import dev.ritsem.client.internal.cluster.OutgoingRequest;
import dev.ritsem.wire.transport.BrokerAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.jspecify.annotations.Nullable;

/** The coordinators of the groups whose offsets a transaction commits. */
final class GroupCoordinators {
  private final MetadataCore metadata;
  private final Backoff backoff;
  private final Map<String, CoordinatorLookup> lookups = new HashMap<>();

  GroupCoordinators(MetadataCore metadata, Backoff backoff) {
    this.metadata = metadata;
    this.backoff = backoff;
  }

  /** The group's coordinator; null while it is being looked up. */
  @Nullable BrokerAddress find(String groupId, long nowMs, Consumer<OutgoingRequest> out) {
    CoordinatorLookup lookup =
        lookups.computeIfAbsent(
            groupId,
            id ->
                new CoordinatorLookup(
                    CoordinatorType.GROUP,
                    id,
                    metadata,
                    backoff,
                    new TransactionCall.FindGroupCoordinator(id)));
    lookup.poll(nowMs, out);
    return lookup.coordinator();
  }

  /** The lookup of a group that was looked up before. */
  CoordinatorLookup of(String groupId) {
    return Objects.requireNonNull(lookups.get(groupId), groupId);
  }

  void poll(long nowMs, Consumer<OutgoingRequest> out) {
    lookups.values().forEach(lookup -> lookup.poll(nowMs, out));
  }

  long wakeAtMs() {
    return lookups.values().stream()
        .mapToLong(CoordinatorLookup::wakeAtMs)
        .min()
        .orElse(Long.MAX_VALUE);
  }
}
