package dev.ritsem.wire.transport;

import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.OperationLimit;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A few threads that own sockets. A node has one set: the actors that own the logs run there as
 * well (see {@code EventLoopsSetup}), so it is made before the actor system and ends after it. The
 * clients of an actor system share another.
 */
public final class EventLoops {
  private static final int LOOPS_MAX = 64;

  /** What the work on ordinary batches may take without being charged. */
  private static final int BATCH_BYTES_OF_A_LOOP = 8 << 20;

  /** How many loops a node has. */
  public static final Setting<Integer> NUM_NETWORK_THREADS =
      Setting.ofInt("num.network.threads", 0)
          .between(0, LOOPS_MAX)
          .unit("threads")
          .documentation(
              "Number of event loop threads, which own the sockets and logs and process requests"
                  + " to completion. 0: one thread per two cores, but at most one per 64 MB of heap.")
          .build();

  private final MultiThreadIoEventLoopGroup group;
  private final DirectPool allocator;
  private final List<EventLoop> loops = new ArrayList<>();

  /** One loop beside the others; made with its first use. */
  private @Nullable MultiThreadIoEventLoopGroup aside;

  /** The same, for the sockets of listeners. */
  private @Nullable MultiThreadIoEventLoopGroup acceptor;

  /** A connection that names the loop on which {@link #group} registers it. */
  public interface Placed {
    /** In {@link #executors}. */
    int loopIndex();
  }

  private EventLoops(int count, String name, boolean daemon) {
    this.group = group(count, name, daemon);
    this.allocator = DirectPool.take(count);
    group.terminationFuture().addListener(_ -> allocator.giveBack());
    for (EventExecutor loop : group) {
      loops.add((EventLoop) loop);
    }
  }

  private MultiThreadIoEventLoopGroup group(int count, String name, boolean daemon) {
    return new MultiThreadIoEventLoopGroup(
        count, new DefaultThreadFactory(name, daemon), ClosingIoHandler.factory()) {
      @Override
      protected IoEventLoop newChild(Executor thread, IoHandlerFactory sockets, Object... rest) {
        return new PollingEventLoop(this, thread, sockets);
      }

      @Override
      public ChannelFuture register(Channel channel) {
        return (channel instanceof Placed placed ? loops.get(placed.loopIndex()) : next())
            .register(channel);
      }
    };
  }

  /** A node's loops, with the number of {@code num.network.threads}. */
  public static EventLoops of(Settings settings) {
    return of(settings.get(NUM_NETWORK_THREADS));
  }

  /**
   * A node's loops.
   *
   * @param count 0 for one per two cores: a loop that does everything for a request needs no pool
   *     behind it, and the kernel's share of the work and the compiler want cores too
   */
  public static EventLoops of(int count) {
    int usual =
        usualCount(
            Runtime.getRuntime().availableProcessors(), OperationLimit.ORDINARY_BATCHES.bytes());
    return new EventLoops(Math.min(LOOPS_MAX, count == 0 ? usual : count), "ritsem-loop", false);
  }

  /** No more than can work on batches at once within so many bytes. */
  static int usualCount(int cores, long bytes) {
    return (int) Math.max(1, Math.min(cores / 2, bytes / BATCH_BYTES_OF_A_LOOP));
  }

  /** Loops for all clients of an application. */
  public static EventLoops ofApplication() {
    return ofClients(
        applicationCount(
            Runtime.getRuntime().availableProcessors(), OperationLimit.ORDINARY_BATCHES.bytes()));
  }

  /** Two, or half as many as a node would have, because the application needs cores too. */
  static int applicationCount(int cores, long bytes) {
    return Math.max(Math.min(2, cores), usualCount(cores, bytes) / 2);
  }

  /** Loops for clients. Their threads do not keep the JVM alive. */
  public static EventLoops ofClients(int count) {
    return new EventLoops(count, "ritsem-client", true);
  }

  /** The loops, each a single-threaded executor; always in the same order. */
  public List<EventLoop> executors() {
    return List.copyOf(loops);
  }

  /** All loops together: each task goes to the next one. */
  public ScheduledExecutorService timers() {
    return group;
  }

  /** An event loop for rare, small tasks that must not wait behind records. */
  public synchronized EventLoop aside() {
    if (aside == null) {
      aside = group(1, "ritsem-aside", false);
    }
    return (EventLoop) aside.iterator().next();
  }

  /** An event loop that only accepts connections. It ends after those that serve them. */
  public synchronized EventLoop acceptor() {
    if (acceptor == null) {
      acceptor = group(1, "ritsem-acceptor", false);
    }
    return (EventLoop) acceptor.iterator().next();
  }

  /** The memory of everything that goes through these sockets. */
  public ByteBufAllocator allocator() {
    return allocator;
  }

  /** For a connection that may be on any loop. */
  public EventLoopGroup group() {
    return group;
  }

  /** Stops the event loops; queued tasks still run, until the timeout. */
  public synchronized CompletionStage<Void> close(Duration timeout) {
    return closeAfter(closeAfter(close(group, timeout), acceptor, timeout), aside, timeout);
  }

  private static CompletionStage<Void> closeAfter(
      CompletionStage<Void> closed, @Nullable EventLoopGroup beside, Duration timeout) {
    return beside == null ? closed : closed.thenCompose(first -> close(beside, timeout));
  }

  /**
   * Closes the sockets of event loops, and ends them; queued tasks still run, until the timeout.
   */
  public static CompletionStage<Void> close(EventLoopGroup group, Duration timeout) {
    CompletableFuture<Void> closed = new CompletableFuture<>();
    group
        .shutdownGracefully(0, timeout.toMillis(), TimeUnit.MILLISECONDS)
        .addListener(future -> closed.complete(null));
    return closed;
  }
}
