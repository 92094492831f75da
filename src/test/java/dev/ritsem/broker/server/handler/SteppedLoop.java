package dev.ritsem.broker.server.handler;

import dev.ritsem.broker.server.Connection;
import dev.ritsem.testing.Replaced;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/** An event loop whose tasks a test runs. Those with a delay of a minute or more never run. */
public final class SteppedLoop {
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final Queue<Runnable> scheduled = new ArrayDeque<>();
  private final ScheduledFuture<?> never =
      new EmbeddedChannel().eventLoop().schedule(() -> {}, 1, TimeUnit.DAYS);
  private final ScheduledExecutorService executor =
      Replaced.methods(
          ScheduledExecutorService.class,
          new ClosableConnection().eventLoop(),
          Map.of("execute", all -> tasks.add((Runnable) all[0]), "schedule", this::schedule));

  // The proxy passes the future on to its caller.
  @SuppressWarnings("FutureReturnValueIgnored")
  private Object schedule(Object... arguments) {
    if (((TimeUnit) arguments[2]).toMinutes((long) arguments[1]) == 0) {
      scheduled.add(
          arguments[0] instanceof Callable<?> task
              ? new FutureTask<>(task)
              : (Runnable) arguments[0]);
    }
    return never;
  }

  public Connection connection() {
    return connection(new ClosableConnection());
  }

  /** The same connection on this loop. */
  public Connection connection(Connection real) {
    return Replaced.methods(
        Connection.class,
        real,
        Map.of(
            "eventLoop", all -> executor, "equals", all -> all[0].hashCode() == real.hashCode()));
  }

  /** Runs what a real loop would run before it reads its sockets again. */
  public void runTasks() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  /** Runs the scheduled tasks too, without waiting. */
  public void runScheduled() {
    for (runTasks(); !scheduled.isEmpty(); runTasks()) {
      scheduled.remove().run();
    }
  }
}
