package dev.ritsem.broker.http;

import dev.ritsem.base.concurrent.PeriodicTask;
import dev.ritsem.base.limit.SharedBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The events of one connection. Every quarter of a minute it sends a comment, which shows a lost
 * client, and checks the login again.
 */
final class ChannelEventStream implements EventStream {
  static final long CHECK_S = 15;

  private static final byte[] COMMENT = ":\n\n".getBytes(StandardCharsets.UTF_8);

  private final Channel channel;
  private final Executor workers;
  private final SharedBudget<String>.Claim memory;
  private final BooleanSupplier mayStay;

  /** Whether the client had received enough at the last check. On the event loop. */
  private boolean wasReady = true;

  /**
   * @param memory gets the bytes that are not sent yet
   * @param mayStay whether the user may still log in; may block
   */
  ChannelEventStream(
      Channel channel,
      Executor workers,
      SharedBudget<String>.Claim memory,
      BooleanSupplier mayStay) {
    this.channel = channel;
    this.memory = memory;
    this.workers = workers;
    this.mayStay = mayStay;
  }

  /** Starts to send. On the event loop. */
  void begin(HttpReply.Events events) {
    ScheduledFuture<?> checks =
        channel
            .eventLoop()
            .scheduleWithFixedDelay(
                PeriodicTask.of("check an event stream", this::check),
                CHECK_S,
                CHECK_S,
                TimeUnit.SECONDS);
    channel
        .closeFuture()
        .addListener(closed -> {
          checks.cancel(false);
          memory.release();
        });
    run(() -> events.begin().accept(this));
  }

  private void check() {
    boolean ready = channel.isWritable();
    if (!ready && !wasReady) {
      var _ = channel.close();
      return;
    }
    wasReady = ready;
    var _ = write(Unpooled.wrappedBuffer(COMMENT));
    run(this::checkLogin);
  }

  private void checkLogin() {
    if (!mayStay.getAsBoolean()) {
      var _ = channel.close();
    }
  }

  @Override
  public void send(String name, byte[] json) {
    var _ =
        write(
            Unpooled.wrappedBuffer(
                ("event: " + name + "\ndata: ").getBytes(StandardCharsets.UTF_8),
                json,
                "\n\n".getBytes(StandardCharsets.UTF_8)));
  }

  @Override
  public void send(byte[] events, Runnable next) {
    write(Unpooled.wrappedBuffer(events))
        .addListener(sent -> {
          if (sent.isSuccess()) {
            run(next);
          }
        });
  }

  private ChannelFuture write(ByteBuf bytes) {
    int size = bytes.readableBytes();
    memory.add(size);
    return channel
        .writeAndFlush(new DefaultHttpContent(bytes))
        .addListener(sent -> memory.add(-size));
  }

  @Override
  public boolean isReady() {
    return channel.isWritable();
  }

  @Override
  public boolean isClosed() {
    return !channel.isActive();
  }

  @Override
  public void onClose(Runnable task) {
    channel.closeFuture().addListener(closed -> task.run());
  }

  @Override
  public void later(Duration delay, Runnable task) {
    if (!isClosed()) {
      ChannelTimer.start(channel, delay.toMillis(), () -> run(task));
    }
  }

  private void run(Runnable task) {
    if (isClosed()) {
      return;
    }
    try {
      workers.execute(task);
    } catch (RejectedExecutionException e) {
      // The node is busy or stopping: the client connects again.
      var _ = channel.close();
    }
  }

  @Override
  public void end() {
    channel
        .writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT)
        .addListener(ChannelFutureListener.CLOSE);
  }
}
