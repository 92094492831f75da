package dev.ritsem.client.internal.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.client.internal.cluster.MetadataCore;
import dev.ritsem.client.internal.cluster.MetadataLimits;
import dev.ritsem.client.internal.cluster.OutgoingRequest;
import dev.ritsem.client.internal.consumer.Position;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.transport.BrokerAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.junit.jupiter.api.Test;

class ManualAssignmentTest {
  private static final Uuid TOPIC = new Uuid(1, 2);

  private final MetadataCore metadata =
      new MetadataCore(
          List.of(new BrokerAddress(BrokerAddress.UNKNOWN_ID, "localhost", 9092)),
          new MetadataLimits(300_000, 100, 1_000, 60_000, false),
          Seeds.random(1),
          0);

  private void hear(OutgoingRequest request, MetadataResponseTopic topic) {
    MetadataResponseData response = new MetadataResponseData();
    response.topics().add(topic.setName("t"));
    metadata.onResponse(request, response, 0);
  }

  @Test
  void thePartitionsOfTopicsWithSimilarNamesAreCopiedInLinearTime() {
    Map<TopicPartition, Optional<Position>> starts = new HashMap<>();
    for (int i = 0; i < 100_000; i++) {
      starts.put(new TopicPartition("t" + (i / 100), i % 100), Optional.empty());
    }

    assertTimeoutPreemptively(
        Duration.ofSeconds(10),
        () ->
            new ManualAssignment(
                new GroupSubscriptionMode.Partitions(starts).starts(), metadata, 1_000));
  }

  /** Otherwise the source would drop its position, and go on from a committed offset, or none. */
  @Test
  void aBrokerThatDoesNotKnowTheTopicYetTakesNoPartitionAway() {
    ManualAssignment assignment =
        new ManualAssignment(Map.of(new TopicPartition("t", 0), Optional.empty()), metadata, 1_000);
    List<OutgoingRequest> sent = new ArrayList<>();
    metadata.poll(0, sent::add);
    assertThat(assignment.target()).isEmpty();
    hear(
        sent.get(0),
        new MetadataResponseTopic()
            .setTopicId(TOPIC)
            .setPartitions(List.of(new MetadataResponsePartition().setLeaderId(1))));
    assertThat(assignment.target()).isEqualTo(Map.of(TOPIC, Set.of(0)));

    hear(
        sent.get(0),
        new MetadataResponseTopic().setErrorCode(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code()));

    assertThat(assignment.target()).isEqualTo(Map.of(TOPIC, Set.of(0)));
  }
}
