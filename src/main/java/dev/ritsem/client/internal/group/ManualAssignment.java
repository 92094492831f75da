package dev.ritsem.client.internal.group;

import dev.ritsem.client.internal.cluster.MetadataCore;
import dev.ritsem.client.internal.cluster.TopicMetadata;
import dev.ritsem.client.internal.consumer.FetchCore;
import dev.ritsem.client.internal.consumer.Position;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Partitions that the user assigned to the source; the group only stores their offsets. */
final class ManualAssignment implements GroupIdentity {
  private static final int NO_EPOCH = -1;

  private final Set<TopicPartition> partitions;

  /** The given start positions of partitions that were not started yet. */
  private final Map<TopicPartition, Position> starts = new HashMap<>();

  private final MetadataCore metadata;

  /** Also of topics that a broker does not know for a moment, for example after its start. */
  private final Map<String, Uuid> ids = new HashMap<>();

  /** Time until which all topics have to be found. */
  private final long completeBeforeMs;

  private boolean everComplete;

  ManualAssignment(
      Map<TopicPartition, Optional<Position>> chosen,
      MetadataCore metadata,
      long completeBeforeMs) {
    this.partitions = new HashSet<>(chosen.keySet());
    chosen.forEach(
        (partition, start) -> start.ifPresent(position -> starts.put(partition, position)));
    this.metadata = metadata;
    this.completeBeforeMs = completeBeforeMs;
    partitions.forEach(partition -> metadata.want(partition.topic()));
  }

  /** Starts the partitions whose position was given; the others start at the committed offset. */
  void start(Collection<AssignedPartition> owned, FetchCore fetch) {
    for (AssignedPartition partition : owned) {
      if (partition.phase() == AssignedPartition.Phase.STARTING && !partition.isAsked()) {
        Position start = starts.remove(partition.partition());
        if (start != null) {
          partition.read();
          fetch.assign(partition.partition(), start);
        }
      }
    }
  }

  /** The failure of a source whose topics were not found in time; null if there is none. */
  @Nullable TimeoutException overdue(long nowMs) {
    everComplete = everComplete || isComplete();
    return everComplete || nowMs < completeBeforeMs
        ? null
        : new TimeoutException("Timed out looking up the topics of " + partitions);
  }

  long wakeAtMs() {
    return everComplete ? Long.MAX_VALUE : completeBeforeMs;
  }

  @Override
  public @Nullable String memberId() {
    return null;
  }

  @Override
  public int epoch() {
    return NO_EPOCH;
  }

  @Override
  public boolean isAdmitted() {
    return true;
  }

  /** The partitions of known topics. */
  @Override
  public Map<Uuid, Set<Integer>> target() {
    Map<Uuid, Set<Integer>> target = new HashMap<>();
    for (TopicPartition partition : partitions) {
      TopicMetadata topic = metadata.current().usable(partition.topic());
      if (topic != null) {
        ids.put(topic.name(), topic.id());
      }
      Uuid id = ids.get(partition.topic());
      if (id != null) {
        target.computeIfAbsent(id, any -> new HashSet<>()).add(partition.partition());
      }
    }
    return target;
  }

  /** Whether all topics are known. */
  boolean isComplete() {
    return target().values().stream().mapToInt(Set::size).sum() == partitions.size();
  }
}
