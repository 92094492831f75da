package dev.ritsem.broker.coordinator.group.assignor;

import dev.ritsem.base.TopicId;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * A member as input of an assignor.
 *
 * @param instanceId of a static member (KIP-345), which stays when the member id changes; null for
 *     others
 * @param topics subscribed topics that exist
 * @param previous its previous target; may contain topics that it no longer subscribes to or that
 *     were deleted
 */
public record MemberSubscription(
    String memberId,
    @Nullable String instanceId,
    Set<TopicId> topics,
    Map<TopicId, ? extends SortedSet<Integer>> previous) {
  public MemberSubscription {
    topics = Set.copyOf(topics);
    previous = Map.copyOf(previous);
  }
}
