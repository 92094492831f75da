package dev.ritsem.broker.server;

import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.metrics.MetricName;
import dev.ritsem.broker.metrics.MetricTable;
import dev.ritsem.broker.metrics.MetricsSource;
import dev.ritsem.broker.server.ApiMetrics.Labelled;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The requests of remote clients by API, like Kafka's class of the same name. There is no time in a
 * request queue or a response queue, because requests are handled on the thread that reads them.
 */
public final class RequestMetrics implements MetricsSource {
  /**
   * Kafka shows the fetches of consumers also by themselves. Here they are all fetches, because
   * followers have another protocol.
   */
  private static final String CONSUMER_FETCH = "FetchConsumer";

  private final Clock clock;
  private final Map<ApiKeys, ApiMetrics> apis = new ConcurrentHashMap<>();

  /** By event loop. */
  private final Map<Object, Recorders> recorders = new ConcurrentHashMap<>();

  private final List<MetricTable<?>> tables = List.of(byApi(), waiting(), byVersion(), byError());

  RequestMetrics(Clock clock) {
    this.clock = clock;
  }

  /** Counts the requests of one event loop, on that loop. */
  final class Recorders {
    private final Map<ApiKeys, ApiMetrics.Recorder> byApi = new EnumMap<>(ApiKeys.class);

    ApiMetrics.Recorder of(ApiKeys api) {
      ApiMetrics.Recorder known = byApi.get(api);
      if (known == null) {
        known = apis.computeIfAbsent(api, ApiMetrics::new).newRecorder();
        byApi.put(api, known);
      }
      return known;
    }
  }

  Recorders recordersOf(Object eventLoop) {
    return recorders.computeIfAbsent(eventLoop, missing -> new Recorders());
  }

  @Override
  public List<MetricTable<?>> tables() {
    return tables;
  }

  @Override
  public void sample() {
    long now = clock.nanoTime();
    apis.values().forEach(api -> api.sample(now));
  }

  private MetricTable<Named<ApiMetrics>> byApi() {
    return new MetricTable<>(
            List.of("request"),
            MetricTable.Rows.searching(
                () -> named(apis.values(), ApiMetrics::name), row -> List.of(row.request())))
        .histogram(bean("TotalTimeMs"), row -> row.value().totalTime)
        .histogram(bean("LocalTimeMs"), row -> row.value().localTime)
        .histogram(bean("RemoteTimeMs"), row -> row.value().remoteTime)
        .histogram(bean("ThrottleTimeMs"), row -> row.value().throttleTime)
        .histogram(bean("RequestBytes"), row -> row.value().requestBytes);
  }

  /** Something under the name of its API, and that of consumers' fetches under both names. */
  private record Named<T>(String request, T value) {}

  private static <T> List<Named<T>> named(Collection<T> values, Function<T, String> api) {
    List<Named<T>> named = new ArrayList<>();
    for (T value : values) {
      String request = api.apply(value);
      named.add(new Named<>(request, value));
      if (request.equals(ApiKeys.FETCH.name)) {
        named.add(new Named<>(CONSUMER_FETCH, value));
      }
    }
    return named;
  }

  private MetricTable<ApiMetrics> waiting() {
    return new MetricTable<>(
            List.of("delayedOperation"),
            MetricTable.Rows.searching(apis::values, api -> List.of(api.name())))
        .gauge(
            MetricName.of("kafka.server", "DelayedOperationPurgatory", "Value")
                .tagged("name", "PurgatorySize"),
            ApiMetrics::waiting);
  }

  private MetricTable<Named<Labelled>> byVersion() {
    return new MetricTable<>(
            List.of("request", "version"),
            MetricTable.Rows.searching(
                () -> named(all(ApiMetrics::versions), count -> count.api().name),
                row -> List.of(row.request(), row.value().label())))
        .meter(bean("RequestsPerSec"), row -> row.value().meter());
  }

  private MetricTable<Labelled> byError() {
    return new MetricTable<>(
            List.of("request", "error"),
            MetricTable.Rows.searching(
                () -> all(ApiMetrics::errors), count -> List.of(count.api().name, count.label())))
        .meter(bean("ErrorsPerSec"), Labelled::meter);
  }

  private List<Labelled> all(Function<ApiMetrics, List<Labelled>> counts) {
    return apis.values().stream().flatMap(api -> counts.apply(api).stream()).toList();
  }

  private static MetricName bean(String name) {
    return MetricName.of("kafka.network", "RequestMetrics", "Value").tagged("name", name);
  }
}
