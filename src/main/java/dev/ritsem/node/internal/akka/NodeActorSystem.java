package dev.ritsem.node.internal.akka;

import akka.actor.BootstrapSetup;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.setup.Setup;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.time.ClockAndRandomness;
import dev.ritsem.broker.akkainternal.RemotingInternals;
import dev.ritsem.broker.liveness.membership.MembershipTimings;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.metadata.quorum.QuorumRemoting;
import dev.ritsem.broker.metadata.quorum.QuorumSetup;
import dev.ritsem.broker.metadata.quorum.Voter;
import dev.ritsem.broker.replication.ReplicationSettings;
import dev.ritsem.broker.replication.dispatch.EventLoopsSetup;
import dev.ritsem.broker.replication.journal.LocalJournalSetup;
import dev.ritsem.broker.server.ControllerPort;
import dev.ritsem.broker.server.SocketServer;
import dev.ritsem.node.NodeStartException;
import dev.ritsem.node.internal.cluster.ClusterAkkaConfig;
import dev.ritsem.node.internal.cluster.ClusterSettings;
import dev.ritsem.node.internal.cluster.NodeAddress;
import dev.ritsem.node.internal.cluster.RemotingTls;
import dev.ritsem.wire.transport.BindFaults;
import dev.ritsem.wire.transport.EventLoops;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Makes the actor system of a node. */
public final class NodeActorSystem {
  /** The same on every node of a cluster: it is part of the actors' addresses. */
  private static final String NAME = "ritsem";

  /** Where the decisions of replicas are kept, inside of the first data directory. */
  private static final String DECISIONS = "ritsem-decisions";

  /** Where a voter keeps the cluster's metadata, inside of the first data directory. */
  private static final String METADATA = "ritsem-metadata";

  private NodeActorSystem() {}

  /** Whether a voter has kept the cluster's metadata in this data directory. */
  public static boolean hasMetadata(Disk disk, Path directory) throws IOException {
    return disk.exists(metadataOf(directory));
  }

  /** Where a voter keeps the cluster's metadata. */
  public static Path metadataOf(Path firstDirectory) {
    return firstDirectory.resolve(METADATA);
  }

  /** Whether a node has decisions or metadata in its first data directory. */
  public static boolean hasData(Disk disk, Path firstDirectory) throws IOException {
    return hasMetadata(disk, firstDirectory) || disk.exists(firstDirectory.resolve(DECISIONS));
  }

  /**
   * The parts of an actor system.
   *
   * @param akka overrides the configuration that every node has
   */
  public record Parts(
      BrokerId nodeId, Settings settings, Config akka, Disk disk, ClockAndRandomness sources) {}

  /**
   * Starts the actor system.
   *
   * @param firstDirectory locked by this process
   */
  public static ActorSystem<Void> start(Parts parts, EventLoops loops, Path firstDirectory) {
    boolean clustered = ClusterSettings.clustered(parts.settings(), parts.nodeId());
    return start(
        parts,
        loops,
        firstDirectory,
        clustered ? ClusterSettings.of(parts.settings(), parts.nodeId()) : null);
  }

  /**
   * Starts the actor system of a node.
   *
   * @param firstDirectory locked by this process
   * @param cluster null for a node that stands alone; without voters this node keeps no metadata
   */
  public static ActorSystem<Void> start(
      Parts parts, EventLoops loops, Path firstDirectory, @Nullable ClusterSettings cluster) {
    Optional<RemotingTls> tls =
        cluster == null ? Optional.empty() : RemotingTls.of(parts.settings());
    Config own =
        cluster == null
            ? parts.akka()
            : parts.akka().withFallback(clusterConfig(parts, cluster, tls));
    Config config =
        NodeAkkaConfig.of(
            own,
            cluster == null,
            loops.executors().size(),
            parts.settings().get(ReplicationSettings.BACKGROUND_THREADS),
            LogSettings.directories(parts.settings()).size());
    ActorSystemSetup setup = setup(parts, loops, firstDirectory, config, cluster);
    try {
      ActorSystem<Void> system =
          ActorSystem.create(
              Behaviors.empty(),
              NAME,
              tls.map(keys -> setup.withSetup(keys.setup(parts.sources().clock()))).orElse(setup));
      if (tls.isPresent()) {
        RemotingTls.closeAtEnd(system);
      }
      return system;
    } catch (RuntimeException e) {
      if (cluster == null) {
        throw e;
      }
      // Other failures cannot be repaired by an operator.
      throw cannotListen(cluster.bindAddress(), e);
    }
  }

