package dev.ritsem.broker.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Timers that end with their connection, and so keep nothing of a client that has left. */
final class ChannelTimer {
  private ChannelTimer() {}

  /** Runs a task on the event loop, unless the channel closes before. From any thread. */
  static void start(Channel channel, long delayMs, Runnable task) {
    Future<?> timer = channel.eventLoop().schedule(task, delayMs, TimeUnit.MILLISECONDS);
    ChannelFutureListener cancel = closed -> timer.cancel(false);
    channel.closeFuture().addListener(cancel);
    timer.addListener(over -> channel.closeFuture().removeListener(cancel));
  }
}
