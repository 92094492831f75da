package dev.ritsem.broker.liveness;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.balance.BalanceImage;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.config.CordonedLogDirs;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.quorum.Voter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The members of the cluster that can be voters: nodes that have a journal of the metadata. */
public final class VoterCandidates {
  private final ClusterMembers members;

  public VoterCandidates(ClusterMembers members) {
    this.members = members;
  }

  /**
   * The brokers that can become voters now: they run, and are neither about to stop nor emptied.
   */
  List<BrokerId> ready(ClusterImage image) {
    List<BrokerRegistration> usable = CordonedLogDirs.usableBrokers(image);
    return members.all().stream()
        .filter(node -> node.up() && node.reachable() && node.voter() != null)
        .map(ClusterMembers.Node::id)
        .filter(id -> !BalanceImage.of(image).leaving().contains(id))
        .filter(id -> isReady(BrokersImage.of(image).find(id), usable))
        .toList();
  }

  /**
   * @param broker null for a node that is only a controller
   */
  private static boolean isReady(
      @Nullable BrokerRegistration broker, List<BrokerRegistration> usable) {
    return broker == null || (broker.mayLead() && usable.contains(broker));
  }

  /** A candidate with its address; null if the cluster has no such member. */
  public @Nullable Voter find(BrokerId id) {
    for (ClusterMembers.Node node : members.all()) {
      if (node.id().equals(id) && node.voter() != null) {
        return node.voter();
      }
    }
    return null;
  }
}
