package dev.ritsem.broker.server.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.telemetry.ClientMetricsChanged;
import dev.ritsem.broker.metadata.telemetry.ClientMetricsImage;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.RetainedHeap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class ClientMetricsSubscriptionsTest {
  private static final int CLIENTS = 100;

  @Test
  void aClientTakesNoMemoryForTheNamesOfItsMetrics() {
    String names =
        IntStream.range(0, 2_000).mapToObj(i -> "m" + i).collect(Collectors.joining(","));
    ClientMetricsSubscriptions subscriptions = new ClientMetricsSubscriptions(new ManualClock(0));
    subscriptions.update(
        ClientMetricsImage.of(
            ClusterImage.EMPTY.apply(new ClientMetricsChanged("all", Map.of("metrics", names)))));
    long before = RetainedHeap.of(subscriptions);

    for (int i = 1; i <= CLIENTS; i++) {
      assertThat(subscriptions.subscribe(new Uuid(1, i), new TelemetryClient(Map.of())).metrics())
          .hasSize(2_000);
    }

    assertThat(RetainedHeap.of(subscriptions) - before).isLessThan(500L * CLIENTS);
  }
}
