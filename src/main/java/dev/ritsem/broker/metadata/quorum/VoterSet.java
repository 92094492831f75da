package dev.ritsem.broker.metadata.quorum;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.VoterId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The voters that count towards a majority, each identified by the incarnation of its disk. A voter
 * that lost its disk has lost its votes and entries, so it comes back with a new incarnation. Two
 * log entries replace it: one removes the old incarnation, and one adds the new one after it has
 * caught up. Meanwhile the voter is a member that does not count, so that majorities before and
 * after each change overlap. They also overlap when one member is added or removed for good.
 *
 * @param members ordered by id
 */
record VoterSet(List<Member> members) {
  static final VoterSet NONE = new VoterSet(List.of());

  /** Stands for the missing incarnation of a voter that does not count. */
  static final UUID ABSENT = new UUID(0, 0);

  /**
   * A voter.
   *
   * @param incarnation null while the voter does not count
   */
  record Member(BrokerId id, @Nullable UUID incarnation) {}

  VoterSet {
    members = List.copyOf(members);
  }

  static VoterSet of(SortedMap<BrokerId, UUID> incarnations) {
    return new VoterSet(
        incarnations.entrySet().stream().map(e -> new Member(e.getKey(), e.getValue())).toList());
  }

  List<BrokerId> ids() {
    return members.stream().map(Member::id).toList();
  }

  boolean has(BrokerId id) {
    return ids().contains(id);
  }

  @Nullable UUID incarnationOf(BrokerId id) {
    for (Member member : members) {
      if (member.id().equals(id)) {
        return member.incarnation();
      }
    }
    return null;
  }

  /** Whether this incarnation of a voter counts towards a majority. */
  boolean counts(BrokerId id, UUID incarnation) {
    return incarnation.equals(incarnationOf(id));
  }

  boolean counts(VoterId voter) {
    return counts(voter.node(), voter.incarnation());
  }

  /** Whether this incarnation counts, or could count again because its node is no member. */
  boolean hasNotReplaced(VoterId voter) {
    return counts(voter) || !has(voter.node());
  }

  /** A copy with another incarnation, or none, for one voter. */
  VoterSet with(BrokerId id, @Nullable UUID incarnation) {
    return new VoterSet(
        members.stream()
            .map(member -> member.id().equals(id) ? new Member(id, incarnation) : member)
            .toList());
  }

  /** A copy with one more member. */
  VoterSet including(BrokerId id, UUID incarnation) {
    TreeMap<BrokerId, Member> next = new TreeMap<>();
    members.forEach(member -> next.put(member.id(), member));
    next.put(id, new Member(id, incarnation));
    return new VoterSet(List.copyOf(next.values()));
  }

  /** A copy without one member. */
  VoterSet without(BrokerId id) {
    return new VoterSet(members.stream().filter(member -> !member.id().equals(id)).toList());
  }

  /**
   * Whether each majority overlaps with each majority of the named voters: at most one voter is in
   * one of the two sets alone. Leases and memberships depend on the named ones.
   */
  boolean fits(List<BrokerId> named) {
    List<BrokerId> ids = ids();
    long missing = ids.stream().filter(id -> !named.contains(id)).count();
    long added = named.stream().filter(id -> !ids.contains(id)).count();
    return missing + added <= 1;
  }

  int majority() {
    return majorityOf(members.size());
  }

  /** The size of a majority of so many voters. */
  static int majorityOf(int voters) {
    return voters / 2 + 1;
  }

  ByteBuffer encode() {
    ByteBuffer bytes =
        ByteBuffer.allocate(Integer.BYTES + members.size() * (Integer.BYTES + 2 * Long.BYTES));
    bytes.putInt(members.size());
    for (Member member : members) {
      UUID incarnation = member.incarnation() == null ? ABSENT : member.incarnation();
      bytes.putInt(member.id().value());
      bytes.putLong(incarnation.getMostSignificantBits());
      bytes.putLong(incarnation.getLeastSignificantBits());
    }
    return bytes.flip();
  }

  static VoterSet decode(ByteBuffer encoded) {
    ByteBuffer bytes = encoded.duplicate();
    TreeMap<BrokerId, Member> members = new TreeMap<>();
    for (int left = bytes.getInt(); left > 0; left--) {
      BrokerId id = new BrokerId(bytes.getInt());
      UUID incarnation = new UUID(bytes.getLong(), bytes.getLong());
      members.put(id, new Member(id, incarnation.equals(ABSENT) ? null : incarnation));
    }
    return new VoterSet(new ArrayList<>(members.values()));
  }
}
