package dev.ritsem.client.internal;

import akka.AkkaVersion;
import akka.actor.AbstractExtensionId;
import akka.actor.ActorSystem;
import akka.actor.ExtendedActorSystem;
import akka.actor.Extension;
import dev.ritsem.wire.transport.EventLoops;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The event loops for the connections and timers of an actor system's streams. They start with the
 * first stream, and end with the actor system.
 */
public final class ClientThreads implements Extension {
  private static final Duration SHUTDOWN = Duration.ofSeconds(2);

  private final EventLoops eventLoops;

  private ClientThreads(ActorSystem system) {
    // Every client starts here.
    AkkaVersion.require("Ritsem", "2.6.21");
    KafkaClients.requireSupported();
    this.eventLoops = EventLoops.ofApplication();
    system.registerOnTermination(() ->
        eventLoops
            .close(SHUTDOWN)
            .toCompletableFuture()
            .completeOnTimeout(null, SHUTDOWN.toMillis(), TimeUnit.MILLISECONDS)
            .join());
  }

  /** The actor system's event loops. */
  public static EventLoops of(ActorSystem system) {
    return Id.INSTANCE.get(system).eventLoops;
  }

  private static final class Id extends AbstractExtensionId<ClientThreads> {
    private static final Id INSTANCE = new Id();

    @Override
    public ClientThreads createExtension(ExtendedActorSystem system) {
      return new ClientThreads(system);
    }
  }
}
