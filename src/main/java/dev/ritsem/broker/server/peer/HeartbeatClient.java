package dev.ritsem.broker.server.peer;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.liveness.HeartbeatFrame;
import dev.ritsem.broker.liveness.HeartbeatResponse;
import dev.ritsem.broker.liveness.SessionHeartbeat;
import dev.ritsem.wire.transport.BrokerAddress;
import dev.ritsem.wire.transport.FrameConnection;
import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import java.nio.ByteBuffer;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The heartbeat connection to one voter. It has no timers: each heartbeat checks the connection,
 * and replaces a silent one. That stays open until the voter has welcomed the new one, which takes
 * one of its busy event loops. Runs on one event loop.
 */
final class HeartbeatClient {
  private static final Logger log = LoggerFactory.getLogger(HeartbeatClient.class);

  private static final int CONNECT_MS_MAX = 1_000;

  /** The time for the connection, its encryption and the welcome. */
  private static final long WELCOME_NANOS_MAX = 2_000_000_000L;

  /** Shorter failures are usual, for instance while a voter restarts. */
  private static final long REPORT_AFTER_NANOS = 5_000_000_000L;

  private final TcpHeartbeatClients.Parts parts;
  private final BrokerId voter;
  private final EventLoop loop;

  /** The connection or the attempt to make one; null if the next heartbeat makes one. */
  private @Nullable Connection connection;

  /** The silent connection that {@link #connection} is to replace, unless it recovers first. */
  private @Nullable Connection silent;

  /** When the first attempt failed since the last success; null after a success. */
  private @Nullable Long failingSince;

  /** Whether this failure was logged. */
  private boolean reported;

  private boolean closed;

  HeartbeatClient(TcpHeartbeatClients.Parts parts, BrokerId voter, EventLoop loop) {
    this.parts = parts;
    this.voter = voter;
    this.loop = loop;
  }

  void send(SessionHeartbeat heartbeat, Consumer<HeartbeatResponse> responses) {
    execute(() -> sendNow(heartbeat, responses));
  }

  void close() {
    execute(() -> {
      closed = true;
      end(connection, "this broker is stopping");
      end(silent, "this broker is stopping");
    });
  }

  private static void end(@Nullable Connection any, String reason) {
    if (any != null) {
      any.end(reason);
    }
  }

  private void execute(Runnable task) {
    try {
      loop.execute(task);
    } catch (RejectedExecutionException e) {
      // The node is stopping, and its event loops have ended.
    }
  }

  private void sendNow(SessionHeartbeat heartbeat, Consumer<HeartbeatResponse> responses) {
    if (connection != null && connection.isOverdue()) {
      connection.giveUp();
    }
    String clusterId = parts.clusterId().get();
    // A voter without an address has not registered yet.
    BrokerAddress address = parts.addresses().find(voter);
    if (closed || clusterId.isEmpty() || address == null || !parts.liveness().isMember(voter)) {
      return;
    }
    if (connection == null) {
      Connection begun =
          new Connection(
              new HeartbeatFrame.Greeting(
                  voter, clusterId, heartbeat.broker(), heartbeat.memberUid()));
      connection = begun;
      parts.dialler().dial(address, CONNECT_MS_MAX, begun.frames);
    }
    if (connection != null) {
      connection.send(heartbeat, responses);
    }
  }

  /** One connection, from the attempt to make it to its end. */
  private final class Connection implements FrameConnection.Receiver {
    private final HeartbeatFrame.Greeting greeting;
    private final FrameConnection frames =
        new FrameConnection(loop, parts.clock(), HeartbeatFrame.BYTES_MAX, this);
    private @Nullable Consumer<HeartbeatResponse> receiver;

    /** The newest heartbeat, while the voter's welcome is missing. */
    private @Nullable SessionHeartbeat waiting;

    /** When the oldest frame was sent that has no response; null if there is none. */
    private @Nullable Long unansweredSince = parts.clock().nanoTime();

    private boolean connected;
    private boolean welcome;
    private boolean ended;

    Connection(HeartbeatFrame.Greeting greeting) {
      this.greeting = greeting;
    }

    boolean isOverdue() {
      long limit = welcome ? parts.responseMax().toNanos() : WELCOME_NANOS_MAX;
      return unansweredSince != null && parts.clock().nanoTime() - unansweredSince > limit;
    }

    void giveUp() {
      if (welcome) {
        silent = this;
        connection = null;
        report("no response");
      } else {
        end("no response");
      }
    }

    void send(SessionHeartbeat heartbeat, Consumer<HeartbeatResponse> responses) {
      receiver = responses;
      if (welcome) {
        unansweredSince = unansweredSince == null ? parts.clock().nanoTime() : unansweredSince;
        frames.send(HeartbeatFrame.BYTES_MAX, to -> HeartbeatFrame.writeHeartbeat(to, heartbeat));
      } else {
        waiting = heartbeat;
      }
    }

    @Override
    public void onOpened() {
      connected = true;
      parts.crashes().opened(voter);
      frames.send(HeartbeatFrame.BYTES_MAX, to -> HeartbeatFrame.writeGreeting(to, greeting));
    }

    @Override
    public void onFrame(ByteBuf holder, int start, int length) {
      if (ended) {
        return;
      }
      unansweredSince = null;
      ByteBuffer frame = holder.nioBuffer(start, length);
      if (!welcome) {
        HeartbeatFrame.readWelcome(frame);
        welcome = true;
        use(silent, waiting);
        return;
      }
      if (silent == this) {
        use(connection, connection == null ? null : connection.waiting);
      }
      if (receiver != null && parts.liveness().isMember(voter)) {
        parts.liveness().responded(voter);
        receiver.accept(HeartbeatFrame.readResponse(frame));
      }
    }

    /** Makes this the only connection, and sends it the heartbeat that was waiting for one. */
    private void use(@Nullable Connection other, @Nullable SessionHeartbeat unsent) {
      connection = this;
      silent = null;
      HeartbeatClient.end(other, "replaced");
      failingSince = null;
      if (reported) {
        reported = false;
        log.info("Sending heartbeats to voter {} again", voter);
      }
      if (unsent != null && receiver != null) {
        send(unsent, receiver);
      }
    }

    @Override
    public void onClosed(String reason) {
      if (connected && ended) {
        parts.crashes().closed(voter);
      } else if (connected) {
        parts.crashes().lost(voter, loop);
      }
      end(reason);
    }

    /** Ends the attempt or the connection, once. */
    void end(String reason) {
      if (ended) {
        return;
      }
      ended = true;
      if (silent == this) {
        silent = null;
      } else if (connection == this) {
        connection = null;
        report(reason);
      }
      frames.close(reason);
    }

    private void report(String reason) {
      if (closed) {
        return;
      }
      log.debug("The heartbeat connection to voter {} failed: {}", voter, reason);
      long now = parts.clock().nanoTime();
      if (failingSince == null) {
        failingSince = now;
      } else if (!reported && now - failingSince > REPORT_AFTER_NANOS) {
        reported = true;
        log.warn("Cannot send heartbeats to voter {}: {}", voter, reason);
      }
    }
  }
}
