package dev.ritsem.client.internal.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.DisconnectException;
import org.junit.jupiter.api.Test;

class ConnectorReaderTest {
  @Test
  void aPartitionWhoseLeaderDoesNotRespondIsReported() {
    String topic = ConnectorReader.TOPIC;
    ClusterState state =
        new ClusterState(
            "c",
            1,
            new TreeMap<>(),
            new TreeMap<>(Map.of(topic, GroupReaderTest.topic(topic, 1))),
            List.of(),
            List.of());
    ClusterReader down =
        new ClusterReader(
            (broker, api, request, version) ->
                CompletableFuture.failedFuture(new DisconnectException()),
            new BrokerId(1),
            Runnable::run);

    Connectors found = new ConnectorReader(down).read(state).toCompletableFuture().join();

    assertThat(found.missing()).contains(topic);
  }
}
