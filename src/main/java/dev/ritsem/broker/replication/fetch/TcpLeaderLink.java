package dev.ritsem.broker.replication.fetch;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.concurrent.Waiter;
import dev.ritsem.wire.transport.BrokerAddress;
import dev.ritsem.wire.transport.FrameConnection;
import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import java.nio.ByteBuffer;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The link to one leader's broker: a {@link LeaderLinkCore} and its current connection. Stays on
 * one event loop.
 */
final class TcpLeaderLink implements LinkTransport {
  private static final Logger log = LoggerFactory.getLogger(TcpLeaderLink.class);

  private static final int CONNECT_MS_MAX = 2_000;

  private final TcpPeerLinks.Parts parts;
  private final BrokerId leader;

  /** Which of the links to this leader it is. */
  private final int number;

  private final EventLoop loop;
  private final LeaderLinkCore core;

  /** The current connection or attempt; null between them. */
  private @Nullable Connection connection;

  /** The last logged cause of a missing connection; empty after a successful one. */
  private String lastFailure = "";

  /** Null while the connection works, or none was tried. */
  private volatile @Nullable Outage outage;

  /** Failed attempts in a row, in nanoseconds of the clock. */
  private record Outage(long since, long lastFailureAt) {
    /** Longer than an attempt and the pause after it; then the link is not needed any more. */
    private static final long BETWEEN_FAILURES_NANOS = TimeUnit.SECONDS.toNanos(4);

    private static final long CONFIRMED_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    boolean lasts(long now) {
      return now - lastFailureAt < BETWEEN_FAILURES_NANOS;
    }
  }

  TcpLeaderLink(TcpPeerLinks.Parts parts, BrokerId leader, int number, EventLoop loop) {
    this.parts = parts;
    this.leader = leader;
    this.number = number;
    this.loop = loop;
    this.core =
        new LeaderLinkCore(
            this,
            parts.clock(),
            parts.settings().handedOutBytesMax(),
            parts.self(),
            parts.throttle());
  }

  FollowedPartition follow(TopicId topicId, int partition, FollowerFetchListener listener) {
    return core.follow(topicId, partition, listener);
  }

  /** Whether this broker has been trying in vain to connect. Thread-safe. */
  boolean isFailing() {
    Outage known = outage;
    long now = parts.clock().nanoTime();
    return known != null && known.lasts(now) && now - known.since() >= Outage.CONFIRMED_NANOS;
  }

  private void noteFailure() {
    Outage known = outage;
    long now = parts.clock().nanoTime();
    outage = new Outage(known != null && known.lasts(now) ? known.since() : now, now);
  }

  void close() {
    execute(() -> core.close("this broker is stopping"));
  }

  // Called by the core.

  @Override
  public void connect() {
    connection = new Connection();
    connection.begin();
  }

  @Override
  public void disconnect(String reason) {
    if (connection != null) {
      connection.frames.close(reason);
    }
  }

  @Override
  public void sendFetch(long fetchId, FollowerFetchRequest fetch) {
    send(PeerFrame.bytesOf(fetch), to -> PeerFrame.writeFetch(to, fetchId, fetch));
  }

  @Override
  public void sendForget(long fetchId, FollowerFetchRequest fetch) {
    send(
        PeerFrame.FORGET_BYTES,
        to -> PeerFrame.writeForget(to, fetchId, fetch.topicId(), fetch.partition()));
  }

  @Override
  public void sendPing() {
    send(PeerFrame.PING_BYTES, PeerFrame::writePing);
  }

  @Override
  public boolean isShortOfMemory() {
    return parts.memory().isShort();
  }

  @Override
  public void sendMemory(boolean isShort) {
    send(PeerFrame.MEMORY_BYTES, to -> PeerFrame.writeMemory(to, isShort));
  }

  private void send(int bytes, Consumer<ByteBuffer> frame) {
    if (connection != null) {
      connection.send(PeerFrame.LENGTH_BYTES + bytes, frame);
    }
  }

  @Override
  public void setReading(boolean reading) {
    if (connection != null) {
      connection.frames.resumeReading();
    }
  }

  @Override
  public boolean inLoop() {
    return loop.inEventLoop();
  }

  @Override
  public void execute(Runnable task) {
    try {
      loop.execute(task);
    } catch (RejectedExecutionException e) {
      // The node is stopping and its event loops have ended.
    }
  }

  @Override
  public Waiter after(long delayMs, Runnable task) {
    ScheduledFuture<?> scheduled = loop.schedule(task, delayMs, TimeUnit.MILLISECONDS);
    return () -> scheduled.cancel(false);
  }

  /** One connection to the leader's broker, from the look-up of its address to its end. */
  private final class Connection implements FrameConnection.Receiver {
    final FrameConnection frames =
        new FrameConnection(
            loop,
            parts.clock(),
            (int)
                Math.min(
                    Integer.MAX_VALUE,
                    (long) parts.frameBytesMax() + PeerFrame.TO_FOLLOWER_BYTES_MAX),
            this);

    /** The registration under which this broker introduces itself. */
    private final long brokerEpoch = parts.brokerEpoch().getAsLong();

    /** Whether the leader has accepted the handshake. */
    private boolean accepted;

    void begin() {
      BrokerAddress address = parts.addresses().find(leader);
      if (brokerEpoch < 0) {
        frames.close("this broker is not registered");
      } else if (address == null) {
        frames.close("its address is unknown");
      } else {
        parts.dialler().dial(address, CONNECT_MS_MAX, frames);
      }
    }

    void send(int bytes, Consumer<ByteBuffer> frame) {
      if (parts.brokerEpoch().getAsLong() == brokerEpoch) {
        frames.send(bytes, frame);
      } else {
        frames.close("this broker has re-registered");
      }
    }

    @Override
    public void onOpened() {
      ByteBuffer request =
          PeerHandshake.request(
              parts.clusterId(),
              leader,
              new FollowerId(parts.self(), brokerEpoch),
              parts.memberUid(),
              number);
      frames.send(
          Integer.BYTES + request.remaining(), to -> to.putInt(request.remaining()).put(request));
    }

    @Override
    public boolean wantsFrames() {
      return core.isReading();
    }

    /** Records are handed out as views of the buffer into which the socket was read. */
    @Override
    public void onFrame(ByteBuf holder, int start, int length) {
      ByteBuffer frame = holder.nioBuffer(start, length);
      try {
        if (accepted) {
          holder.retain();
          core.onFrame(frame, holder::release);
        } else {
          onHandshake(PeerHandshake.readResponse(frame));
        }
      } catch (PeerProtocolException e) {
        frames.close(String.valueOf(e.getMessage()));
      }
    }

    @Override
    public void onReadComplete() {
      if (accepted && connection == this) {
        core.onBytes();
      }
    }

    private void onHandshake(PeerHandshake.Response response) {
      if (response.error() != ErrorCode.NONE) {
        frames.close("it rejected this broker as a follower: " + response.error());
        return;
      }
      accepted = true;
      outage = null;
      if (lastFailure.isEmpty()) {
        log.debug("Fetching from broker {} (connection {})", leader, number);
      } else {
        log.info("Fetching from broker {} again (connection {})", leader, number);
      }
      lastFailure = "";
      core.onConnected();
    }

    @Override
    public void onClosed(String reason) {
      if (connection != this) {
        return;
      }
      connection = null;
      noteFailure();
      if (!lastFailure.equals(reason)) {
        lastFailure = reason;
        log.info("Not fetching from broker {} (connection {}): {}", leader, number, reason);
      }
      core.onDisconnected();
    }
  }
}
