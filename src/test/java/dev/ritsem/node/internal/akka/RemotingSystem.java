package dev.ritsem.node.internal.akka;

import akka.actor.ActorSystem;
import akka.actor.BootstrapSetup;
import akka.actor.setup.ActorSystemSetup;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.liveness.membership.MembershipTimings;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.node.internal.cluster.ClusterAkkaConfig;
import dev.ritsem.node.internal.cluster.ClusterSettings;
import dev.ritsem.node.internal.cluster.NodeAddress;
import java.util.List;
import java.util.Map;

/** The remoting, serializers and logging of a node in a cluster, on a free port. */
public final class RemotingSystem implements AutoCloseable {
  private final ActorSystem system;

  public RemotingSystem() {
    this(RemotingSystem.class.getClassLoader());
  }

  RemotingSystem(ClassLoader loader) {
    BrokerId self = new BrokerId(1);
    NodeAddress address = new NodeAddress("127.0.0.1", 1);
    ClusterSettings settings =
        new ClusterSettings(
            self,
            address,
            address,
            List.of(new ClusterSettings.VoterAddress(self, address)),
            true,
            null);
    Config cluster =
        ConfigFactory.parseString(
                """
                akka.remote.artery { canonical.port = 0, bind.port = 0 }
                akka.cluster.downing-provider-class = ""
                """)
            .withFallback(
                ClusterAkkaConfig.of(settings, MembershipTimings.of(NodeSettings.of(Map.of()))));
    system =
        ActorSystem.create(
            "ritsem",
            ActorSystemSetup.create(
                BootstrapSetup.create(NodeAkkaConfig.of(cluster, /* alone= */ false, 1, 1, 1))
                    .withClassloader(loader),
                SerializersInUse.guarded(AkkaDefaults.reference())));
  }

  public ActorSystem get() {
    return system;
  }

  @Override
  public void close() {
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().join();
  }
}
