package dev.ritsem.wire.protocol;

import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.time.Clock;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.protocol.MalformedRequestException.Reason;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignmentCollection;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class RequestDecoderTest {
  private static final Set<ApiKeys> SERVED =
      Set.of(ApiKeys.PRODUCE, ApiKeys.METADATA, ApiKeys.API_VERSIONS, ApiKeys.INIT_PRODUCER_ID);
  private static final ApiVersionTable TABLE = ApiVersionTable.of(SERVED);

  private final RequestDecoder decoder = new RequestDecoder(TABLE, SystemClock.INSTANCE);

  @Test
  void invalidTextIsChargedForItsEchoToo() {
    int length = 10_000;
    AtomicLong charged = new AtomicLong();

    new RequestDecoder(TABLE, SystemClock.INSTANCE, bytes -> charged.addAndGet(bytes) > 0)
        .decode(invalidName(length, 0));

    assertThat(charged.get()).isGreaterThan(5L * length);
  }

  /** Once it is stored, no response that lists it could be encoded, for any user. */
  @Test
  void textThatOutgrowsAStringOfTheProtocolIsRejected() {
    int invalidBytes = Short.MAX_VALUE / 3;

    RequestFrame longest = decoder.decode(invalidName(invalidBytes, 1));

    assertThat(RequestEncoder.encode(ApiKeys.METADATA, (short) 1, 1, null, longest.body()).limit())
        .isGreaterThan(Short.MAX_VALUE);
    assertRefused(invalidName(invalidBytes, 2), Reason.MALFORMED);
    assertRefused(invalidName(Short.MAX_VALUE, 0), Reason.MALFORMED);
  }

  /** Groups store it with their members, and describe it. */
  @Test
  void aClientIdThatOutgrowsAStringOfTheProtocolIsRejected() {
    int length = (Short.MAX_VALUE / 3) + 1;
    ByteBuffer frame = ByteBuffer.allocate(10 + length);
    frame.putShort(ApiKeys.API_VERSIONS.id).putShort((short) 0).putInt(1).putShort((short) length);
    while (frame.hasRemaining()) {
      frame.put((byte) 0xFF);
    }

    assertRefused(frame.flip(), Reason.MALFORMED);
  }

  /** A request with a name that begins with bytes that are not UTF-8. */
  private static ByteBuffer invalidName(int invalidBytes, int letters) {
    ByteBuffer frame = ByteBuffer.allocate(16 + invalidBytes + letters);
    frame.putShort(ApiKeys.METADATA.id).putShort((short) 1).putInt(1).putShort((short) -1);
    frame.putInt(1).putShort((short) (invalidBytes + letters));
    while (frame.hasRemaining()) {
      frame.put((byte) (frame.remaining() > letters ? 0xFF : 'x'));
    }
    return frame.flip();
  }

  @ParameterizedTest
  @EnumSource(names = {"FETCH", "LIST_OFFSETS", "OFFSET_FOR_LEADER_EPOCH", "DESCRIBE_PRODUCERS"})
  void overlongTopicNamesMayHaveFewPartitions(ApiKeys api) {
    RequestDecoder patient =
        new RequestDecoder(ApiVersionTable.of(Set.of(api)), new ManualClock(0));

    assertThat(patient.decode(partitionsOf(api, 1, 32_000, 1_000)).api()).isEqualTo(api);
    assertThatThrownBy(() -> patient.decode(partitionsOf(api, 3, 32_000, 1_000)))
        .hasMessageContaining("too long");
  }

  @Test
  void theLongestTopicNamesMayHaveAnyNumberOfPartitions() {
    ApiKeys api = ApiKeys.DESCRIBE_PRODUCERS;
    RequestDecoder patient =
        new RequestDecoder(ApiVersionTable.of(Set.of(api)), new ManualClock(0));

    assertThat(patient.decode(partitionsOf(api, 3, 249, 100_000)).api()).isEqualTo(api);
  }

  private static ByteBuffer partitionsOf(ApiKeys api, int topics, int nameLength, int partitions) {
    String name = "x".repeat(nameLength);
    ApiMessage request =
        switch (api) {
          case FETCH ->
              new FetchRequestData()
                  .setTopics(
                      nCopies(
                          topics,
                          new FetchTopic()
                              .setTopic(name)
                              .setPartitions(nCopies(partitions, new FetchPartition()))));
          case LIST_OFFSETS ->
              new ListOffsetsRequestData()
                  .setTopics(
                      nCopies(
                          topics,
                          new ListOffsetsTopic()
                              .setName(name)
                              .setPartitions(nCopies(partitions, new ListOffsetsPartition()))));
          case OFFSET_FOR_LEADER_EPOCH -> {
            OffsetForLeaderEpochRequestData epochs = new OffsetForLeaderEpochRequestData();
            for (int i = 0; i < topics; i++) {
              epochs
                  .topics()
                  .add(
                      new OffsetForLeaderTopic()
                          .setTopic(name)
                          .setPartitions(nCopies(partitions, new OffsetForLeaderPartition())));
            }
            yield epochs;
          }
          default -> {
            DescribeProducersRequestData producers = new DescribeProducersRequestData();
            for (int i = 0; i < topics; i++) {
              producers
                  .topics()
                  .add(
                      new TopicRequest().setName(name).setPartitionIndexes(nCopies(partitions, 0)));
            }
            yield producers;
          }
        };
    return RequestEncoder.encode(api, api.oldestVersion(), 1, null, request).position(4).slice();
  }

  @Test
  void aColdNodeReadsThousandsOfAssignmentsButNotForever() {
    CreatableTopic topic = new CreatableTopic().setName("t");
    for (int i = 0; i < 4_000; i++) {
      topic
          .assignments()
          .add(new CreatableReplicaAssignment().setPartitionIndex(i).setBrokerIds(List.of(1)));
    }
    CreateTopicsRequestData request = new CreateTopicsRequestData();
    request.topics().add(topic);
    ByteBuffer frame =
        RequestEncoder.encode(ApiKeys.CREATE_TOPICS, (short) 7, 1, null, request).position(4);

    assertThat(slowDecoder(200_000).decode(frame.slice()).body()).isEqualTo(request);
    assertThatThrownBy(() -> slowDecoder(500_000).decode(frame.slice()))
        .hasMessageContaining("ms to read");
  }

  @ParameterizedTest
  @ValueSource(shorts = {4, 7})
  @Tag("pre-merge")
  void asManyAssignmentsAreReadAsKafkaAccepts(short version) {
    for (int count : new int[] {999, 1_000, 2_500, 4_001, 4_002, 10_000}) {
      for (List<Integer> brokers : List.of(List.of(0), List.of(1), List.of(0, 1, 2))) {
        ByteBuffer frame = assignments(version, count, brokers, i -> i);

        CreateTopicsRequestData read =
            (CreateTopicsRequestData) slowDecoder(0).decode(frame).body();

        assertThat(read.timeoutMs()).isEqualTo(7);
        assertThat(read.topics().find("t").assignments().stream())
            .allMatch(one -> one.brokerIds().equals(brokers))
            .map(CreatableReplicaAssignment::partitionIndex)
            .hasSize(count)
            .doesNotHaveDuplicates();
      }
    }
  }

  /** The collection has 4,003 slots when it grows for the second time. */
  @Test
  void keysThatCollideWhileTheirCollectionGrowsAreRefused() {
    ByteBuffer frame = assignments((short) 7, 2_100, List.of(1), i -> i * 4_003);

    assertThatThrownBy(() -> slowDecoder(0).decode(frame)).hasMessageContaining("collide");
  }

  @Test
  void collidingKeysAreRefusedEvenIfTheArrayIsCutOff() {
    ByteBuffer frame = produceRequest(2_100, topic -> "x");

    assertThatThrownBy(() ->
            new RequestDecoder(TABLE, new ManualClock(0)).decode(frame.limit(frame.limit() - 1)))
        .hasMessageContaining("collide");
  }

  private static ByteBuffer assignments(
      short version, int count, List<Integer> brokers, IntUnaryOperator partition) {
    CreatableTopic topic =
        new CreatableTopic()
            .setName("t")
            .setAssignments(new CreatableReplicaAssignmentCollection(count + 1));
    for (int i = 0; i < count; i++) {
      topic
          .assignments()
          .add(
              new CreatableReplicaAssignment()
                  .setPartitionIndex(partition.applyAsInt(i))
                  .setBrokerIds(brokers));
    }
    CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(7);
    request.topics().add(topic);
    return RequestEncoder.encode(ApiKeys.CREATE_TOPICS, version, 1, null, request)
        .position(4)
        .slice();
  }

  /** The frame above has 2,000 readings of the clock. */
  private static RequestDecoder slowDecoder(long nanosPerReading) {
    return new RequestDecoder(
        ApiVersionTable.of(Set.of(ApiKeys.CREATE_TOPICS)),
        new Clock() {
          private long nanos;

          @Override
          public long nowMs() {
            return 0;
          }

          @Override
          public long nanoTime() {
            nanos += nanosPerReading;
            return nanos;
          }
        });
  }

  @Test
  void recordsOfAProduceRequestAreViewsOfTheFrame() {
    ByteBuffer encoded =
        RequestEncoder.encode(
            ApiKeys.PRODUCE,
            (short) 9,
            1,
            null,
            new ProduceRequestData()
                .setTopicData(
                    new ProduceRequestData.TopicProduceDataCollection(
                        List.of(
                                new ProduceRequestData.TopicProduceData()
                                    .setName("t")
                                    .setPartitionData(
                                        List.of(
                                            new ProduceRequestData.PartitionProduceData()
                                                .setRecords(
                                                    new WireRecords(
                                                        new BytesSlice(
                                                            ByteBuffer.wrap(new byte[200])))))))
                            .iterator())));
    ByteBuffer frame = ByteBuffer.allocateDirect(encoded.remaining()).put(encoded).flip();
    ProduceRequestData body =
        (ProduceRequestData) decoder.decode(frame.slice(4, frame.limit() - 4)).body();
    ByteBuffer records =
        WireRecords.bytesOf(body.topicData().iterator().next().partitionData().get(0).records());
    assertThat(records.isDirect()).isTrue();
    assertThat(records.remaining()).isEqualTo(200);
    records.put(7, (byte) 42);
    int found = -1;
    for (int i = 0; i < frame.limit(); i++) {
      found = frame.get(i) == 42 ? i : found;
    }
    assertThat(found).as("the byte changed through the view is found in the frame").isPositive();
  }

  @Test
  void anApiVersionsRequestOfAnUnknownVersionIsToBeAnsweredAtVersionZero() {
    ByteBuffer frame = ByteBuffer.allocate(20).putShort((short) 18).putShort((short) 99).putInt(5);
    RequestFrame request = decoder.decode(frame.rewind());
    assertThat(request.versionUnsupported()).isTrue();
    assertThat(request.version()).isZero();
    assertThat(request.correlationId()).isEqualTo(5);
  }

  @Test
  void aClientReadsTheVersionZeroAnswerToAnApiVersionsRequestItSentAtAnotherVersion() {
    ApiVersionsResponseData answer =
        new ApiVersionsResponseData().setErrorCode((short) 35).setApiKeys(TABLE.advertised());
    ByteBuffer frame = ResponseEncoder.encode(ApiKeys.API_VERSIONS, (short) 0, 1, answer).inline();
    ResponseDecoder.Decoded read =
        ResponseDecoder.decode(ApiKeys.API_VERSIONS, (short) 5, frame.slice(4, frame.limit() - 4));
    assertThat(read.body()).isEqualTo(answer);
  }

  @Test
  void anApiThatIsNotServedIsRefused() {
    assertRefused(header(ApiKeys.FETCH.id, (short) 12), Reason.UNKNOWN_API);
    assertRefused(header((short) -1, (short) 0), Reason.UNKNOWN_API);
    assertRefused(header((short) 999, (short) 0), Reason.UNKNOWN_API);
  }

  @Test
  void aVersionThatIsNotServedIsRefused() {
    assertRefused(header(ApiKeys.PRODUCE.id, (short) 2), Reason.UNSUPPORTED_VERSION);
    assertRefused(header(ApiKeys.PRODUCE.id, (short) 14), Reason.UNSUPPORTED_VERSION);
    assertRefused(header(ApiKeys.METADATA.id, (short) -1), Reason.UNSUPPORTED_VERSION);
    assertRefused(header(ApiKeys.INIT_PRODUCER_ID.id, (short) 6), Reason.UNSUPPORTED_VERSION);
  }

  @Test
  void bytesAfterARequestAreIgnored() {
    Seeds.forEach(
        RequestDecoderTest.class,
        500,
        seed -> {
          Random random = Seeds.random(seed);
          ApiKeys api = randomApi(random);
          short version = randomVersion(api, random);
          ByteBuffer request =
              RequestEncoder.encode(
                  api, version, 3, "c", new RandomMessages(random).request(api, version));
          request.getInt();
          byte[] more = new byte[1 + random.nextInt(20)];
          random.nextBytes(more);
          ByteBuffer longer = ByteBuffer.allocate(request.remaining() + more.length);
          longer.put(request.duplicate()).put(more).flip();
          assertThat(decoder.decode(longer).body()).isEqualTo(decoder.decode(request).body());
        });
  }

  @Test
  void arraysLargerThanTheFrameAreRefused() {
    ByteBuffer frame = header(ApiKeys.METADATA.id, (short) 1);
    frame.putInt(8 + 2, 0x7fff_ffff);
    assertRefused(frame, Reason.MALFORMED);
  }

  @Test
  void manyTinyElementsInALargeFrameAreRejectedBeforeTheyFillTheHeap() {
    int topics = 990_000;
    ByteBuffer frame = ByteBuffer.allocate(20 + topics * 6 + 4);
    frame.putShort(ApiKeys.METADATA.id).putShort((short) 9).putInt(1).putShort((short) -1);
    frame.put((byte) 0);
    frame.put((byte) 0xb1).put((byte) 0xb6).put((byte) 0x3c); // 990,000 + 1 as a varint
    for (int i = 0; i < topics; i++) {
      frame.put((byte) 2).put((byte) 'x');
      frame.put((byte) 0);
    }
    frame.put((byte) 0).put((byte) 0).put((byte) 0).put((byte) 0);
    RequestDecoder patient = new RequestDecoder(TABLE, new ManualClock(0));
    assertThat(((MetadataRequestData) patient.decode(frame.duplicate().flip()).body()).topics())
        .hasSize(topics);
    // The same number of elements, and nested ones: too many fields.
    int partitions = 999_999;
    ByteBuffer nested = ByteBuffer.allocate(100 + 2 * partitions * 8);
    nested.putShort(ApiKeys.PRODUCE.id).putShort((short) 3).putInt(1).putShort((short) -1);
    nested.putShort((short) -1).putShort((short) 1).putInt(1000).putInt(2);
    for (byte topic : new byte[] {'x', 'y'}) {
      nested.putShort((short) 1).put(topic).putInt(partitions);
      for (int i = 0; i < partitions; i++) {
        nested.putInt(0).putInt(-1);
      }
    }
    assertRefused(nested.flip(), Reason.MALFORMED);
  }

  /** Few need more time at their last element than many need to be noticed before. */
  @ParameterizedTest
  @ValueSource(ints = {6_000, 100_000})
  void topicsWithCollidingHashesAreRejectedBeforeTheyBlockTheEventLoop(int topics) {
    long start = SystemClock.INSTANCE.nanoTime();
    assertRefused(produceRequest(topics, topic -> "x"), Reason.MALFORMED);
    assertThat(SystemClock.INSTANCE.nanoTime() - start).isLessThan(20_000_000_000L);
  }

  @ParameterizedTest
  @ValueSource(strings = {"%d", "topic-%05d", "%d.events", "a rather long name of a topic %x"})
  void manyTopicsWithSimilarNamesAreRead(String name) {
    RequestDecoder patient = new RequestDecoder(TABLE, new ManualClock(0));
    ProduceRequestData read =
        (ProduceRequestData) patient.decode(produceRequest(50_000, name::formatted)).body();
    assertThat(read.topicData()).hasSize(50_000);
  }

  private static ByteBuffer produceRequest(int topics, IntFunction<String> name) {
    ByteBuffer frame = ByteBuffer.allocate(100 + topics * 60);
    frame.putShort(ApiKeys.PRODUCE.id).putShort((short) 3).putInt(1).putShort((short) -1);
    frame.putShort((short) -1).putShort((short) 1).putInt(1000).putInt(topics);
    for (int i = 0; i < topics; i++) {
      byte[] bytes = name.apply(i).getBytes(StandardCharsets.UTF_8);
      frame.putShort((short) bytes.length).put(bytes).putInt(0);
    }
    return frame.flip();
  }

  @Test
  void everyTruncationOfARequestIsRefused() {
    ByteBuffer request = metadataRequest();
    for (int length = 0; length < request.limit(); length++) {
      assertRefused(request.duplicate().limit(length), Reason.MALFORMED);
    }
  }

  @Test
  void mutatedRequestsAreEitherReadOrRefused() {
    Seeds.forEach(
        RequestDecoderTest.class,
        3_000,
        seed -> {
          Random random = Seeds.random(seed);
          ApiKeys api = randomApi(random);
          short version = randomVersion(api, random);
          ByteBuffer frame =
              RequestEncoder.encode(
                  api, version, 3, "c", new RandomMessages(random).request(api, version));
          frame.getInt();
          for (int i = 0; i < 1 + random.nextInt(4); i++) {
            frame.put(4 + random.nextInt(frame.limit() - 4), (byte) random.nextInt());
          }
          try {
            decoder.decode(frame);
          } catch (MalformedRequestException e) {
            assertThat(e.reason()).isNotNull();
          }
        });
  }

  private void assertRefused(ByteBuffer frame, Reason reason) {
    assertThatThrownBy(() -> decoder.decode(frame))
        .isInstanceOfSatisfying(
            MalformedRequestException.class, e -> assertThat(e.reason()).isEqualTo(reason));
  }

  private static ApiKeys randomApi(Random random) {
    return SERVED.stream().sorted().toList().get(random.nextInt(SERVED.size()));
  }

  private static short randomVersion(ApiKeys api, Random random) {
    int versions = api.latestVersion(false) - api.oldestVersion() + 1;
    return (short) (api.oldestVersion() + random.nextInt(versions));
  }

  private static ByteBuffer header(short key, short version) {
    return ByteBuffer.allocate(64)
        .putShort(key)
        .putShort(version)
        .putInt(1)
        .putShort((short) -1)
        .rewind();
  }

  private static ByteBuffer metadataRequest() {
    ByteBuffer frame =
        RequestEncoder.encode(
            ApiKeys.METADATA,
            (short) 12,
            1,
            "client",
            new MetadataRequestData()
                .setTopics(
                    List.of(new MetadataRequestData.MetadataRequestTopic().setName("topic"))));
    return frame.slice(4, frame.limit() - 4);
  }
}
