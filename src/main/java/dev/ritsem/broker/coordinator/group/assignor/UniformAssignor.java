package dev.ritsem.broker.coordinator.group.assignor;

import dev.ritsem.base.TopicId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * Kafka's uniform assignor: balances the number of partitions per member as far as the
 * subscriptions allow, and moves as few as possible. Ignores racks, as Kafka does since 4.0.
 *
 * <p>If all members have the same subscription, their partition counts differ by at most one and
 * the number of moved partitions is minimal. Otherwise members first keep what they had, and {@link
 * AssignmentBalancer} balances the result.
 */
final class UniformAssignor implements PartitionAssignor {
  @Override
  public String name() {
    return "uniform";
  }

  @Override
  public Map<String, Map<TopicId, SortedSet<Integer>>> assign(GroupSubscription group) {
    if (!group.homogeneous()) {
      return balance(group);
    }
    AssignmentDraft draft = new AssignmentDraft(group);
    if (!group.members().isEmpty()) {
      assignEqually(group, draft);
    }
    return draft.finish();
  }

  private static Map<String, Map<TopicId, SortedSet<Integer>>> balance(GroupSubscription group) {
    Aliases ids = new Aliases(group.members().stream().map(MemberSubscription::memberId));
    GroupSubscription aliased =
        new GroupSubscription(
            group.members().stream()
                .map(one ->
                    new MemberSubscription(
                        ids.of(one.memberId()), null, one.topics(), one.previous()))
                .toList(),
            group.partitions());
    AssignmentDraft draft = new AssignmentDraft(aliased);
    keepWhatMembersHad(aliased, draft);
    new AssignmentBalancer(aliased, draft).run();
    Map<String, Map<TopicId, SortedSet<Integer>>> named = new HashMap<>();
    draft.finish().forEach((alias, partitions) -> named.put(ids.name(alias), partitions));
    return named;
  }

  /**
   * With P partitions and M members each member keeps up to P / M, and P % M of them one more,
   * preferably those that had more. The remaining partitions go to members with fewer.
   */
  private static void assignEqually(GroupSubscription group, AssignmentDraft draft) {
    SortedMap<TopicId, Integer> wanted = new TreeMap<>(group.partitions());
    wanted.keySet().retainAll(group.members().get(0).topics());
    int total = wanted.values().stream().mapToInt(Integer::intValue).sum();
    int quota = total / group.members().size();
    int larger = total % group.members().size();
    for (MemberSubscription member : group.members()) {
      int kept = keep(group, draft, member, larger > 0 ? quota + 1 : quota);
      if (kept > quota) {
        larger--;
      }
    }
    List<String> receivers = new ArrayList<>();
    for (MemberSubscription member : group.members()) {
      for (int lacking = quota - draft.load(member.memberId()); lacking > 0; lacking--) {
        receivers.add(member.memberId());
      }
    }
    for (MemberSubscription member : group.members()) {
      if (larger > 0 && draft.load(member.memberId()) <= quota) {
        receivers.add(member.memberId());
        larger--;
      }
    }
    int next = 0;
    for (Map.Entry<TopicId, Integer> topic : wanted.entrySet()) {
      for (int partition = 0; partition < topic.getValue(); partition++) {
        if (!draft.isOwned(topic.getKey(), partition)) {
          draft.give(receivers.get(next++), topic.getKey(), partition);
        }
      }
    }
  }

  private static void keepWhatMembersHad(GroupSubscription group, AssignmentDraft draft) {
    for (MemberSubscription member : group.members()) {
      keep(group, draft, member, Integer.MAX_VALUE);
    }
  }

  /** Lets a member keep up to {@code most} of its previous partitions; returns how many it kept. */
  private static int keep(
      GroupSubscription group, AssignmentDraft draft, MemberSubscription member, int most) {
    int kept = 0;
    for (Map.Entry<TopicId, ? extends SortedSet<Integer>> had :
        new TreeMap<TopicId, SortedSet<Integer>>(member.previous()).entrySet()) {
      TopicId topic = had.getKey();
      if (!member.topics().contains(topic)) {
        continue;
      }
      for (int partition : had.getValue()) {
        if (kept < most && group.exists(topic, partition) && !draft.isOwned(topic, partition)) {
          draft.give(member.memberId(), topic, partition);
          kept++;
        }
      }
    }
    return kept;
  }
}
