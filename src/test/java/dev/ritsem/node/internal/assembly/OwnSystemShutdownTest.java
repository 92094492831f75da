package dev.ritsem.node.internal.assembly;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.IdSource;
import dev.ritsem.broker.log.directory.LogDirectories;
import dev.ritsem.broker.log.directory.LogDirectoryException;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Patience;
import dev.ritsem.wire.transport.EventLoops;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class OwnSystemShutdownTest {
  private static final long LIMIT_S = 60;

  @Test
  void aNodeThatTheClusterDownedEndsAlthoughAnActorDoesNot(@TempDir Path data) throws Exception {
    CountDownLatch started = new CountDownLatch(1);
    CountDownLatch stuck = new CountDownLatch(1);
    Behavior<Void> stops =
        Behaviors.receive(Void.class)
            .onSignal(
                PostStop.class,
                signal -> {
                  stuck.await();
                  return Behaviors.same();
                })
            .build();
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.setup(context -> {
              started.countDown();
              return stops;
            }),
            "stuck",
            ConfigFactory.parseString("akka.coordinated-shutdown.run-by-jvm-shutdown-hook = off")
                .withFallback(ConfigFactory.load()));
    EventLoops loops = EventLoops.ofClients(1);
    LogDirectories locked = lock(data);
    locked.open("cluster", IdSource.from(new Random(1)), new ManualClock(0));
    OwnSystemShutdown shutdown =
        new OwnSystemShutdown(system, loops, locked, Duration.ofMillis(10));
    try {
      assertThat(started.await(LIMIT_S, TimeUnit.SECONDS)).isTrue();
      CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.unknownReason());

      assertThat(shutdown.finished().toCompletableFuture())
          .succeedsWithin(LIMIT_S, TimeUnit.SECONDS);
      assertThat(system.getWhenTerminated().toCompletableFuture()).isNotDone();
      assertThatThrownBy(() -> lock(data))
          .as("the actor may still write")
          .isInstanceOf(LogDirectoryException.class);
    } finally {
      stuck.countDown();
      system.getWhenTerminated().toCompletableFuture().get(LIMIT_S, TimeUnit.SECONDS);
    }
    Patience.await(
        "the directory is free again",
        () -> {
          lock(data).close();
          return true;
        });
  }

  private static LogDirectories lock(Path data) {
    return LogDirectories.lock(NioDisk.INSTANCE, List.of(data), new BrokerId(1));
  }
}
