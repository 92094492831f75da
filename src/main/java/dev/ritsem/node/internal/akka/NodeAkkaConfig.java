package dev.ritsem.node.internal.akka;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.broker.liveness.BrokerSession;
import dev.ritsem.broker.metadata.MetadataSerializer;
import dev.ritsem.broker.replication.dispatch.ActorDispatchers;
import dev.ritsem.broker.replication.replica.ReplicaEventSerializer;

/** The configuration of a node's actor system, put together from what its parts need. */
public final class NodeAkkaConfig {
  private NodeAkkaConfig() {}

  /**
   * The configuration of a node's own actor system, without Akka's defaults. System properties and
   * application.conf are not read: other settings of an embedding program must not change the node.
   *
   * @param overrides has precedence over everything
   * @param alone whether no messages go to other nodes
   */
  static Config of(
      Config overrides, boolean alone, int eventLoops, int blockingIoThreads, int logDirectories) {
    return overrides
        .withFallback(SerializersInUse.of(AkkaDefaults.reference(), alone))
        .withFallback(
            ConfigFactory.parseString(
                """
                akka {
                  actor.provider = local
                  loggers = ["akka.event.slf4j.Slf4jLogger"]
                  logging-filter = "dev.ritsem.node.internal.akka.NodeLoggingFilter"
                  actor.mailbox.logger-queue.mailbox-type = "dev.ritsem.node.internal.akka.BoundedLoggerMailbox"
                  loglevel = INFO
                  stdout-loglevel = OFF
                  log-dead-letters = off
                  scheduler.implementation = "dev.ritsem.node.internal.akka.TicklessScheduler"
                  # Else remoting would end first when the process gets the signal to stop.
                  jvm-shutdown-hooks = off
                  coordinated-shutdown {
                    run-by-jvm-shutdown-hook = off
                    exit-jvm = off
                    phases {
                      service-unbind.timeout = 15 s
                      service-stop.timeout = 120 s
                      actor-system-terminate.timeout = 30 s
                    }
                  }
                  # What is left for these is decisions, not records.
                  actor {
                    default-dispatcher.fork-join-executor { parallelism-min = 2, parallelism-max = 16 }
                    internal-dispatcher.fork-join-executor { parallelism-min = 2, parallelism-max = 2 }
                  }
                }
                """))
        .withFallback(ActorDispatchers.config(eventLoops, blockingIoThreads, logDirectories))
        .withFallback(ActorDispatchers.aside(BrokerSession.DISPATCHER))
        .withFallback(MetadataSerializer.config())
        .withFallback(ReplicaEventSerializer.config())
        .withFallback(ConfigFactory.parseResources("ritsem-akka.conf").resolve());
  }

  /**
   * The configuration of a program's actor system that also runs a node. Only one value of the
   * program changes: the timeout of the phase in which the node stops.
   *
   * @param application complete, with Akka's defaults
   */
  public static Config inside(
      Config application, int eventLoops, int blockingIoThreads, int logDirectories) {
    return ConfigFactory.parseString(
            "akka.coordinated-shutdown.phases.service-unbind.timeout = 120 s")
        .withFallback(application)
        .withFallback(ActorDispatchers.config(eventLoops, blockingIoThreads, logDirectories))
        .withFallback(ActorDispatchers.aside(BrokerSession.DISPATCHER))
        .withFallback(MetadataSerializer.config())
        .withFallback(ReplicaEventSerializer.config())
        .withFallback(ConfigFactory.parseResources("ritsem-akka.conf"))
        .resolve();
  }

  /**
   * Reads Akka's defaults on a thread of its own, because that is a large part of starting an actor
   * system.
   */
  public static void preload() {
    Thread reader = new Thread(AkkaDefaults::reference, "ritsem-defaults");
    reader.setDaemon(true);
    reader.start();
  }
}