  /**
   * Starts the actor system of a node in a cluster, with remoting behind a {@link ControllerPort}.
   */
  public static ActorSystem<Void> startBehindPort(
      Parts parts, EventLoops loops, Path firstDirectory, SocketServer server) {
    ClusterSettings cluster = ClusterSettings.of(parts.settings(), parts.nodeId());
    NodeAddress own = cluster.bindAddress();
    ControllerPort port;
    try {
      port =
          ControllerPort.open(
              new InetSocketAddress(own.host(), own.port()),
              server,
              loops,
              parts.sources().clock());
    } catch (IOException e) {
      throw cannotListen(own, e);
    }
    Config onLoopback =
        ConfigFactory.parseMap(
                Map.of("hostname", InetAddress.getLoopbackAddress().getHostAddress(), "port", 0))
            .atPath("akka.remote.artery.bind")
            .withFallback(parts.akka());
    ActorSystem<Void> system =
        start(
            new Parts(parts.nodeId(), parts.settings(), onLoopback, parts.disk(), parts.sources()),
            loops,
            firstDirectory,
            cluster);
    port.relayTo(RemotingInternals.boundAddress(system.classicSystem()));
    return system;
  }

  /** The error for the operator if the address for other nodes cannot be bound. */
  private static NodeStartException cannotListen(NodeAddress address, Exception cause) {
    return new NodeStartException(
        "cannot listen for other nodes at %s: %s"
            .formatted(address, BindFaults.explain(address.host(), address.port(), cause)),
        cause);
  }

  /**
   * What an actor system needs to be that of a node that stands alone.
   *
   * @param config the whole configuration
   */
  public static ActorSystemSetup setup(
      Parts parts, EventLoops loops, Path firstDirectory, Config config) {
    return setup(parts, loops, firstDirectory, config, null);
  }

  private static ActorSystemSetup setup(
      Parts parts,
      EventLoops loops,
      Path firstDirectory,
      Config config,
      @Nullable ClusterSettings cluster) {
    List<Setup> setups =
        new ArrayList<>(
            List.of(
                BootstrapSetup.create(
                    AkkaDefaults.classLoader(), Optional.of(config), Optional.empty()),
                new EventLoopsSetup(loops.executors(), loops.aside()),
                new LocalJournalSetup(
                    parts.disk(), firstDirectory.resolve(DECISIONS), parts.sources().clock())));
    if (cluster != null) {
      setups.add(SerializersInUse.guarded(AkkaDefaults.reference()));
    }
    if (cluster == null || cluster.controls()) {
      setups.add(
          new QuorumSetup(
              parts.nodeId(),
              voters(parts, cluster),
              QuorumRemoting.AKKA,
              parts.disk(),
              metadataOf(firstDirectory),
              parts.sources().clock(),
              parts.sources().ids(),
              parts.sources().random()));
    }
    return ActorSystemSetup.create(setups.toArray(Setup[]::new));
  }

  /** A node alone is the only voter, and no other node connects to it. */
  private static List<Voter> voters(Parts parts, @Nullable ClusterSettings cluster) {
    return cluster == null ? List.of(new Voter(parts.nodeId(), "localhost", 0)) : cluster.quorum();
  }

  private static Config clusterConfig(
      Parts parts, ClusterSettings cluster, Optional<RemotingTls> tls) {
    Config config = ClusterAkkaConfig.of(cluster, MembershipTimings.of(parts.settings()));
    return tls.isPresent() ? RemotingTls.TRANSPORT.withFallback(config) : config;
  }
}
