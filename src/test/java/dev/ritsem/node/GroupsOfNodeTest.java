package dev.ritsem.node;

import static dev.ritsem.testing.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import dev.ritsem.broker.server.RawClient;
import dev.ritsem.testkit.BootstrapServers;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import dev.ritsem.testkit.TestTopic;
import dev.ritsem.wire.protocol.RequestEncoder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocolCollection;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Groups on one node, by Kafka's own consumer. */
@Tag("pre-merge")
@RitsemTest
@Timeout(120)
class GroupsOfNodeTest {
  private static final int RECORDS = 100;
  private static final long LIMIT_S = 60;

  /** Without the second request that gives a member its id. */
  private static final int JOIN_VERSION = 3;

  private String servers;

  /** A new topic, and the name of a group. */
  private String topic;

  private Admin admin;

  @BeforeEach
  void open(@BootstrapServers String all, @TestTopic(partitions = 3) String created) {
    servers = all;
    topic = created;
    admin = Admin.create(Map.of("bootstrap.servers", servers));
  }

  @AfterEach
  void close() {
    admin.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"classic", "consumer"})
  void aGroupContinuesAfterARestart(String protocol, RitsemCluster cluster) throws Exception {
    produce(0);
    assertThat(consume(protocol)).containsExactlyInAnyOrderElementsOf(values(0));
    assertThat(groups()).contains(topic);
    assertThat(committed()).isEqualTo(RECORDS);

    cluster.stopNode(1);
    cluster.startNode(1);

    assertThat(committed()).isEqualTo(RECORDS);
    produce(RECORDS);
    assertThat(consume(protocol)).containsExactlyInAnyOrderElementsOf(values(RECORDS));
    // A consumer does not wait for the response when it leaves.
    await("the group is empty", () -> state() == GroupState.EMPTY);
    admin.deleteConsumerGroups(List.of(topic)).all().get(LIMIT_S, TimeUnit.SECONDS);
    assertThat(groups()).doesNotContain(topic);
  }

  /** Without an answer the first member would wait for others until its connection is closed. */
  @Test
  @RitsemTest(settings = "group.initial.rebalance.delay.ms=3600000")
  void aNodeThatStopsAnswersWaitingMembers(RitsemNode node) throws Exception {
    try (RawClient member = new RawClient(node.boundEndpoints().get(0).port())) {
      await("the group is coordinated", () -> isCoordinated(member));
      member.send(ApiKeys.JOIN_GROUP, JOIN_VERSION, firstJoin());
      await("the member waits", () -> state() == GroupState.PREPARING_REBALANCE);

      CompletableFuture<Done> stopped = node.stop().toCompletableFuture();

      JoinGroupResponseData answer =
          (JoinGroupResponseData) member.receive(ApiKeys.JOIN_GROUP, JOIN_VERSION).body();
      assertThat(Errors.forCode(answer.errorCode())).isEqualTo(Errors.NOT_COORDINATOR);
      assertThat(stopped).succeedsWithin(LIMIT_S, TimeUnit.SECONDS);
    }
  }

  /** Each invalid byte becomes a character of three bytes, too many for a response's string. */
  @Test
  void aMemberWithInvalidTextDoesNotPreventListingGroups(RitsemNode node) throws Exception {
    try (RawClient member = new RawClient(node.boundEndpoints().get(0).port())) {
      await("the group is coordinated", () -> isCoordinated(member));
      JoinGroupRequestData join = firstJoin().setProtocolType("~".repeat(20_000));
      ByteBuffer frame =
          RequestEncoder.encode(ApiKeys.JOIN_GROUP, (short) JOIN_VERSION, 9, "raw", join);
      for (int i = 1_000; i < 19_000; i++) {
        frame.put(i, (byte) 0xFF);
      }
      member.sendBytes(frame);
      boolean isRejected = member.isClosedByServer();

      assertThat(admin.listGroups().all()).succeedsWithin(LIMIT_S, TimeUnit.SECONDS);
      assertThat(isRejected).isTrue();
    }
  }

  /** Whether the coordinator has loaded its groups: until then it refuses members. */
  private boolean isCoordinated(RawClient client) throws IOException {
    FindCoordinatorRequestData find = new FindCoordinatorRequestData().setKey(topic);
    FindCoordinatorResponseData found =
        (FindCoordinatorResponseData) client.ask(ApiKeys.FIND_COORDINATOR, 3, find);
    if (found.errorCode() != Errors.NONE.code()) {
      return false;
    }
    HeartbeatRequestData heartbeat =
        new HeartbeatRequestData().setGroupId(topic).setMemberId("nobody");
    HeartbeatResponseData answer =
        (HeartbeatResponseData) client.ask(ApiKeys.HEARTBEAT, 4, heartbeat);
    return answer.errorCode() == Errors.UNKNOWN_MEMBER_ID.code();
  }

  private JoinGroupRequestData firstJoin() {
    return new JoinGroupRequestData()
        .setGroupId(topic)
        .setProtocolType("consumer")
        .setSessionTimeoutMs(60_000)
        .setRebalanceTimeoutMs(60_000)
        .setProtocols(
            new JoinGroupRequestProtocolCollection(
                List.of(new JoinGroupRequestProtocol().setName("range")).iterator()));
  }

  @Test
  void onlyCoordinatorsWriteToTheOffsetsTopic() throws Exception {
    consume("classic", 0);
    try (KafkaProducer<String, String> producer = producer()) {
      assertThat(producer.send(new ProducerRecord<>("__consumer_offsets", "k", "v")))
          .failsWithin(LIMIT_S, TimeUnit.SECONDS)
          .withThrowableThat()
          .withCauseInstanceOf(InvalidTopicException.class);
    }
    TopicDescription offsets =
        Objects.requireNonNull(
            admin
                .describeTopics(Set.of("__consumer_offsets"))
                .allTopicNames()
                .get()
                .get("__consumer_offsets"));
    assertThat(offsets.isInternal()).isTrue();
  }

  private KafkaProducer<String, String> producer() {
    return new KafkaProducer<>(
        Map.of("bootstrap.servers", servers), new StringSerializer(), new StringSerializer());
  }

  private KafkaConsumer<String, String> consumer(String protocol) {
    return new KafkaConsumer<>(
        Map.of(
            "bootstrap.servers",
            servers,
            "group.id",
            topic,
            "group.protocol",
            protocol,
            "auto.offset.reset",
            "earliest",
            "enable.auto.commit",
            "false"),
        new StringDeserializer(),
        new StringDeserializer());
  }

  private void produce(int from) throws Exception {
    try (KafkaProducer<String, String> producer = producer()) {
      for (String value : values(from)) {
        producer.send(new ProducerRecord<>(topic, value, value)).get(LIMIT_S, TimeUnit.SECONDS);
      }
    }
  }

  private static List<String> values(int from) {
    return IntStream.range(from, from + RECORDS).mapToObj(Integer::toString).toList();
  }

  private List<String> consume(String protocol) {
    return consume(protocol, RECORDS);
  }

  /** Reads as many records as a member of the group, and commits them. */
  private List<String> consume(String protocol, int count) {
    List<String> read = new ArrayList<>();
    try (KafkaConsumer<String, String> consumer = consumer(protocol)) {
      consumer.subscribe(List.of(topic));
      long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(LIMIT_S);
      while ((read.size() < count || consumer.assignment().isEmpty()) && System.nanoTime() < end) {
        consumer.poll(Duration.ofMillis(100)).forEach(record -> read.add(record.value()));
      }
      consumer.commitSync();
    }
    return read;
  }

  private List<String> groups() throws Exception {
    return admin.listGroups().all().get().stream().map(GroupListing::groupId).toList();
  }

  private @Nullable GroupState state() throws Exception {
    return admin.listGroups().all().get().stream()
        .filter(group -> group.groupId().equals(topic))
        .findFirst()
        .flatMap(GroupListing::groupState)
        .orElse(null);
  }

  private long committed() throws Exception {
    Map<TopicPartition, OffsetAndMetadata> offsets =
        admin.listConsumerGroupOffsets(topic).partitionsToOffsetAndMetadata().get();
    return offsets.values().stream().mapToLong(OffsetAndMetadata::offset).sum();
  }
}
