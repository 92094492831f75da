package dev.ritsem.node.internal.akka;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.IdSource;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.time.ClockAndRandomness;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.node.internal.NodeIdentity;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.node.internal.SystemResources;
import dev.ritsem.wire.transport.EventLoops;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;

/** An actor system for the files of a stopped node: it has the serializers, but no listener. */
public final class OfflineActorSystem {
  private static final Duration LOOPS_LIMIT = Duration.ofSeconds(5);

  /** What needs it. */
  public interface Work<T> {
    T run(ActorSystem<?> system, IdSource ids) throws IOException;
  }

  private OfflineActorSystem() {}

  /**
   * Starts the system, does the work, and stops it.
   *
   * @param firstDirectory locked by this process
   */
  public static <T> T run(SystemResources machine, BrokerId self, Path firstDirectory, Work<T> work)
      throws IOException {
    Settings alone =
        NodeSettings.of(
            Map.of(
                NodeIdentity.NODE_ID.name(),
                self.toString(),
                LogSettings.LOG_DIRS.name(),
                firstDirectory.toString()));
    ClockAndRandomness sources = ClockAndRandomness.of(machine.clock(), new SecureRandom());
    EventLoops loops = EventLoops.of(1);
    ActorSystem<Void> system =
        NodeActorSystem.start(
            new NodeActorSystem.Parts(self, alone, ConfigFactory.empty(), machine.disk(), sources),
            loops,
            firstDirectory);
    try {
      return work.run(system, sources.ids());
    } finally {
      CoordinatedShutdown.get(system)
          .runAll(CoordinatedShutdown.unknownReason())
          .thenCompose(done -> loops.close(LOOPS_LIMIT))
          .toCompletableFuture()
          .join();
    }
  }
}
