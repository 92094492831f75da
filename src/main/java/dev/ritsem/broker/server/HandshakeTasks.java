package dev.ritsem.broker.server;

import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.concurrent.HeapExhaustion;
import dev.ritsem.wire.transport.ClientNetwork;
import dev.ritsem.wire.transport.CompactingSslHandler;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundInvoker;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;
import java.net.InetAddress;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongConsumer;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the tasks of a TLS handshake on other threads, and keeps the socket from being read
 * meanwhile: Netty would buffer all that arrives. Stands between the socket and TLS, which asks for
 * more bytes even if automatic reading is off. Used on the connection's event loop.
 *
 * <p>Addresses take turns, because a client can send certificates that are slow to check.
 *
 * <p>The event loop must not call the engine while a task runs, because the task holds the engine's
 * lock.
 */
public final class HandshakeTasks extends ChannelDuplexHandler implements Executor {
  private static final Logger log = LoggerFactory.getLogger(HandshakeTasks.class);

  private final Channel channel;
  private final ClientNetwork client;
  private final HandshakeTurns blocking;
  private ChannelOutboundInvoker reader;
  private long receivedBytes;
  private int unfinished;
  private Runnable afterEach = () -> {};
  private boolean isEstablished;

  /** Whether the latest task still waits for the event loop to return from TLS. */
  private boolean isHeldBack;

  /** Of the latest task. Those before it have begun. */
  private FairExecutor.@Nullable Place place;

  /** Of a connection that has closed during a task. Is freed when no task is unfinished. */
  private @Nullable SSLEngine abandoned;

  public HandshakeTasks(Channel channel, InetAddress client, HandshakeTurns blocking) {
    this.client = ClientNetwork.of(client);
    this.channel = channel;
    this.reader = channel;
    this.blocking = blocking;
  }

  /**
   * Creates the handler of TLS whose tasks are run here.
   *
   * @param memory holds so many more bytes, or fewer if it is negative
   */
  public CompactingSslHandler newTls(SSLEngine engine, LongConsumer memory) {
    Tls tls = new Tls(engine, memory);
    tls.handshakeFuture().addListener(handshake -> isEstablished = handshake.isSuccess());
    return tls;
  }

  /**
   * After the handshake, the JDK's engine has tasks only if the client begins another one with TLS
   * 1.2. That closes the connection, as in Kafka. BoringSSL refuses it by itself.
   */
  @Override
  public void execute(Runnable task) {
    if (isEstablished) {
      throw new RejectedExecutionException("TLS renegotiation is not supported");
    }
    if (isHeldBack) {
      // If a task results from a write, Netty polls the engine until the task is done.
      throw new RejectedExecutionException("the client sent a TLS handshake message too early");
    }
    if (!channel.isOpen()) {
      return;
    }
    FairExecutor.Place next = blocking.place(client, receivedBytes);
    place = next;
    unfinished++;
    isHeldBack = true;
    // The connection turns it on again, at the latest after the handshake.
    channel.config().setAutoRead(false);
    // Netty may still call the engine before it returns.
    channel.eventLoop().execute(() -> submit(task, next));
  }

  private void submit(Runnable task, Executor threads) {
    isHeldBack = false;
    try {
      threads.execute(() -> {
        try {
          task.run();
        } finally {
          channel.eventLoop().execute(this::finished);
        }
      });
    } catch (RejectedExecutionException stopped) {
      log.debug("Closing the connection from {}: the listener has stopped", client, stopped);
      var _ = channel.close();
    }
  }

  /** Sets what runs on the event loop after each task. */
  public void afterEach(Runnable listener) {
    afterEach = listener;
  }

  /** Whether a task waits or runs. */
  public boolean areUnfinished() {
    return unfinished > 0;
  }

  /** Hides the read after each task from later handlers, which would take it as a demand. */
  public void readFrom(ChannelHandlerContext tls) {
    reader = tls;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    channel.closeFuture().addListener(closed -> dropWaitingTask());
  }

  private void dropWaitingTask() {
    if (place != null && place.leave()) {
      unfinished--;
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    receivedBytes += ((ByteBuf) bytes).readableBytes();
    context.fireChannelRead(bytes);
  }

  private void finished() {
    unfinished--;
    if (channel.isOpen()) {
      afterEach.run();
      reader.read();
    } else if (unfinished == 0) {
      ReferenceCountUtil.release(abandoned);
      abandoned = null;
    }
  }

  @Override
  public void read(ChannelHandlerContext context) {
    if (unfinished == 0) {
      context.read();
    }
  }

  /**
   * Netty's handler leaves the engine alone during a task when it reads, flushes or times out, but
   * not when the connection ends. Such a connection ends without a TLS alert.
   */
  private final class Tls extends CompactingSslHandler {
    Tls(SSLEngine engine, LongConsumer memory) {
      super(engine, HandshakeTasks.this, memory);
    }

    /** The handshake can succeed just before its last task is counted as finished. */
    private boolean isEngineBusy() {
      return areUnfinished() && !isEstablished;
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) throws Exception {
      if (isEngineBusy()) {
        var _ = context.close(promise);
      } else {
        super.close(context, promise);
      }
    }

    /** A TCP socket cannot disconnect without closing. */
    @Override
    public void disconnect(ChannelHandlerContext context, ChannelPromise promise) throws Exception {
      close(context, promise);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) throws Exception {
      if (isEngineBusy()) {
        // On removal, Netty would pass these bytes on as if they were decrypted.
        internalBuffer().skipBytes(actualReadableBytes());
        context.fireChannelInactive();
      } else {
        super.channelInactive(context);
      }
    }

    /** Netty fails the handshake here, and releases the engine. */
    @Override
    public void handlerRemoved0(ChannelHandlerContext context) throws Exception {
      if (isEngineBusy()) {
        abandoned = ReferenceCountUtil.retain(engine());
      }
      super.handlerRemoved0(context);
    }

    /** A task can fail after the connection's handlers are gone. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) throws Exception {
      if (context.isRemoved()) {
        HeapExhaustion.report(cause);
        log.debug(
            "The TLS handshake of a closed connection from {} failed: {}",
            client,
            cause.toString());
      } else {
        super.exceptionCaught(context, cause);
      }
    }
  }
}
