package dev.ritsem.broker.replication.journal;

import akka.actor.ActorSystem;
import akka.actor.BootstrapSetup;
import akka.actor.setup.ActorSystemSetup;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.PersistentSystem;
import java.nio.file.Path;

/** An actor system with the plugins of this package, as a node configures it. */
final class JournalSystem implements PersistentSystem {
  private final ActorSystem system;

  private JournalSystem(ActorSystem system) {
    this.system = system;
  }

  static JournalSystem start(Path directory) {
    return start(NioDisk.INSTANCE, directory, ConfigFactory.empty());
  }

  static JournalSystem start(Disk disk, Path directory, Config own) {
    Config config =
        own.withFallback(
                ConfigFactory.parseString(
                    """
                    akka.loglevel = WARNING
                    akka.loggers = ["akka.event.slf4j.Slf4jLogger"]
                    akka.logging-filter = "akka.event.slf4j.Slf4jLoggingFilter"
                    """))
            .withFallback(ConfigFactory.parseResources("ritsem-akka.conf"))
            .withFallback(ConfigFactory.defaultReference())
            .resolve();
    return new JournalSystem(
        ActorSystem.create(
            "journal",
            ActorSystemSetup.create(
                BootstrapSetup.create(config),
                new LocalJournalSetup(disk, directory, new ManualClock(1_800_000_000_000L)))));
  }

  @Override
  public ActorSystem system() {
    return system;
  }
}
