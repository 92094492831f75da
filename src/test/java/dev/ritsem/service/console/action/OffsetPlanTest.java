package dev.ritsem.service.console.action;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.base.time.Timers;
import dev.ritsem.client.Admin;
import dev.ritsem.client.internal.admin.AdminConnection;
import dev.ritsem.testing.CollidingNames;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.routing.ClusterClient;
import dev.ritsem.wire.routing.Retries;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;

class OffsetPlanTest {
  @Test
  void tooManyTopicsWithEqualHashesAreNotLookedUp() {
    BrokerClient brokers =
        (broker, api, request, version) -> CompletableFuture.completedFuture(responseTo(api));
    Timers never = (delayMs, task) -> {};
    Retries retries = new Retries(never, new ManualClock(0), 0, new Backoff(1, 1, Seeds.random(1)));
    Admin admin =
        AdminConnection.over(new ClusterClient(brokers, new BrokerId(1)), retries, 1).admin();

    var steps = new OffsetPlan("g", null, "latest", "").steps(admin).toCompletableFuture();

    assertThatThrownBy(steps::join).hasMessageContaining("have the same hash");
  }

  private static ApiMessage responseTo(ApiKeys api) {
    return switch (api) {
      case METADATA -> new MetadataResponseData();
      case FIND_COORDINATOR ->
          new FindCoordinatorResponseData()
              .setCoordinators(List.of(new Coordinator().setKey("g").setNodeId(1)));
      case OFFSET_FETCH ->
          new OffsetFetchResponseData()
              .setGroups(
                  List.of(
                      new OffsetFetchResponseGroup()
                          .setGroupId("g")
                          .setTopics(
                              IntStream.range(0, 251).mapToObj(OffsetPlanTest::topic).toList())));
      default -> throw new IllegalStateException("unexpected " + api);
    };
  }

  private static OffsetFetchResponseTopics topic(int number) {
    return new OffsetFetchResponseTopics()
        .setName(CollidingNames.of(number, 32))
        .setPartitions(List.of(new OffsetFetchResponsePartitions()));
  }
}
