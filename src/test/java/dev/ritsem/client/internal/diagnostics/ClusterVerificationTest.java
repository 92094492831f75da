package dev.ritsem.client.internal.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.client.internal.diagnostics.ClusterState.Broker;
import dev.ritsem.wire.calls.RitsemCall;
import dev.ritsem.wire.calls.RitsemCalls;
import dev.ritsem.wire.calls.VerificationStatus;
import dev.ritsem.wire.calls.VerificationStatus.Comparison;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;

/** The requests of {@code ritsem verify} to a broker that is slow, silent or restarted. */
class ClusterVerificationTest {
  private final ClusterState state =
      new ClusterState(
          "cluster",
          1,
          new TreeMap<>(Map.of(1, new Broker(1, "host", 9_092, null, true))),
          new TreeMap<>(),
          List.of(),
          List.of());
  private final List<Boolean> starts = new ArrayList<>();
  private final List<CompletableFuture<ApiMessage>> responses = new ArrayList<>();
  private final ClusterVerification verification =
      new ClusterVerification(
          new ClusterReader(
              (broker, api, request, version) -> send(request), new BrokerId(1), Runnable::run),
          state,
          null);

  @Test
  void aSlowBrokerIsAskedToStartOnlyOnce() {
    poll(100);
    respond(/* sinceMs= */ 5, /* pending= */ 1);
    poll(100);
    assertThat(verification.isDone()).isFalse();
    respond(5, 0);

    assertThat(starts).containsExactly(true, false);
    assertThat(verification.isDone()).isTrue();
    assertThat(verification.result(state, Set.of()).unverified()).isEmpty();
  }

  @Test
  void aSilentBrokerMakesTheResultPartial() {
    poll(200);

    assertThat(verification.isDone()).isTrue();
    assertThat(verification.result(state, Set.of()).unverified())
        .containsExactly("node 1: it does not respond");
  }

  @Test
  void aRestartedBrokerMakesTheResultPartial() {
    poll(1);
    respond(5, 1);
    poll(1);
    respond(6, 0);

    assertThat(verification.result(state, Set.of()).unverified())
        .containsExactly("node 1: it has restarted");
  }

  @Test
  void replicasThatDifferOrWereNotComparedAreNotReportedAsIntact() {
    poll(1);
    respond(
        5,
        0,
        new Comparison("a-0", List.of(2), true, null),
        new Comparison("a-1", List.of(), false, "no leader"));

    ClusterVerification.Result result = verification.result(state, Set.of());
    assertThat(result.isDamaged()).isTrue();
    assertThat(result.differences()).map(Comparison::partition).containsExactly("a-0");
    assertThat(result.unverified()).containsExactly("a-1 was not compared: no leader");
  }

  private void poll(int times) {
    for (int i = 0; i < times; i++) {
      verification.poll();
    }
  }

  private CompletableFuture<ApiMessage> send(ApiMessage request) {
    starts.add(
        RitsemCalls.VERIFY_REPLICAS
            .arguments(RitsemCall.receive((EnvelopeRequestData) request))
            .start());
    CompletableFuture<ApiMessage> response = new CompletableFuture<>();
    responses.add(response);
    return response;
  }

  private void respond(long sinceMs, int pending, Comparison... comparisons) {
    responses
        .remove(0)
        .complete(
            RitsemCalls.VERIFY_REPLICAS.response(
                new VerificationStatus(
                    sinceMs, pending, 0, 0, List.of(), List.of(comparisons), 0)));
  }
}
