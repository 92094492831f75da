package dev.ritsem.broker.metadata.quorum;

import akka.actor.ActorSystem;
import akka.actor.BootstrapSetup;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.javadsl.Adapter;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.IdSource;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.metadata.publishing.ControlMessageSerializer;
import dev.ritsem.testing.PersistentSystem;
import dev.ritsem.testkit.FreePorts;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;

/** Actor systems with the quorum journal as a node configures it, joined by Artery. */
final class QuorumSystem implements PersistentSystem {
  private static final String LOOPBACK = "127.0.0.1";
  private final ActorSystem system;

  private QuorumSystem(ActorSystem system) {
    this.system = system;
  }

  /** Voters 1 to n on ports of this machine that are free now. */
  static List<Voter> voters(int count) {
    List<Voter> voters = new ArrayList<>();
    for (int id = 1; id <= count; id++) {
      voters.add(new Voter(new BrokerId(id), LOOPBACK, FreePorts.next()));
    }
    return voters;
  }

  /** Starts one node; with more than one voter it listens on its address. */
  static QuorumSystem start(Disk disk, Path directory, List<Voter> voters, int id, Config own) {
    Voter self = voters.get(id - 1);
    Config remote =
        voters.size() == 1
            ? ConfigFactory.empty()
            : ConfigFactory.parseString(
                    """
                    akka.actor.provider = remote
                    akka.remote.warn-about-direct-use = off
                    akka.remote.use-unsafe-remote-features-outside-cluster = on
                    akka.remote.artery.canonical { hostname = "%s", port = %d }
                    akka.remote.artery.advanced { inbound-lanes = 1, outbound-lanes = 1 }
                    akka.remote.artery.advanced.maximum-frame-size = 2 MiB
                    # As on real nodes: each stop waits this long for nodes that have stopped before.
                    akka.remote.artery.advanced.shutdown-flush-timeout = 200 ms
                    """
                        .formatted(self.host(), self.port()))
                .withFallback(ControlMessageSerializer.config());
    Config config =
        own.withFallback(
                ConfigFactory.parseString(
                    """
                    akka.loglevel = WARNING
                    akka.log-dead-letters = off
                    akka.loggers = ["akka.event.slf4j.Slf4jLogger"]
                    akka.logging-filter = "akka.event.slf4j.Slf4jLoggingFilter"
                    akka.coordinated-shutdown.run-by-jvm-shutdown-hook = off
                    akka.persistence.journal.plugin = "ritsem.quorum-journal"
                    akka.persistence.snapshot-store.plugin = "ritsem.quorum-snapshots"
                    """))
            .withFallback(remote)
            .withFallback(ConfigFactory.parseResources("ritsem-akka.conf"))
            .withFallback(ConfigFactory.defaultReference())
            .resolve();
    SecureRandom random = new SecureRandom();
    ActorSystem system =
        ActorSystem.create(
            "ritsem",
            ActorSystemSetup.create(
                BootstrapSetup.create(config),
                new QuorumSetup(
                    self.id(),
                    voters,
                    QuorumRemoting.AKKA,
                    disk,
                    directory,
                    SystemClock.INSTANCE,
                    IdSource.from(random),
                    random)));
    QuorumNode.start(Adapter.toTyped(system));
    return new QuorumSystem(system);
  }

  QuorumNode quorum() {
    return QuorumNode.of(system);
  }

  @Override
  public ActorSystem system() {
    return system;
  }
}
