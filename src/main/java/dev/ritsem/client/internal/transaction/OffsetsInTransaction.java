package dev.ritsem.client.internal.transaction;

import dev.ritsem.client.internal.cluster.GroupMemberIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;

/** The offsets that a transaction commits, one group after the other. */
final class OffsetsInTransaction {
  private final List<OfGroup> groups = new ArrayList<>();

  /** The offsets of one group. */
  static final class OfGroup {
    final Map<TopicIdPartition, Long> offsets;
    final Map<TopicIdPartition, String> metadata;
    private GroupMemberIdentity member;
    private boolean stale;
    private boolean registered;

    private OfGroup(TransactionOffsets given) {
      this.offsets = given.offsets();
      this.metadata = given.metadata();
      this.member = given.member();
    }

    String groupId() {
      return member.groupId();
    }

    GroupMemberIdentity member() {
      return member;
    }

    /** The group rejected the member's epoch as too old. */
    void becameStale() {
      stale = true;
    }

    /** Whether the member's new epoch is missing. */
    boolean isStale() {
      return stale;
    }

    /** Whether the group was added to the transaction (KIP-98). */
    boolean isRegistered() {
      return registered;
    }

    void registered() {
      registered = true;
    }
  }

  void add(TransactionOffsets given) {
    if (!given.offsets().isEmpty()) {
      groups.add(new OfGroup(given));
    }
  }

  /** The group whose offsets are committed next; null if there is none. */
  @Nullable OfGroup next() {
    return groups.isEmpty() ? null : groups.get(0);
  }

  void committed(OfGroup group) {
    groups.remove(group);
  }

  /** Sets the member's new epoch. */
  void renew(GroupMemberIdentity member) {
    for (OfGroup group : groups) {
      if (group.groupId().equals(member.groupId())
          && group.member.memberId().equals(member.memberId())) {
        group.member = member;
        group.stale = false;
      }
    }
  }

  void clear() {
    groups.clear();
  }
}
