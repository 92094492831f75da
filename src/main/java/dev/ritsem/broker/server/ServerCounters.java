package dev.ritsem.broker.server;

import dev.ritsem.wire.protocol.MalformedRequestException.Reason;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** Counts refused requests and closed connections since the start. Thread-safe. */
public final class ServerCounters {
  private final LongAdder malformed = new LongAdder();
  private final LongAdder unsupported = new LongAdder();
  private final LongAdder closedFaulty = new LongAdder();
  private final LongAdder closedIdle = new LongAdder();
  private final Map<SocketMetrics.Place, ConnectionCounters> connections =
      new ConcurrentHashMap<>();

  /** The events of connections at one place. */
  ConnectionCounters connections(SocketMetrics.Place place) {
    return connections.computeIfAbsent(place, first -> new ConnectionCounters());
  }

  /** Brings the rates up to date. */
  void sample(long nanoTime) {
    connections.values().forEach(events -> events.sample(nanoTime));
  }

  void malformed(Reason reason) {
    (reason == Reason.MALFORMED ? malformed : unsupported).increment();
  }

  void closedFaulty() {
    closedFaulty.increment();
  }

  void closedIdle() {
    closedIdle.increment();
  }

  /** Frames that were no requests. */
  public long malformedRequests() {
    return malformed.sum();
  }

  /** Requests of an API or version that is not served. */
  public long unsupportedRequests() {
    return unsupported.sum();
  }

  /** Connections closed because of what came through them, or because an answer failed. */
  public long connectionsClosedFaulty() {
    return closedFaulty.sum();
  }

  /** Connections closed because nothing came. */
  public long connectionsClosedIdle() {
    return closedIdle.sum();
  }
}
