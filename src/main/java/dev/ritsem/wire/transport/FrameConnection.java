package dev.ritsem.wire.transport;

import dev.ritsem.base.concurrent.HeapExhaustion;
import dev.ritsem.base.time.Clock;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.nio.AbstractNioChannel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.jspecify.annotations.Nullable;

/**
 * One end of a TCP connection that carries frames in both directions, accepted or dialled. Its
 * {@link Receiver} gets the frames; another one can take over, which is how a connection begins
 * with authentication or changes its protocol.
 *
 * <p>The socket is read exactly while the receiver wants frames and there is memory for them: then
 * the socket's own flow control holds the other side back. All that one turn of the event loop
 * sends leaves with one flush.
 *
 * <p>Used on its event loop, but for {@link #execute}, {@link #send} and {@link #close}.
 */
public final class FrameConnection extends ChannelInboundHandlerAdapter
    implements FrameAssembler.Receiver, RequestMemory.Paused {
  /** Gets what comes through a connection, on its event loop. */
  public interface Receiver {
    /** A dialled connection is open and, if required, authenticated. */
    default void onOpened() {}

    /** A dialled connection's session ends after this time; comes before {@link #onOpened}. */
    default void onSession(long lifetimeMs) {}

    /** One side does not accept the credentials of the other. The connection is then closed. */
    default void onRejected(AuthenticationException failure) {}

    /** Whether another frame is welcome now. If not, {@link #resumeReading} is called later. */
    default boolean wantsFrames() {
      return true;
    }

    /**
     * Takes one frame, without its length.
     *
     * @param holder the buffer in which it lies; retain it to use the bytes later
     * @param start where in the holder it begins
     */
    void onFrame(ByteBuf holder, int start, int length);

    /** All that had arrived was given to {@link #onFrame}. */
    default void onReadComplete() {}

    /** The other side has taken enough for more to be written. */
    default void onWritable() {}

    /** The connection, or the attempt to make it, has ended; called once. */
    void onClosed(String reason);
  }

  /** 16 KB/s: slower is not a slow network but a held place. */
  private static final long SLOWEST_BYTES_PER_MS = 16;

  private final Clock clock;
  private final EventLoop firstLoop;
  private final Consumer<String> faults;
  private final FrameAssembler frames;
  private Receiver receiver;

  /** Decides whether the socket may be read. */
  private final ConnectionMemory memory;

  private @Nullable Channel channel;
  private @Nullable FrameSender sender;
  private boolean reading;

  /** Promised to be resumed by {@link #memory}; nothing is read until then. */
  private boolean pausedForMemory;

  /** Why this side has closed the connection; null if it has not. */
  private @Nullable String closeReason;

  private boolean ended;
  private long lastReadNanos;

  /**
   * When the frame that is not complete began, without the time in which the socket was not read; 0
   * if there is none.
   */
  private long frameStartNanos;

  /** When the socket was read again after a pause. */
  private long readingSinceNanos;

  private long pausedSinceNanos;

  /**
   * A connection that was accepted.
   *
   * @param memory of its frames
   * @param faults gets the reason whenever this side closes the connection for one
   */
  public FrameConnection(
      EventLoop loop,
      Clock clock,
      int frameBytesMax,
      ConnectionMemory memory,
      Receiver receiver,
      Consumer<String> faults) {
    this.firstLoop = loop;
    this.clock = clock;
    this.memory = memory;
    this.frames = new FrameAssembler(frameBytesMax, memory, this);
    this.receiver = receiver;
    this.faults = faults;
    this.lastReadNanos = clock.nanoTime();
    this.readingSinceNanos = lastReadNanos;
  }

  /** A connection that is going to be {@link BrokerConnector#dial dialled}. */
  public FrameConnection(EventLoop loop, Clock clock, int frameBytesMax, Receiver receiver) {
    this(loop, clock, frameBytesMax, ConnectionMemory.unlimited(), receiver, reason -> {});
  }

  /**
   * Sets the channel of the connection, and adds TLS, for either side.
   *
   * @param encryption null without TLS
   */
  public void attach(Channel open, @Nullable ChannelHandler encryption) {
    channel = open;
    sender = new FrameSender(open, memory);
    if (encryption == null) {
      open.config().setRecvByteBufAllocator(new ReadingAllocator(frames));
    } else {
      open.pipeline().addLast(encryption);
    }
    open.pipeline().addLast(this);
  }

  /**
   * Gives all further frames to another receiver. They count no longer as requests: the socket is
   * read even without memory for these, which may be held by requests that wait for just what comes
   * here.
   */
  public void handTo(Receiver next, int frameBytesMax) {
    frames.allow(frameBytesMax);
    memory.neverWait();
    receiver = next;
  }

  /** The receiver holds more bytes, or fewer if it is negative. May close the connection. */
  public void charge(long moreBytes) {
    if (!ended) {
      memory.lastingObjects(moreBytes);
    }
  }

  /** Allows frames of another length from the next one on. */
  public void allowFrames(int bytesMax) {
    frames.allow(bytesMax);
  }

  /** Authenticates this side before the receiver gets the connection. */
  void authenticate(
      ConnectionSecurity security, BrokerAddress broker, @Nullable AgreedVersions versions) {
    Authentication first = new Authentication(this, receiver, versions);
    receiver = first;
    first.begin(security, broker);
  }

  void handTo(Receiver next) {
    receiver = next;
  }

  public Channel channel() {
    if (channel == null) {
      throw new IllegalStateException("the connection is not open");
    }
    return channel;
  }

  public EventLoop eventLoop() {
    return channel == null ? firstLoop : channel.eventLoop();
  }

  /** The sender of frames; available once the connection is open. */
  public FrameSender sender() {
    if (sender == null) {
      throw new IllegalStateException("the connection is not open");
    }
    return sender;
  }

  /** Runs a task on the event loop: at once if this is it. Dropped if the loops have ended. */
  public void execute(Runnable task) {
    EventLoop loop = eventLoop();
    if (loop.inEventLoop()) {
      task.run();
      return;
    }
    try {
      loop.execute(task);
    } catch (RejectedExecutionException e) {
      // The loops have ended, and the connection with them.
    }
  }

  /**
   * Sends a frame, from any thread.
   *
   * @param bytesMax how many bytes it may take, with its length
   * @param frame puts them, from the buffer's position on
   */
  public void send(int bytesMax, Consumer<ByteBuffer> frame) {
    execute(() -> {
      if (sender != null && !ended) {
        sender.write(bytesMax, frame);
      }
    });
  }

  /**
   * Moves the connection to another loop, where everything about it happens from then on. The other
   * side must not send anything meanwhile.
   *
   * @param then run there, once it has arrived
   */
  public void moveTo(EventLoop loop, Runnable then) {
    Channel moving = channel();
    // The bytes of this turn are still being processed.
    moving
        .eventLoop()
        .execute(() ->
            moving
                .deregister()
                .addListener(left -> loop.register(moving).addListener(arrived -> then.run())));
  }

  // Events of the channel.

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    reading = true;
    if (ended) {
      ((ByteBuf) message).release();
      return;
    }
    sender().flushComes();
    try {
      frames.onBytes((ByteBuf) message);
    } catch (FrameAssembler.FrameLengthException e) {
      close(String.valueOf(e.getMessage()));
    }
    if (frames.hasBacklog() || (!ended && !memoryAllows(0))) {
      // The other reads of this turn could be as large as all before.
      readIf(false, channel());
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    reading = false;
    lastReadNanos = clock.nanoTime();
    if (!frames.midFrame()) {
      frameStartNanos = 0;
    } else if (frameStartNanos == 0) {
      frameStartNanos = lastReadNanos;
    }
    receiver.onReadComplete();
    if (!ended) {
      adaptReading();
      sender().flush();
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (context.channel().isWritable()) {
      // Netty calls this inside of a flush, which may be in the middle of a frame.
      context.executor().execute(this::onWritable);
    } else {
      adaptReading();
    }
  }

  private void onWritable() {
    if (!ended) {
      receiver.onWritable();
      resumeReading();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    end("the peer closed the connection");
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (ClientTls.isRejection(cause.getCause())) {
      receiver.onRejected(
          new SslAuthenticationException(BrokerConnector.reason(cause), cause.getCause()));
    }
    if (cause instanceof IOException) {
      // The peer has closed the connection, or a file was shorter than expected: no response is
      // possible.
      closeReason = closeReason == null ? "connection error: " + cause.getMessage() : closeReason;
      closeChannel();
    } else {
      close("the connection failed: " + cause);
    }
  }

  // Reading.

  @Override
  public boolean wantsFrames() {
    return closeReason == null && receiver.wantsFrames();
  }

  @Override
  public boolean hasMemory(int more) {
    return memory.hasSlack(more) || memoryAllows(more);
  }

  @Override
  public void onFrame(ByteBuf holder, int start, int length) {
    frameStartNanos = 0;
    receiver.onFrame(holder, start, length);
    // Now the request counts, for the decision whether another connection may finish its frame.
    memory.frameEnded(this);
  }

  private void adaptReading() {
    Channel open = channel();
    boolean wanted = !ended && !frames.hasBacklog() && wantsFrames() && memoryAllows(0);
    readIf(wanted, open);
  }

  private void readIf(boolean wanted, Channel open) {
    if (open.config().isAutoRead() == wanted) {
      return;
    }
    long now = clock.nanoTime();
    if (wanted) {
      readingSinceNanos = now;
      frameStartNanos += frameStartNanos == 0 ? 0 : now - pausedSinceNanos;
    } else {
      pausedSinceNanos = now;
    }
    open.config().setAutoRead(wanted);
  }

  private boolean memoryAllows(int more) {
    if (!pausedForMemory) {
      pausedForMemory = !memory.mayRead(this, frames.midFrame(), more);
    }
    return !pausedForMemory;
  }

  /** There is memory again. Called from any thread. */
  @Override
  public void resume() {
    eventLoop()
        .execute(() -> {
          pausedForMemory = false;
          resumeReading();
        });
  }

  /** The receiver may want frames again, or want none now. */
  public void resumeReading() {
    if (ended || channel == null) {
      return;
    }
    if (reading) {
      if (!wantsFrames()) {
        readIf(false, channel);
      }
      return;
    }
    resumeFrames();
    adaptReading();
  }

  // No handler of the channel gets this exception, and the rest of what was read is lost.
  private void resumeFrames() {
    try {
      frames.resume();
    } catch (FrameAssembler.FrameLengthException e) {
      close(String.valueOf(e.getMessage()));
    } catch (RuntimeException | Error e) {
      HeapExhaustion.report(e);
      close("the connection failed: " + e);
    }
  }

  /** Whether nothing that came waits for {@link #resumeReading}, and the socket is read. */
  public boolean isReading() {
    return !frames.hasBacklog() && channel().config().isAutoRead();
  }

  public long lastReadNanos() {
    return lastReadNanos;
  }

  /**
   * Whether a frame has begun and makes no progress: no bytes for that time, or less than 16 KB/s.
   */
  public boolean isStalled(long nowNanos, long stallMsMax) {
    if (frameStartNanos == 0 || !channel().config().isAutoRead()) {
      return false;
    }
    long silentMs =
        TimeUnit.NANOSECONDS.toMillis(nowNanos - Math.max(lastReadNanos, readingSinceNanos));
    long frameMs = TimeUnit.NANOSECONDS.toMillis(nowNanos - frameStartNanos);
    return silentMs > stallMsMax
        || frameMs > 2 * stallMsMax + frames.lengthInProgress() / SLOWEST_BYTES_PER_MS;
  }

  // Ends.

  /**
   * Closes the connection for a reason after the written data was sent, or cancels the attempt to
   * connect. The receiver is notified afterwards.
   */
  public void close(String reason) {
    execute(() -> {
      if (!isClosed()) {
        closeReason = reason;
        faults.accept(reason);
        close();
      }
    });
  }

  /**
   * Closes the connection {@linkplain #closeAtOnce at once} for a reason, also if it is closing
   * already. From any thread.
   */
  public void drop(String reason) {
    execute(() -> {
      if (!isClosed()) {
        closeReason = reason;
        faults.accept(reason);
      }
      if (!ended) {
        closeAtOnce(channel());
      }
    });
  }

  /**
   * Closes a channel, and frees what the other side has not read yet. TLS would try to send it for
   * some seconds. From any thread.
   */
  public static void closeAtOnce(Channel open) {
    // Behind the handler of TLS.
    ChannelHandlerContext first = open.pipeline().firstContext();
    var _ = first == null ? open.close() : first.close();
  }

  /** Closes the connection after the written data was sent. On the event loop. */
  public void close() {
    if (sender != null && !ended) {
      sender.flush();
    }
    if (channel == null) {
      eventLoop().execute(() -> end("the connection was aborted"));
    } else {
      closeChannel();
    }
  }

  /** Ends a connection for the other side without the event loop. From any thread. */
  public static void hangUp(Channel open) throws IOException {
    if (open.unsafe() instanceof AbstractNioChannel.NioUnsafe nio
        && nio.ch() instanceof SocketChannel socket) {
      socket.shutdownOutput().shutdownInput();
    }
  }

  private void closeChannel() {
    if (channel != null) {
      var _ = channel.close();
    }
  }

  /** Notifies the receiver of the end, once. */
  private void end(String reason) {
    if (ended) {
      return;
    }
    ended = true;
    if (pausedForMemory) {
      memory.forget(this);
    }
    frames.close();
    memory.frameEnded(this);
    memory.end();
    if (sender != null) {
      sender.close();
    }
    receiver.onClosed(closeReason == null ? reason : closeReason);
  }

  boolean isClosed() {
    return ended || closeReason != null;
  }
}
