package dev.ritsem.node.internal.cluster;

import akka.Done;
import akka.actor.typed.ActorRef;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.LeadershipLease;
import dev.ritsem.broker.log.directory.LogDirectory;
import dev.ritsem.broker.metadata.broker.Endpoint;
import dev.ritsem.broker.metadata.broker.NodeRoom;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.replication.fetch.PeerLinks;
import dev.ritsem.broker.replication.hosting.ReplicaHost;
import dev.ritsem.broker.server.SocketServer;
import dev.ritsem.wire.calls.ResourceReport;
import dev.ritsem.wire.routing.BrokerClient;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * A node's connection to the controller and to other brokers, for a single node or in a cluster.
 * The methods are declared in the order of their calls.
 */
public interface NodeControl {
  /**
   * Completes with the cluster id when the node receives the controller's metadata. Waits as long
   * as a majority of voters is missing.
   */
  CompletionStage<String> join();

  Controller controller();

  /** The lease that allows the node to serve the partitions it leads. */
  LeadershipLease lease();

  /** Whether a broker currently does not respond, so that clients should not be sent to it. */
  boolean isSilent(BrokerId broker);

  /** The broker epoch from the registration; -1 before it. */
  long brokerEpoch();

  /** Creates the actors of this node's replicas. */
  ReplicaHost replicaHost();

  /**
   * The connections to the leaders that this broker follows.
   *
   * @param clusterId from {@link #join}
   */
  PeerLinks links(String clusterId);

  /** Sends requests to the other brokers. */
  BrokerClient otherBrokers();

  /**
   * Accepts connections of other brokers: followers, and clients of a voter's heartbeats.
   *
   * @param room for metadata and replicas on this node, which it tells the controller
   */
  void takeBrokers(
      String clusterId, SocketServer server, Replicas replicas, Supplier<NodeRoom> room);

  /**
   * Registers the node as a fenced broker.
   *
   * @param endpoints of its listeners
   * @param opened its log directories that are not offline
   */
  CompletionStage<Done> register(
      String clusterId, List<Endpoint> endpoints, List<LogDirectory> opened);

  /**
   * Reports that the logs are open; completes when the broker may lead and is visible to clients.
   *
   * @param following completes when the replicas have applied the image of a version
   */
  CompletionStage<Done> ready(LongFunction<CompletionStage<Done>> following);

  /** The node serves clients from now on. */
  default void started() {}

  /** Hands over the node's leaderships before it stops. */
  CompletionStage<Done> leave();

  /** Closes the connections to other brokers, after the replicas were closed. */
  void close();

  /** The actors with threads or open files, in the order in which they must be stopped. */
  List<ActorRef<?>> actors();

  /** The voters that have lost their data, if they are too many for a quorum; otherwise none. */
  default List<BrokerId> emptyVoters() {
    return List.of();
  }

  /** The same in words, with the way out. */
  default Optional<String> lostQuorum() {
    return Optional.of(emptyVoters())
        .filter(empty -> !empty.isEmpty())
        .map(empty ->
            ResourceReport.lostQuorum(empty.stream().map(BrokerId::value).toList())
                + ". "
                + ResourceReport.QUORUM_REMEDY);
  }
}
