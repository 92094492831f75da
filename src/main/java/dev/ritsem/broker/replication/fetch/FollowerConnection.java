package dev.ritsem.broker.replication.fetch;

import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.Waiter;
import dev.ritsem.base.time.Clock;
import dev.ritsem.wire.record.RecordsSlice;
import dev.ritsem.wire.transport.FrameConnection;
import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A follower's connection to this leader: a {@link FollowerFetchSession} with its socket. On the
 * connection's event loop.
 */
final class FollowerConnection implements FrameConnection.Receiver, FollowerConnectionPort {
  /**
   * Runs of records up to here are copied behind their frame's header, which saves a system call
   * and the follower a wake-up for the header alone; longer ones go from the file to the socket.
   */
  private static final int COPIED_BYTES_MAX = 32_768;

  /**
   * Replication is not charged on so many connections of a follower. A real one fetches a partition
   * through only one, but an impostor could through all.
   */
  private static final int UNCHARGED_CONNECTIONS = 4;

  private final int number;
  private final FrameConnection connection;
  private final EventLoop loop;
  private final FollowerFetchSession session;

  /** Done once this connection and those before it have ended, as far as partitions see. */
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  private CompletableFuture<Void> earlierEnded = CompletableFuture.completedFuture(null);
  private @Nullable Runnable onEnd;
  private boolean open;
  private boolean closed;

  FollowerConnection(
      FollowerId follower,
      int number,
      FrameConnection connection,
      FollowerFetchTargets source,
      ReplicationThrottle throttle,
      Clock clock) {
    this.number = number;
    this.connection = connection;
    this.loop = connection.eventLoop();
    this.session = new FollowerFetchSession(follower, source, this, throttle, clock);
  }

  /**
   * Opens the session once the follower's earlier connection has ended.
   *
   * @param earlier null if there is none
   * @param onOpen run before the session's first frame
   * @param onClose run with the end of this connection
   */
  void begin(@Nullable FollowerConnection earlier, Runnable onOpen, Runnable onClose) {
    onEnd = onClose;
    if (earlier == null) {
      open(onOpen);
      return;
    }
    earlierEnded = earlier.ended;
    earlier.loop.execute(() -> earlier.close("the follower has reconnected"));
    Callbacks.logFailure(earlierEnded.thenRun(() -> loop.execute(() -> open(onOpen))));
  }

  private void open(Runnable onOpen) {
    if (!closed) {
      open = true;
      onOpen.run();
      session.onOpened();
    }
  }

  // Events of the connection.

  @Override
  // A fault of one session must not go to others of the loop.
  public void onFrame(ByteBuf holder, int start, int length) {
    if (!open) {
      close("received a frame before the handshake completed");
      return;
    }
    try {
      session.onFrame(holder.nioBuffer(start, length));
    } catch (PeerProtocolException e) {
      close(String.valueOf(e.getMessage()));
    } catch (RuntimeException e) {
      close("failed to process a frame from the follower: " + e);
    }
  }

  @Override
  public void onReadComplete() {
    session.onReadComplete();
  }

  @Override
  public void onWritable() {
    session.onWritable();
  }

  @Override
  public void onClosed(String reason) {
    closed = true;
    session.onClosed();
    if (onEnd != null) {
      onEnd.run();
    }
    Callbacks.logFailure(earlierEnded.thenRun(() -> ended.complete(null)));
  }

  // Called by the session.

  @Override
  public boolean isWritable() {
    return connection.channel().isWritable();
  }

  @Override
  public void send(long fetchId, FollowerFetchResponse answer) {
    RecordsSlice records = answer.payload();
    int headerBytes = PeerFrame.LENGTH_BYTES + PeerFrame.TO_FOLLOWER_BYTES_MAX;
    if (records.sizeInBytes() > COPIED_BYTES_MAX) {
      connection.sender().write(headerBytes, to -> PeerFrame.writeAnswer(to, fetchId, answer));
      connection.sender().transfer(records);
      return;
    }
    try {
      connection
          .sender()
          .write(
              headerBytes + records.sizeInBytes(),
              to -> {
                PeerFrame.writeAnswer(to, fetchId, answer);
                copy(records, to);
              });
    } catch (UncheckedIOException e) {
      close("records cannot be read: " + e.getCause());
    } finally {
      records.release();
    }
  }

  private static void copy(RecordsSlice records, ByteBuffer to) {
    try {
      records.copyTo(to, 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void sendPing() {
    connection.send(PeerFrame.LENGTH_BYTES + PeerFrame.PING_BYTES, PeerFrame::writePing);
  }

  @Override
  public void charge(long moreBytes) {
    connection.charge(moreBytes);
  }

  @Override
  public boolean chargesReplication() {
    return number >= UNCHARGED_CONNECTIONS;
  }

  @Override
  public void execute(Runnable task) {
    try {
      loop.execute(() -> runTask(task));
    } catch (RejectedExecutionException e) {
      // The node is stopping and its loops have ended, and with them this connection.
    }
  }

  @Override
  public Waiter after(long delayMs, Runnable task) {
    ScheduledFuture<?> scheduled =
        loop.schedule(() -> runTask(task), delayMs, TimeUnit.MILLISECONDS);
    return () -> scheduled.cancel(false);
  }

  // As in onFrame.
  private void runTask(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException e) {
      close("failed to respond to the follower: " + e);
    }
  }

  @Override
  public void close(String reason) {
    connection.close(reason);
  }
}
