package dev.ritsem.multijvm.transaction;

import akka.actor.ActorSystem;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.client.state.RevenueService;
import dev.ritsem.client.state.StatefulApplication;
import dev.ritsem.client.state.TaskStatus;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;

/**
 * A process of the {@link RevenueService}. It answers each line of its input with the number of its
 * running tasks, and stops at the end of the input.
 */
final class RevenueInstance {
  static final RevenueService SERVICE = new RevenueService("revenue", /* rekeyed= */ true);
  static final String ANSWER = "running tasks: ";

  private RevenueInstance() {}

  /** Takes the bootstrap servers and the state directory. */
  public static void main(String[] arguments) throws IOException {
    ActorSystem system =
        ActorSystem.create(
            "revenue",
            ConfigFactory.parseString("akka.actor.provider = local")
                .withFallback(ConfigFactory.defaultReference()));
    try (BufferedReader input =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
      StatefulApplication instance =
          StatefulApplication.start(
              SERVICE
                  .settings()
                  .withBootstrapServers(arguments[0])
                  .withProperty("state.dir", String.valueOf(arguments[1])),
              SERVICE::define,
              system);
      while (input.readLine() != null) {
        System.out.println(
            ANSWER
                + instance.tasks().stream()
                    .filter(task -> task.phase() == TaskStatus.Phase.RUNNING)
                    .count());
      }
      instance.shutdown().toCompletableFuture().join();
    } finally {
      system.terminate();
    }
  }
}
