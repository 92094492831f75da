package dev.ritsem.node.internal.cluster;

import dev.ritsem.base.BrokerId;
import java.util.List;

/**
 * This node's view of its Akka cluster.
 *
 * @param member whether this node is a member
 * @param others the other members, without those that are leaving or down
 */
record MembershipView(boolean member, List<Member> others) {
  static final MembershipView OUTSIDE = new MembershipView(false, List.of());

  MembershipView {
    others = List.copyOf(others);
  }

  /**
   * Another member.
   *
   * @param reachable whether the failure detectors consider it reachable
   */
  record Member(BrokerId id, NodeAddress address, boolean reachable) {}

  boolean contains(BrokerId id, NodeAddress address) {
    return others.stream()
        .anyMatch(other -> other.id().equals(id) && other.address().equals(address));
  }

  boolean reaches(BrokerId id, NodeAddress address) {
    return others.contains(new Member(id, address, /* reachable= */ true));
  }
}
