package dev.ritsem.wire.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.CollidingNames;
import dev.ritsem.testing.ManualClock;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicCollection;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopicCollection;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceDataCollection;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.RequestUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(value = 10, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LargeKeyedArrayTest {
  private static final List<String> NAMES =
      IntStream.range(0, 10_000).mapToObj(i -> "t" + (i / 250) + "-" + (i % 250)).toList();

  @ParameterizedTest
  @ValueSource(shorts = {4, 7})
  void manyNumberedTopicsAreCreatedInOneRequest(short version) {
    var topics = new CreatableTopicCollection(NAMES.size() + 1);
    NAMES.forEach(name -> topics.add(new CreatableTopic().setName(name)));
    var request =
        new CreateTopicsRequestData().setTopics(topics).setTimeoutMs(7).setValidateOnly(true);

    var read = (CreateTopicsRequestData) read(ApiKeys.CREATE_TOPICS, version, request);

    assertThat(read).isEqualTo(request);
    assertThat(read.topics().find("t12-200")).isNotNull();
  }

  @Test
  void manyNumberedTopicsAreWrittenInOneRequest() {
    var topics = new TopicProduceDataCollection(NAMES.size() + 1);
    NAMES.forEach(name -> topics.add(new TopicProduceData().setName(name)));
    var request = new ProduceRequestData().setTransactionalId("t").setTopicData(topics);

    assertThat(read(ApiKeys.PRODUCE, (short) 12, request)).isEqualTo(request);
  }

  @ParameterizedTest
  @ValueSource(shorts = {8, 13})
  void aNodeReadsTheMetadataOfManyNumberedTopics(short version) {
    MetadataResponseData response = metadata(NAMES);

    assertThat(
            ResponseDecoder.decodeCheckingKeys(ApiKeys.METADATA, version, frame(response, version))
                .body())
        .isEqualTo(response);
  }

  @Test
  void aClientReadsTheMetadataOfTopicsWithEqualHashes() {
    short version = 13;
    MetadataResponseData response =
        metadata(IntStream.range(0, 8_100).mapToObj(i -> CollidingNames.of(i, 32)).toList());

    assertThat(ResponseDecoder.decode(ApiKeys.METADATA, version, frame(response, version)).body())
        .isEqualTo(response);
  }

  private static ApiMessage read(ApiKeys api, short version, ApiMessage request) {
    return new RequestDecoder(ApiVersionTable.of(Set.of(api)), new ManualClock(0))
        .decode(RequestEncoder.encode(api, version, 1, null, request).position(4).slice())
        .body();
  }

  private static MetadataResponseData metadata(List<String> names) {
    var topics = new MetadataResponseTopicCollection(names.size() + 1);
    names.forEach(name -> topics.add(new MetadataResponseTopic().setName(name)));
    MetadataResponseData response = new MetadataResponseData().setTopics(topics);
    response.brokers().add(new MetadataResponseBroker().setNodeId(1).setHost("h").setPort(9092));
    return response;
  }

  private static ByteBuffer frame(MetadataResponseData response, short version) {
    return RequestUtils.serialize(
        new ResponseHeaderData(),
        ApiKeys.METADATA.responseHeaderVersion(version),
        response,
        version);
  }
}
