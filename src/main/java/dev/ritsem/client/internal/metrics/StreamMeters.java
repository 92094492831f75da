package dev.ritsem.client.internal.metrics;

import akka.actor.ActorSystem;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One stream's contribution to the meters. It adds the differences between its samples, so a meter
 * shows the sum of all streams that share it. Only the stream's stage may call it.
 */
public final class StreamMeters {
  private final MeterExporter exporter;
  private final String clientId;
  private final String groupId;
  private final List<Consumer<MetricSample>> reporters = new ArrayList<>();
  private final Map<MeterKey, LongConsumer> acquired = new HashMap<>();
  private Map<MeterKey, Long> previous = Map.of();

  StreamMeters(MeterExporter exporter, String clientId, String groupId) {
    this.exporter = exporter;
    this.clientId = clientId;
    // Some monitoring systems reject empty tag values.
    this.groupId = groupId.isEmpty() ? "none" : groupId;
  }

  /** Returns the meters for a new stream, or null if metrics are disabled. */
  public static @Nullable StreamMeters open(ActorSystem system, String clientId, String groupId) {
    MeterExporter exporter = MetricsExtension.of(system).exporter();
    return exporter == null ? null : new StreamMeters(exporter, clientId, groupId);
  }

  /** Adds a function that contributes to every sample. */
  public void addReporter(Consumer<MetricSample> reporter) {
    reporters.add(reporter);
  }

  /** Records the latency of a request that has received a response. */
  public void onResponse(String api, long latencyNanos) {
    meter(new MeterKey(StreamMetric.REQUESTS, clientId, groupId, List.of("api", api)))
        .accept(latencyNanos);
  }

  /** Counts a request that has failed without a response. */
  public void onFailure(String api) {
    meter(new MeterKey(StreamMetric.REQUESTS_FAILED, clientId, groupId, List.of("api", api)))
        .accept(1);
  }

  /** Publishes the current values, and releases the meters that are no longer reported. */
  public void sample() {
    MetricSample sample = new MetricSample(clientId, groupId);
    reporters.forEach(reporter -> reporter.accept(sample));
    Map<MeterKey, Long> current = sample.values();
    current.forEach((key, value) -> meter(key).accept(value - previous.getOrDefault(key, 0L)));
    previous.keySet().stream().filter(key -> !current.containsKey(key)).forEach(this::release);
    previous = current;
  }

  /** Publishes the final values, and releases all meters. */
  public void close() {
    sample();
    List.copyOf(acquired.keySet()).forEach(this::release);
  }

  private LongConsumer meter(MeterKey key) {
    return acquired.computeIfAbsent(key, exporter::acquire);
  }

  private void release(MeterKey key) {
    if (key.metric().kind() == StreamMetric.Kind.GAUGE) {
      meter(key).accept(-previous.getOrDefault(key, 0L));
    }
    acquired.remove(key);
    exporter.release(key);
  }
}
