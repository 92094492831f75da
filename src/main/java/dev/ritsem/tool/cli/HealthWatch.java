package dev.ritsem.tool.cli;

import dev.ritsem.base.time.Clock;
import dev.ritsem.client.admin.Health;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.connection.ConnectionOptions;
import dev.ritsem.tool.cli.output.AnnouncedWait;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.errors.RetriableException;
import org.jspecify.annotations.Nullable;

/** The polling loop of {@code health --watch}. It reconnects while nodes start or restart. */
final class HealthWatch {
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  private final ConnectionOptions connection;
  private final Clock clock;
  private final Consumer<Health> onChange;

  /** When the cluster last responded, or else when the watch began. */
  private long respondedNanos;

  private boolean outageReported;

  HealthWatch(ConnectionOptions connection, Clock clock, Consumer<Health> onChange) {
    this.connection = connection;
    this.clock = clock;
    this.onChange = onChange;
    this.respondedNanos = clock.nanoTime();
  }

  /** Returns once the health matches, and fails if an outage outlasts the command's timeout. */
  void runUntil(Predicate<Health> done) {
    while (true) {
      try (ClusterSession cluster = ClusterSession.openForDiagnostics(connection)) {
        Health last = poll(cluster, null);
        while (!done.test(last)) {
          AnnouncedWait.pause(INTERVAL);
          last = poll(cluster, last);
        }
        return;
      } catch (RetriableException | ToolException e) {
        if (!shouldRetry(e)) {
          throw e;
        }
        reportOutage(e);
        AnnouncedWait.pause(INTERVAL);
      }
    }
  }

  private Health poll(ClusterSession cluster, @Nullable Health last) {
    Health health = cluster.await(cluster.monitor().health(cluster.state()));
    respondedNanos = clock.nanoTime();
    outageReported = false;
    if (!health.equals(last)) {
      onChange.accept(health);
    }
    return health;
  }

  private boolean shouldRetry(RuntimeException failure) {
    if (failure instanceof ToolException tool && tool.exitCode() != ExitCode.UNREACHABLE) {
      return false;
    }
    return clock.nanoTime() - respondedNanos < connection.timeout().toNanos();
  }

  private void reportOutage(RuntimeException failure) {
    if (!outageReported) {
      outageReported = true;
      String reason = String.valueOf(failure.getMessage()).lines().findFirst().orElse("");
      connection
          .err()
          .printf(
              "%s; retrying for up to %s s (--timeout)%n",
              reason, connection.timeout().toSeconds());
      connection.err().flush();
    }
  }
}
