package dev.ritsem.client.internal.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.server.ClientConnection;
import dev.ritsem.client.internal.diagnostics.ClusterState.Broker;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.calls.RitsemCall;
import dev.ritsem.wire.calls.RitsemCalls;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Three brokers with clients. */
class ClientTrafficTest {
  private static final long INTERVAL_MS = 2_000;

  private final Map<BrokerId, List<ClientConnection>> connections = new HashMap<>();
  private final Map<BrokerId, Errors> refusals = new HashMap<>();
  private final ManualClock clock = new ManualClock(1);
  private final ClusterReader reader =
      new ClusterReader(
          (broker, api, request, version) -> respond(broker), new BrokerId(1), Runnable::run);
  private ClientTraffic traffic = ClientTraffic.NONE;

  private CompletionStage<ApiMessage> respond(BrokerId broker) {
    Errors refusal = refusals.get(broker);
    if (refusal != null) {
      return CompletableFuture.completedFuture(
          RitsemCall.error(ErrorCode.of(refusal.code()), "refused"));
    }
    List<ClientConnection> own = connections.get(broker);
    return own == null
        ? CompletableFuture.failedFuture(new DisconnectException("no connection"))
        : CompletableFuture.completedFuture(
            RitsemCalls.DESCRIBE_CLIENTS.response(
                new RitsemCalls.ClientsReport(ClientConnection.usageOf(own))));
  }

  private void read() {
    TreeMap<Integer, Broker> brokers = new TreeMap<>();
    for (int id = 1; id <= 3; id++) {
      brokers.put(id, new Broker(id, "host", 9092, null, true));
    }
    clock.advanceMs(INTERVAL_MS);
    traffic =
        traffic.next(
            reader
                .clients(new ClusterState("c", 1, brokers, new TreeMap<>(), List.of(), List.of()))
                .toCompletableFuture()
                .join(),
            clock);
  }

  private void connect(int broker, String id, String address, long bytesIn) {
    connections.put(
        new BrokerId(broker),
        List.of(new ClientConnection("User:alice", id, address, "java", bytesIn / 10, bytesIn, 0)));
  }

  @Test
  void theConnectionsOfAClientAreSummedOverAllBrokers() {
    connect(1, "app", "10.0.0.1", 1_000);
    connect(2, "app", "10.0.0.2", 5_000);
    connect(3, "other", "10.0.0.3", 5_000);
    read();
    connect(1, "app", "10.0.0.1", 3_000);
    connect(2, "app", "10.0.0.2", 5_400);
    read();

    assertThat(traffic.missing()).isEmpty();
    assertThat(traffic.clients())
        .extracting(ClientTraffic.Client::clientId)
        .containsExactly("app", "other");
    ClientTraffic.Client app = traffic.clients().get(0);
    assertThat(app.inPerSecond()).isEqualTo(1_200);
    assertThat(app.requestsPerSecond()).isEqualTo(120);
    assertThat(app.connections()).isEqualTo(2);
    assertThat(app.addresses()).containsExactly("10.0.0.1", "10.0.0.2");
    assertThat(app.nodes()).isEqualTo(Map.of(1, 1_000.0, 2, 200.0));
  }

  @Test
  void brokersWithoutAnAnswerAreNamed() {
    connect(1, "app", "10.0.0.1", 1_000);
    refusals.put(new BrokerId(3), Errors.CLUSTER_AUTHORIZATION_FAILED);
    read();

    assertThat(traffic.clients()).hasSize(1);
    assertThat(traffic.missing()).isEqualTo(Map.of(2, "no connection", 3, "refused"));
  }
}
