package dev.ritsem.broker.coordinator.group.classic;

import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.broker.coordinator.group.record.Bytes;
import dev.ritsem.broker.coordinator.group.record.ClassicGroupEvent.ClassicGroupMetadata;
import dev.ritsem.broker.coordinator.group.record.ClassicGroupEvent.Member;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The logged state of a classic group: the last assigned generation and the assignment of each
 * member. Immutable.
 *
 * @param metadata the newest event
 * @param byMember its members, by member id; never changed
 */
record Assignments(ClassicGroupMetadata metadata, Map<String, Member> byMember) {
  /** An entry of {@link #byMember}. */
  private static final int ENTRY_BYTES = 48;

  static Assignments of(ClassicGroupMetadata metadata) {
    Map<String, Member> byMember = new HashMap<>();
    metadata.members().forEach(member -> byMember.put(member.memberId(), member));
    return new Assignments(metadata, byMember);
  }

  /** About what it takes in the heap after a load, when its members share no texts. */
  long heapBytes() {
    return HeapSize.ofCopy(metadata) + (long) byMember.size() * ENTRY_BYTES;
  }

  int generation() {
    return metadata.generation();
  }

  /** The member's assignment; may be empty. */
  Bytes of(String memberId) {
    @Nullable Member member = byMember.get(memberId);
    return member == null ? Bytes.EMPTY : member.assignment();
  }
}
