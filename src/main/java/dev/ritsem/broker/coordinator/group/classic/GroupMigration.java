package dev.ritsem.broker.coordinator.group.classic;

import dev.ritsem.broker.coordinator.group.record.Bytes;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ClassicProtocol;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Members of a group that changes between the classic and the consumer protocol (online migration,
 * KIP-848). For the members it looks like a rebalance.
 *
 * @param generation of the classic protocol; group epoch of the consumer protocol
 * @param protocolType chosen by the members; only a group of type "consumer" can change
 * @param protocol the client-side assignor in use; null if none was chosen yet
 */
public record GroupMigration(
    int generation, String protocolType, @Nullable String protocol, List<Member> members) {
  public GroupMigration {
    members = List.copyOf(members);
  }

  /** Whether the metadata of the members is within the limit of a classic group. */
  public boolean fitsClassicGroup() {
    return counted().isWithinLimit();
  }

  /** About what the members take in the heap in a classic group, with the topics that it reads. */
  public long classicHeapBytes() {
    GroupMembers counted = counted();
    return counted.heapBytes() + counted.generationBytes();
  }

  private GroupMembers counted() {
    GroupMembers counted = new GroupMembers();
    members.forEach(member -> counted.add(ClassicMember.migrated(member)));
    return counted;
  }

  /**
   * A member of the group.
   *
   * @param protocols the member's client-side assignors in order of preference, each with its
   *     subscription
   * @param assignment its last assignment; may be empty
   */
  public record Member(
      String memberId,
      @Nullable String instanceId,
      String clientId,
      String clientHost,
      int rebalanceTimeoutMs,
      int sessionTimeoutMs,
      List<ClassicProtocol> protocols,
      Bytes assignment) {
    public Member {
      protocols = List.copyOf(protocols);
    }
  }
}
