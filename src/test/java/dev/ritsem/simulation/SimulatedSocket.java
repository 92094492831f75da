package dev.ritsem.simulation;

import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.wire.transport.ConnectionMemory;
import dev.ritsem.wire.transport.FrameConnection;
import dev.ritsem.wire.transport.RequestMemory;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

/**
 * A broker's end of a client's socket: a real {@link FrameConnection} that competes for the {@link
 * RequestMemory}. Its frames are zeros, and each stands for a request.
 */
final class SimulatedSocket implements FrameConnection.Receiver {
  static final int FRAME_BYTES_MAX = 1 << 20;

  private static final byte[] ZEROS = new byte[32_768];

  private final String user;
  private final Random random;
  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final ConnectionMemory memory;
  private final Deque<Request> unread = new ArrayDeque<>();
  private final List<Request> pending = new ArrayList<>();

  /** How many bytes of the oldest unread frame, with its length, the broker has taken. */
  private int takenBytes;

  /** One frame, from its arrival to its response. */
  final class Request {
    private final int length;
    private final int sentBytes;
    private final Consumer<Request> handle;
    private final Runnable hangUp;

    private Request(int length, int sentBytes, Consumer<Request> handle, Runnable hangUp) {
      this.length = length;
      this.sentBytes = sentBytes;
      this.handle = handle;
      this.hangUp = hangUp;
    }

    /** A request keeps its memory until its response, also if the socket has closed. */
    void answered() {
      if (pending.remove(this)) {
        memory.release(length);
      }
    }
  }

  /**
   * @param evicted runs before the socket is closed for the fair shares of others
   */
  SimulatedSocket(BrokerProcess process, RequestMemory requests, String user, Runnable evicted) {
    this.user = user;
    this.random = process.cluster().random();
    this.memory = new ConnectionMemory(requests);
    FrameConnection connection =
        new FrameConnection(
            channel.eventLoop(),
            process.machine().clock(),
            FRAME_BYTES_MAX,
            memory,
            this,
            reason -> {});
    connection.attach(channel, null);
    memory.ofKnown(user, new SharedBudget<String>(Long.MAX_VALUE).claim(user, 0, () -> {}));
    memory.evictIfUnfair(reason -> {
      evicted.run();
      connection.drop(reason);
    });
    connection.resumeReading();
  }

  /**
   * @param handle runs when the frame has been read
   * @param hangUp runs if the socket closes before the response
   */
  void send(int length, Consumer<Request> handle, Runnable hangUp) {
    unread.add(new Request(length, length, handle, hangUp));
  }

  /** Sends all of a frame but its last byte. */
  void sendIncomplete(int length) {
    unread.add(new Request(length, length - 1, request -> {}, () -> {}));
  }

  String user() {
    return user;
  }

  boolean isOpen() {
    return channel.isOpen();
  }

  boolean hasUnread() {
    return !unread.isEmpty();
  }

  long unreadBytes() {
    return unread.stream().mapToLong(request -> request.length).sum();
  }

  long pendingBytes() {
    return pending.stream().mapToLong(request -> request.length).sum();
  }

  /** Does what the event loop would do next for this socket; returns whether there was anything. */
  boolean step() {
    if (channel.hasPendingTasks()) {
      channel.runPendingTasks();
      return true;
    }
    Request next = unread.peek();
    int left = next == null ? 0 : Integer.BYTES + next.sentBytes - takenBytes;
    if (next == null || left == 0 || !isOpen() || !channel.config().isAutoRead()) {
      return false;
    }
    ByteBuf bytes =
        takenBytes == 0
            ? Unpooled.copyInt(next.length)
            : Unpooled.wrappedBuffer(ZEROS, 0, Math.min(left, 1 + random.nextInt(ZEROS.length)));
    takenBytes += bytes.readableBytes();
    channel.writeInbound(bytes);
    return true;
  }

  @Override
  public void onFrame(ByteBuf holder, int start, int length) {
    Request request = unread.remove();
    takenBytes = 0;
    memory.reserve(length);
    pending.add(request);
    request.handle.accept(request);
  }

  @Override
  public void onClosed(String reason) {
    List<Request> lost = new ArrayList<>(pending);
    lost.addAll(unread);
    unread.clear();
    lost.forEach(request -> request.hangUp.run());
  }

  /** The client closes the socket. */
  void close() {
    var _ = channel.finishAndReleaseAll();
  }
}
