package dev.ritsem.node.internal.cluster;

import akka.cluster.MemberStatus;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * What {@link ClusterFormation} needs of Akka's membership, remoting and supervision, so that a
 * simulation can take their place. The actor gets a {@link ClusterFormation.BecameUp} when its node
 * is up, and a {@link ClusterFormation.GreetAgain} when a member becomes unreachable.
 */
interface FormationLinks {
  /** This node's status; also "removed" before it has joined. */
  MemberStatus status();

  /** The other members, without those that are leaving or down. */
  List<MembershipView.Member> others();

  /** Forms a cluster of this node alone. */
  void found();

  void join(NodeAddress member);

  /** Downs this node, which restarts it. */
  void down();

  void send(NodeAddress node, ClusterFormation.Greeting greeting);

  /** Fails unless the actor of that node responds in time. */
  CompletionStage<?> probe(NodeAddress node, Duration limit);

  /** The actor is about to stop on purpose. */
  void release();
}
