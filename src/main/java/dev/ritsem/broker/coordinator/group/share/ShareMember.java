package dev.ritsem.broker.coordinator.group.share;

import dev.ritsem.base.TopicId;
import dev.ritsem.broker.coordinator.group.modern.ModernMember;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.ShareGroupMemberMetadata;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * The logged state of one member, from three records.
 *
 * @param metadata null if only some of the records have been replayed
 * @param epoch the group epoch that the member has reached
 */
public record ShareMember(
    String id,
    @Nullable ShareGroupMemberMetadata metadata,
    int epoch,
    int previousEpoch,
    Map<TopicId, SortedSet<Integer>> assigned,
    Map<TopicId, SortedSet<Integer>> target)
    implements ModernMember {
  static ShareMember unknown(String id) {
    return new ShareMember(id, null, 0, 0, Map.of(), Map.of());
  }

  public ShareGroupMemberMetadata requireMetadata() {
    return Objects.requireNonNull(metadata, id);
  }

  ShareMember withMetadata(@Nullable ShareGroupMemberMetadata newMetadata) {
    return new ShareMember(id, newMetadata, epoch, previousEpoch, assigned, target);
  }

  ShareMember at(int newEpoch, int before, Map<TopicId, SortedSet<Integer>> partitions) {
    return new ShareMember(id, metadata, newEpoch, before, partitions, target);
  }

  ShareMember towards(Map<TopicId, SortedSet<Integer>> newTarget) {
    return new ShareMember(id, metadata, epoch, previousEpoch, assigned, newTarget);
  }
}
