package dev.ritsem.broker.liveness.membership;

import akka.actor.typed.ActorSystem;
import akka.cluster.Cluster;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.liveness.ClusterRoles;
import dev.ritsem.broker.metadata.quorum.AkkaHosts;
import java.net.InetSocketAddress;
import java.util.OptionalInt;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Updates of Akka Cluster's failure detectors from the brokers' own connections: received data
 * counts as a heartbeat, and a closed port as the end of the process. Thread-safe.
 */
public final class MemberDetectorUpdates {
  /** The statuses in which a member receives messages. */
  private static final Set<MemberStatus> PRESENT =
      Set.of(
          MemberStatus.weaklyUp(),
          MemberStatus.up(),
          MemberStatus.leaving(),
          MemberStatus.exiting());

  private final Cluster cluster;
  private final WatchedMembers watched;

  public MemberDetectorUpdates(ActorSystem<?> system) {
    this.cluster = Cluster.get(system.classicSystem());
    this.watched = WatchedMembers.of(cluster);
  }

  public boolean isMember(BrokerId broker) {
    return memberOf(broker) != null;
  }

  /** Whether a broker's node is a member that does not leave. */
  public boolean stays(BrokerId broker) {
    Member member = memberOf(broker);
    return member != null
        && !member.status().equals(MemberStatus.leaving())
        && !member.status().equals(MemberStatus.exiting());
  }

  /** Whether a broker's node is a member with this uid. */
  public boolean isMember(BrokerId broker, long uid) {
    Member member = memberOf(broker);
    return member != null && member.uniqueAddress().longUid() == uid;
  }

  /** Where a voter that is no broker takes heartbeats; null for a broker. */
  public @Nullable InetSocketAddress heartbeatAddressOf(BrokerId voter) {
    Member member = memberOf(voter);
    if (member == null) {
      return null;
    }
    OptionalInt port = ClusterRoles.heartbeatPort(member.getRoles());
    return port.isEmpty()
        ? null
        : InetSocketAddress.createUnresolved(
            AkkaHosts.plain(member.address().host().get()), port.getAsInt());
  }

  /** Records a message of a broker. */
  public void received(BrokerId broker) {
    Member member = memberOf(broker);
    if (member != null) {
      watched.cluster().monitor(member.address());
    }
  }

  /** Records that a broker's process has ended. */
  public void crashed(BrokerId broker) {
    Member member = memberOf(broker);
    MemberDetector detector = member == null ? null : watched.detectorOf(member.address());
    if (member != null && detector != null) {
      detector.end();
      cluster
          .system()
          .eventStream()
          .publish(new ControllerHost.MemberEnded(member.uniqueAddress().longUid()));
    }
  }

  private @Nullable Member memberOf(BrokerId broker) {
    String role = ClusterRoles.broker(broker);
    for (Member member : cluster.state().getMembers()) {
      if (member.hasRole(role) && PRESENT.contains(member.status())) {
        return member;
      }
    }
    return null;
  }
}
