package dev.ritsem.broker.server;

import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.server.quota.ConnectionQuota;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a connection from being read while its client is over a quota, like Kafka's muted channels.
 * Used on the connection's event loop.
 */
final class ConnectionThrottle {
  private final ConnectionQuota quota;
  private final ScheduledExecutorService eventLoop;
  private final Clock clock;
  private final Runnable onChange;

  /** Set while the connection must not be read. */
  private @Nullable ScheduledFuture<?> end;

  /** When {@link #end} is due. */
  private long endNanos;

  /**
   * @param onChange called when {@link #isActive} has changed
   */
  ConnectionThrottle(
      ConnectionQuota quota, ScheduledExecutorService eventLoop, Clock clock, Runnable onChange) {
    this.quota = quota;
    this.eventLoop = eventLoop;
    this.clock = clock;
    this.onChange = onChange;
  }

  ConnectionQuota quota() {
    return quota;
  }

  boolean isActive() {
    return end != null;
  }

  /** Takes the response of a request, and charges the time for creating a lazy one. */
  @Nullable ApiMessage takeResponse(PendingRequest request) {
    boolean measured = quota.beginWork();
    try {
      return request.takeResponse();
    } finally {
      if (measured) {
        quota.endWork(request.clientId());
      }
    }
  }

  /**
   * Charges a request and sets the throttle time of its response, which is sent next.
   *
   * @param response null for a produce request with acks=0
   */
  void charge(PendingRequest request, @Nullable ApiMessage response) {
    int throttleMs =
        quota.charge(
            request.api(), request.version(), request.clientId(), request.frameBytes(), response);
    request.throttled(throttleMs);
    if (throttleMs > 0) {
      begin(throttleMs);
    }
  }

  /** Pipelined requests may be throttled for different times: the latest end counts. */
  private void begin(int throttleMs) {
    long nanos = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(throttleMs);
    if (end != null) {
      if (nanos - endNanos <= 0) {
        return;
      }
      end.cancel(false);
    }
    endNanos = nanos;
    end = eventLoop.schedule(this::end, throttleMs, TimeUnit.MILLISECONDS);
    onChange.run();
  }

  /** The time is over, or the connection is closed. */
  void end() {
    if (end != null) {
      end.cancel(false);
      end = null;
      quota.endThrottling();
      onChange.run();
    }
  }
}
