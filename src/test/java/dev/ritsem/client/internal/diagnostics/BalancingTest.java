package dev.ritsem.client.internal.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.wire.calls.MeasuredLoads;
import dev.ritsem.wire.calls.RitsemCall;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class BalancingTest {
  private static final BrokerId OPEN = new BrokerId(1);
  private static final BrokerId CLOSED = new BrokerId(2);

  /** As with a user that has the ClusterAction permission alone. */
  @Test
  void theMissingPermissionIsNamed() {
    ClusterReader cluster =
        new ClusterReader(
            (broker, api, request, version) ->
                CompletableFuture.completedFuture(
                    api == ApiKeys.DESCRIBE_LOG_DIRS
                        ? new DescribeLogDirsResponseData()
                            .setErrorCode(error(broker.equals(CLOSED)))
                            .setResults(
                                broker.equals(CLOSED)
                                    ? List.of()
                                    : List.of(new DescribeLogDirsResult().setUsableBytes(5)))
                        : RitsemCall.error(ErrorCode.CLUSTER_AUTHORIZATION_FAILED, null)),
            OPEN,
            Runnable::run);

    MeasuredLoads loads =
        new Balancing(cluster).measure(List.of(OPEN, CLOSED)).toCompletableFuture().join();

    assertThat(loads.freeBytes()).isEqualTo(Map.of(OPEN, 5L));
    assertThat(loads.missing())
        .isEqualTo(
            Map.of(
                OPEN,
                "the traffic of node 1 is unknown: the inter-broker user lacks the"
                    + " DescribeConfigs permission on the cluster",
                CLOSED,
                "the load of node 2 is unknown: the inter-broker user lacks the Describe"
                    + " permission on the cluster"));
  }

  private static short error(boolean refused) {
    return (refused ? Errors.CLUSTER_AUTHORIZATION_FAILED : Errors.NONE).code();
  }
}
