package dev.ritsem.broker.coordinator.group.classic;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.group.record.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The response to JoinGroup.
 *
 * @param generation -1 with an error
 * @param protocolType null with an error; sent from version 7 on
 * @param protocolName the chosen protocol; null with an error (an empty string before version 7)
 * @param leader the member that computes the assignment; empty with an error
 * @param skipAssignment whether the leader has to keep the assignment (KIP-814); sent from version
 *     9 on
 * @param memberId the member's id; with MEMBER_ID_REQUIRED the one to join with
 * @param members all members with their metadata for the protocol; empty unless the member is the
 *     leader
 */
public record JoinGroupResult(
    ErrorCode error,
    int generation,
    @Nullable String protocolType,
    @Nullable String protocolName,
    String leader,
    boolean skipAssignment,
    String memberId,
    List<Member> members) {
  /** The generation in a response with an error. */
  public static final int NO_GENERATION = -1;

  /** A {@link Member}, without the contents of its ids and metadata. */
  private static final int MEMBER_BYTES = 150;

  public JoinGroupResult {
    members = List.copyOf(members);
  }

  /**
   * A member in the leader's response.
   *
   * @param metadata the member's metadata for the chosen protocol
   */
  public record Member(String memberId, @Nullable String instanceId, Bytes metadata) {
    long heapBytes() {
      long characters = (long) memberId.length() + (instanceId == null ? 0 : instanceId.length());
      return MEMBER_BYTES + Character.BYTES * characters + metadata.length();
    }
  }

  /**
   * About what its members keep in the heap. The group shares them, but may drop them at any time.
   */
  public long heapBytes() {
    return members.stream().mapToLong(Member::heapBytes).sum();
  }

  /** A response with an error. */
  public static JoinGroupResult refusal(String memberId, ErrorCode error) {
    return new JoinGroupResult(error, NO_GENERATION, null, null, "", false, memberId, List.of());
  }

  /** Copies the response; a leader keeps the assignment if {@code skip} is set. */
  JoinGroupResult skippingAssignment(boolean skip) {
    return new JoinGroupResult(
        error, generation, protocolType, protocolName, leader, skip, memberId, members);
  }

  /** Copies the response with another leader. */
  JoinGroupResult ledBy(String otherLeader) {
    return new JoinGroupResult(
        error,
        generation,
        protocolType,
        protocolName,
        otherLeader,
        skipAssignment,
        memberId,
        members);
  }
}
