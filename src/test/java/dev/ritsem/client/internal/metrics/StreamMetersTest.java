package dev.ritsem.client.internal.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.ActorSystem;
import akka.testkit.javadsl.TestKit;
import dev.ritsem.client.ClientMetrics;
import dev.ritsem.client.ProducerSettings;
import dev.ritsem.client.SendProducer;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Patience;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

/** How streams share meters, and when the meters are removed. */
class StreamMetersTest {
  private static final String LAG = "ritsem.client.consumer.lag";

  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private final ManualClock clock = new ManualClock(1_000);
  private final MicrometerExporter exporter = new MicrometerExporter(registry, clock);

  @Test
  void aGaugeSumsTheRunningStreams() {
    StreamMeters first = stream(StreamMetric.CONSUMER_LAG, Map.of("0", 3L));
    StreamMeters second = stream(StreamMetric.CONSUMER_LAG, Map.of("0", 4L));
    assertThat(registry.get(LAG).gauge().value()).isEqualTo(7);
    first.close();
    assertThat(registry.get(LAG).gauge().value()).isEqualTo(4);
    second.close();
    assertThat(registry.getMeters()).isEmpty();
  }

  @Test
  void theGaugeOfARevokedPartitionIsRemoved() {
    Map<String, Long> lag = new HashMap<>(Map.of("0", 3L, "1", 4L));
    StreamMeters stream = stream(StreamMetric.CONSUMER_LAG, lag);
    lag.remove("0");
    stream.sample();
    assertThat(registry.get(LAG).gauges()).singleElement().matches(gauge -> gauge.value() == 4);
  }

  @Test
  void aCounterSurvivesARestartAndExpiresAfterItsLastStream() {
    long retentionMs = MicrometerExporter.RETENTION.toMillis();
    stream(StreamMetric.CONSUMER_RECORDS, Map.of("0", 3L)).close();
    StreamMeters restarted = stream(StreamMetric.CONSUMER_RECORDS, Map.of("0", 4L));
    expireAfter(retentionMs);
    restarted.close();
    expireAfter(retentionMs - 1);
    assertThat(registry.get("ritsem.client.consumer.records").counter().count()).isEqualTo(7);
    expireAfter(1);
    assertThat(registry.getMeters()).isEmpty();
  }

  @Test
  void aRejectedMeterDoesNotFailTheStream() {
    var conflicting =
        registry.counter(LAG, "client.id", "shop", "group", "billing", "partition", "0");
    stream(StreamMetric.CONSUMER_LAG, Map.of("0", 3L)).close();
    assertThat(registry.getMeters()).containsExactly(conflicting);
  }

  @Test
  void terminationRemovesTheMetersOfRunningStreams() {
    ActorSystem system = ActorSystem.create();
    try {
      assertThat(StreamMeters.open(system, "shop", "")).isNull();
      ClientMetrics.register(system, registry);
      assertThatThrownBy(() -> ClientMetrics.register(system, registry))
          .hasMessageContaining("already registered");
      SendProducer.create(
          ProducerSettings.create(system, new StringSerializer(), new StringSerializer())
              .withBootstrapServers("127.0.0.1:1"),
          system);
      Patience.await(() -> !registry.getMeters().isEmpty());
    } finally {
      TestKit.shutdownActorSystem(system);
    }
    assertThat(registry.getMeters()).isEmpty();
  }

  @Test
  void theGuideListsEveryMetric() throws IOException {
    String guide =
        Files.readString(
            Path.of(
                System.getProperty("ritsem.home", "."), "docs/guides/develop/client-metrics.md"));
    for (StreamMetric metric : StreamMetric.values()) {
      assertThat(guide.replace("`", ""))
          .containsIgnoringCase(
              "| %s | %s | %s |"
                  .formatted(metric.meterName(), metric.kind(), metric.description()));
    }
  }

  private void expireAfter(long ms) {
    clock.advanceMs(ms);
    exporter.expire();
  }

  private StreamMeters stream(StreamMetric metric, Map<String, Long> byPartition) {
    StreamMeters meters = new StreamMeters(exporter, "shop", "billing");
    meters.addReporter(sample ->
        byPartition.forEach(
            (partition, value) -> sample.add(metric, value, "partition", partition)));
    meters.sample();
    return meters;
  }
}
