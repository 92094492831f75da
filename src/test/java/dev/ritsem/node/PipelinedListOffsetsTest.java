package dev.ritsem.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.server.RawClient;
import dev.ritsem.testkit.BootstrapServers;
import dev.ritsem.testkit.RitsemTest;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

/**
 * An end offset below a consumer's position gives it a negative lag, which stalls Kafka Streams.
 */
@RitsemTest
class PipelinedListOffsetsTest {
  private static final String TOPIC = "pipelined";
  private static final int FETCH_VERSION = 12;
  private static final int LIST_VERSION = 7;

  @Test
  void theEndOffsetIsNotOlderThanTheFetchResponseBeforeIt(@BootstrapServers String servers)
      throws Exception {
    produce(servers);
    FetchTopic atEnd =
        new FetchTopic()
            .setTopic(TOPIC)
            .setPartitions(
                List.of(new FetchPartition().setFetchOffset(1).setPartitionMaxBytes(1_000)));
    ListOffsetsTopic latest =
        new ListOffsetsTopic()
            .setName(TOPIC)
            .setPartitions(List.of(new ListOffsetsPartition().setTimestamp(-1)));
    try (RawClient client =
        new RawClient(Integer.parseInt(servers.substring(servers.lastIndexOf(':') + 1)))) {
      ListOffsetsRequestData list =
          new ListOffsetsRequestData().setReplicaId(-1).setTopics(List.of(latest));
      client.send(
          ApiKeys.FETCH,
          FETCH_VERSION,
          new FetchRequestData().setMinBytes(1).setMaxWaitMs(60_000).setTopics(List.of(atEnd)));
      client.send(ApiKeys.LIST_OFFSETS, LIST_VERSION, list);

      produce(servers);

      var fetched = (FetchResponseData) client.receive(ApiKeys.FETCH, FETCH_VERSION).body();
      var listed =
          (ListOffsetsResponseData) client.receive(ApiKeys.LIST_OFFSETS, LIST_VERSION).body();
      assertThat(fetched.responses().get(0).partitions().get(0).highWatermark()).isEqualTo(2);
      assertThat(listed.topics().get(0).partitions().get(0).offset()).isEqualTo(2);
    }
  }

  private static void produce(String servers) throws Exception {
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", servers), new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>(TOPIC, 0, "k", "v")).get();
    }
  }
}
