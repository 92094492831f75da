package dev.ritsem.broker.server.peer;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.broker.liveness.BrokerLivenessListener;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.replication.fetch.PeerAddresses;
import dev.ritsem.wire.transport.BrokerAddress;
import dev.ritsem.wire.transport.BrokerConnector;
import io.netty.channel.Channel;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.net.ConnectException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Detects brokers whose process has ended. When a process is killed, its kernel closes its
 * connections immediately and refuses new ones. So when a heartbeat connection closes, this class
 * connects to the broker again, up to four times within some seconds. A broken link closes no
 * connection, and a paused process refuses none; missing heartbeats detect these. A broker with
 * another open connection has not crashed. Fenced brokers, such as those that shut down, are not
 * checked. Thread-safe.
 */
public final class BrokerCrashDetector {
  private static final int CONNECT_MS_MAX = 1_000;

  /** A process that is killed may close a connection before its port: the port is tried again. */
  private static final int FIRST_PAUSE_MS = 10;

  private static final int LAST_PAUSE_MS = 1_000;

  private final ImagePublisher images;
  private final PeerAddresses addresses;
  private final BrokerConnector dialler;
  private final BrokerLivenessListener liveness;

  /** The number of heartbeat connections with each broker. */
  private final Map<BrokerId, Integer> open = new ConcurrentHashMap<>();

  /**
   * @param addresses of the brokers' listeners for each other
   */
  public BrokerCrashDetector(
      ImagePublisher images,
      PeerAddresses addresses,
      BrokerConnector dialler,
      BrokerLivenessListener liveness) {
    this.images = images;
    this.addresses = addresses;
    this.dialler = dialler;
    this.liveness = liveness;
  }

  /** A connection with a broker is open; {@link #closed} or {@link #lost} must follow. */
  void opened(BrokerId broker) {
    open.merge(broker, 1, Integer::sum);
  }

  /** This node has closed a connection. */
  void closed(BrokerId broker) {
    open.computeIfPresent(broker, (id, count) -> count == 1 ? null : count - 1);
  }

  /** A connection has closed, and not by this node. */
  void lost(BrokerId broker, EventLoop loop) {
    closed(broker);
    BrokerRegistration registration = BrokersImage.of(images.current()).find(broker);
    if (registration == null || registration.fenced()) {
      return;
    }
    if (!open.containsKey(broker)) {
      liveness.disconnected(broker);
    }
    connect(registration, loop, FIRST_PAUSE_MS);
  }

  private void connect(BrokerRegistration broker, EventLoop loop, int pauseMs) {
    BrokerRegistration current = BrokersImage.of(images.current()).find(broker.id());
    BrokerAddress address = addresses.find(broker.id());
    if (current == null || current.epoch() != broker.epoch() || address == null) {
      return;
    }
    Callbacks.onComplete(
        dialler.connect(address, CONNECT_MS_MAX, loop),
        (channel, failure) -> onDialled(broker, loop, pauseMs, channel, failure));
  }

  private void onDialled(
      BrokerRegistration broker,
      EventLoop loop,
      int pauseMs,
      @Nullable Channel channel,
      @Nullable Throwable failure) {
    if (channel != null) {
      var _ = channel.close();
    }
    if (isRefusal(failure)) {
      if (!open.containsKey(broker.id())) {
        liveness.crashed(broker.id(), broker.epoch());
      }
    } else if (pauseMs <= LAST_PAUSE_MS) {
      ScheduledFuture<?> _ =
          loop.schedule(() -> connect(broker, loop, pauseMs * 10), pauseMs, TimeUnit.MILLISECONDS);
    }
  }

  private static boolean isRefusal(@Nullable Throwable cause) {
    return cause instanceof ConnectException && !(cause instanceof ConnectTimeoutException);
  }
}
