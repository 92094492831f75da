package dev.ritsem.broker.tier.metadata;

import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.tier.metadata.MetadataProgress.Position;
import dev.ritsem.wire.protocol.WireIds;
import dev.ritsem.wire.routing.RecordRequests;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ProduceRequestData;

/** The requests to the leaders of the metadata topic, and the parts of their responses. */
final class MetadataRequests {
  static final long EARLIEST = -2;
  static final long LATEST = -1;

  /** How long a leader waits for new records: also how long a new partition has to wait. */
  private static final int WAIT_MS = 500;

  private static final int RESPONSE_BYTES = 1 << 22;
  private static final int PARTITION_BYTES = 1 << 20;
  private static final int PRODUCE_TIMEOUT_MS = 5_000;

  private MetadataRequests() {}

  private static RecordRequests requests(TopicImage topic) {
    return new RecordRequests(topic.name(), WireIds.uuid(topic.id()));
  }

  private static int leaderEpoch(TopicImage topic, int partition) {
    PartitionRegistration registration = topic.partition(partition);
    return registration == null ? -1 : registration.leaderEpoch();
  }

  /** A request for committed records from these positions on. */
  static FetchRequestData fetch(TopicImage topic, List<Position> positions) {
    List<FetchPartition> wanted = new ArrayList<>();
    for (Position position : positions) {
      wanted.add(
          new FetchPartition()
              .setPartition(position.partition())
              .setCurrentLeaderEpoch(leaderEpoch(topic, position.partition()))
              .setFetchOffset(position.next())
              .setLastFetchedEpoch(position.lastEpoch())
              .setPartitionMaxBytes(PARTITION_BYTES));
    }
    return requests(topic).fetch(wanted, RESPONSE_BYTES).setMaxWaitMs(WAIT_MS).setMinBytes(1);
  }

  /** A request for the start or end of partitions. */
  static ListOffsetsRequestData offsets(
      TopicImage topic, List<Position> positions, long timestamp) {
    List<ListOffsetsPartition> wanted = new ArrayList<>();
    for (Position position : positions) {
      wanted.add(
          new ListOffsetsPartition()
              .setPartitionIndex(position.partition())
              .setCurrentLeaderEpoch(leaderEpoch(topic, position.partition()))
              .setTimestamp(timestamp));
    }
    return requests(topic).offsets(wanted, PRODUCE_TIMEOUT_MS);
  }

  /** The partitions of a response by their numbers. */
  static Map<Integer, ListOffsetsPartitionResponse> partitions(ListOffsetsResponseData response) {
    Map<Integer, ListOffsetsPartitionResponse> partitions = new HashMap<>();
    response
        .topics()
        .forEach(
            topic -> topic.partitions().forEach(one -> partitions.put(one.partitionIndex(), one)));
    return partitions;
  }

  /** A request to append a batch, with the response when it is committed. */
  static ProduceRequestData produce(TopicImage topic, int partition, ByteBuffer batch) {
    return requests(topic).produce(Map.of(partition, batch), PRODUCE_TIMEOUT_MS);
  }
}
