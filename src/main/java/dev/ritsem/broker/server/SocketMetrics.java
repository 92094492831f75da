package dev.ritsem.broker.server;

import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.metrics.MetricName;
import dev.ritsem.broker.metrics.MetricTable;
import dev.ritsem.broker.metrics.MetricsObserver.Kind;
import dev.ritsem.broker.metrics.MetricsSource;
import dev.ritsem.broker.server.ConnectionCounters.Event;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** The metrics of listeners and event loops, under the names of Kafka's network threads. */
final class SocketMetrics implements MetricsSource {
  private final List<EventLoopLoad> loops;
  private final ServerCounters counters;
  private final Clock clock;
  private final List<MetricTable<?>> tables;

  /** Where a connection is. */
  record Place(String listener, EventLoop loop) {}

  private record ConnectionCount(
      String listener, int loop, int connections, ConnectionCounters events) {}

  /**
   * @param connections the place of each open connection
   */
  SocketMetrics(
      List<EventLoop> eventLoops,
      List<String> listeners,
      Supplier<Collection<Place>> connections,
      ServerCounters counters,
      Clock clock) {
    this.loops =
        eventLoops.stream().map(loop -> new EventLoopLoad(loop, clock.nanoTime())).toList();
    this.counters = counters;
    this.clock = clock;
    this.tables =
        List.of(
            ofConnections(eventLoops, listeners, connections, counters),
            ofLoops(),
            MetricTable.ofOne(counters)
                .gauge(
                    MetricName.of("kafka.network", "SocketServer", "Value")
                        .tagged("name", "ExpiredConnectionsKilledCount"),
                    ServerCounters::connectionsClosedIdle)
                .gauge(
                    MetricName.of("kafka.network", "SocketServer", "Value")
                        .tagged("name", "NetworkProcessorAvgIdlePercent"),
                    _ -> idle())
                // Requests are handled where they are read, so both are the same threads.
                .add(handlerIdle("MeanRate"), Kind.GAUGE, _ -> idle())
                .add(handlerIdle("OneMinuteRate"), Kind.GAUGE, _ -> idle()));
  }

  private static MetricName handlerIdle(String attribute) {
    return MetricName.of("kafka.server", "KafkaRequestHandlerPool", attribute)
        .tagged("name", "RequestHandlerAvgIdlePercent");
  }

  private static MetricTable<ConnectionCount> ofConnections(
      List<EventLoop> eventLoops,
      List<String> listeners,
      Supplier<Collection<Place>> connections,
      ServerCounters counters) {
    Supplier<List<ConnectionCount>> rows =
        () -> {
          Map<Place, Integer> counts = new HashMap<>();
          connections.get().forEach(place -> counts.merge(place, 1, Integer::sum));
          List<ConnectionCount> all = new ArrayList<>();
          for (String listener : listeners) {
            for (int i = 0; i < eventLoops.size(); i++) {
              Place place = new Place(listener, eventLoops.get(i));
              all.add(
                  new ConnectionCount(
                      listener, i, counts.getOrDefault(place, 0), counters.connections(place)));
            }
          }
          return all;
        };
    MetricTable<ConnectionCount> table =
        new MetricTable<>(
            List.of("listener", "networkProcessor"),
            MetricTable.Rows.searching(
                rows, row -> List.of(row.listener(), String.valueOf(row.loop()))));
    table.add(ofSockets("connection-count"), Kind.GAUGE, ConnectionCount::connections);
    for (Event event : Event.values()) {
      table
          .add(
              ofSockets(event.metric() + "-total"),
              Kind.COUNT,
              row -> row.events().meter(event).count())
          .add(
              ofSockets(event.metric() + "-rate"),
              Kind.GAUGE,
              row -> row.events().meter(event).oneMinuteRate());
    }
    return table;
  }

  private static MetricName ofSockets(String attribute) {
    return MetricName.of("kafka.server", "socket-server-metrics", attribute);
  }

  private MetricTable<EventLoopLoad> ofLoops() {
    return new MetricTable<>(
            List.of("networkProcessor"),
            MetricTable.Rows.searching(
                () -> loops, loop -> List.of(String.valueOf(loops.indexOf(loop)))))
        .gauge(
            MetricName.of("kafka.network", "Processor", "Value").tagged("name", "IdlePercent"),
            EventLoopLoad::idle);
  }

  private double idle() {
    return loops.stream().mapToDouble(EventLoopLoad::idle).average().orElse(Double.NaN);
  }

  @Override
  public List<MetricTable<?>> tables() {
    return tables;
  }

  @Override
  public void sample() {
    long now = clock.nanoTime();
    loops.forEach(loop -> loop.sample(now));
    counters.sample(now);
  }
}
