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
   * @param incarnation as in its {@link NodeAnnouncement}
   * @param reachable whether the failure detectors consider it reachable
   */
  record Member(BrokerId id, NodeAddress address, String incarnation, boolean reachable) {
    private boolean is(BrokerId node, NodeAddress at) {
      return id.equals(node) && address.equals(at);
    }
  }

  boolean contains(BrokerId id, NodeAddress address) {
    return others.stream().anyMatch(other -> other.is(id, address));
  }

  boolean reaches(BrokerId id, NodeAddress address) {
    return others.stream().anyMatch(other -> other.reachable() && other.is(id, address));
  }
}
