package dev.ritsem.broker.coordinator.group.consumer;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.limit.Shrinking;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The owner of each partition: the member that has it assigned or has not confirmed its revocation.
 * An index of the members' current assignments, updated with each event and rebuilt after a
 * rollback.
 */
final class PartitionOwners {
  private final Map<TopicId, Map<Integer, String>> owners = Shrinking.map();

  /** The partition's owner; null if it is free. */
  @Nullable String of(TopicId topic, int partition) {
    return owners.getOrDefault(topic, Map.of()).get(partition);
  }

  /** Updates the index for a member's new assignment. */
  void moved(String memberId, CurrentAssignment before, CurrentAssignment now) {
    release(memberId, before.assigned());
    release(memberId, before.pendingRevocation());
    claim(memberId, now.assigned());
    claim(memberId, now.pendingRevocation());
  }

  /** Rebuilds the index. */
  void reset(ConsumerGroupState state) {
    owners.clear();
    for (Member member : state.all().byId().values()) {
      moved(member.id(), CurrentAssignment.NEW, member.current());
    }
  }

  private void claim(String memberId, HeldPartitions held) {
    held.forEach((topic, partition) ->
        owners.computeIfAbsent(topic, id -> Shrinking.map()).put(partition, memberId));
  }

  private void release(String memberId, HeldPartitions held) {
    held.forEach((topic, partition) -> {
      Map<Integer, String> ofTopic = owners.get(topic);
      if (ofTopic != null && ofTopic.remove(partition, memberId) && ofTopic.isEmpty()) {
        owners.remove(topic);
      }
    });
  }
}
