package dev.ritsem.wire.transport;

import dev.ritsem.base.concurrent.UnorderedTask;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.SingleThreadIoEventLoop;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * An event loop that polls its sockets between slow tasks. Netty's own looks at the time only after
 * every 64 tasks, and a task here can be a slow message of an actor. Other tasks overtake a {@link
 * LoopBacklog} of actors.
 */
final class PollingEventLoop extends SingleThreadIoEventLoop {
  /** No further task begins after so much time without a look at the sockets. */
  static final long TASK_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);

  private final LoopBacklog backlog =
      new LoopBacklog(super::execute, this::inEventLoop, () -> ticker().nanoTime(), TASK_NANOS_MAX);

  private final LoopShares shares;

  private long tasksBeganNanos;

  PollingEventLoop(IoEventLoopGroup parent, Executor thread, IoHandlerFactory sockets) {
    super(parent, thread, sockets);
    this.shares = new LoopShares(this::afterRound, () -> ticker().nanoTime(), parent);
  }

  LoopShares shares() {
    return shares;
  }

  /** A scheduled task runs only after the loop has read its sockets. */
  private void afterRound(Runnable task) {
    var _ = schedule(task, 0, TimeUnit.NANOSECONDS);
  }

  @Override
  public void execute(Runnable task) {
    if (task instanceof UnorderedTask unordered) {
      backlog.execute(unordered);
    } else {
      super.execute(task);
    }
  }

  @Override
  protected boolean runAllTasks(long timeoutNanos) {
    tasksBeganNanos = ticker().nanoTime();
    return super.runAllTasks(timeoutNanos);
  }

  @Override
  protected @Nullable Runnable pollTask() {
    return ticker().nanoTime() - tasksBeganNanos < TASK_NANOS_MAX ? super.pollTask() : null;
  }
}
