package dev.ritsem.node;

import static dev.ritsem.testing.Patience.await;
import static dev.ritsem.testing.Patience.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.testkit.RitsemTest;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import javax.management.JMException;
import javax.management.ObjectName;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.FeatureMetadata;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Kafka's Java client in consumer groups of a node in this JVM, in both protocols. */
@Tag("pre-merge")
@RitsemTest(settings = {"group.initial.rebalance.delay.ms=300", "offsets.topic.num.partitions=5"})
@Timeout(300)
class ConsumerGroupsTest {
  private static final int PARTITIONS = 4;
  private static final int RECORDS = 200;
  private static final Duration POLL = Duration.ofMillis(50);
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(120);

  private static RitsemNode node;
  private static Admin admin;

  @BeforeAll
  static void open(RitsemNode started) {
    node = started;
    admin = Admin.create(Map.of("bootstrap.servers", node.bootstrapServers()));
  }

  @AfterAll
  static void close() {
    admin.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"classic", "consumer"})
  void membersShareThePartitionsAndGoOnWhereTheGroupWas(String protocol) throws Exception {
    String topic = filledTopic("shared-" + protocol);
    String group = "group-" + protocol;
    Set<String> read = new HashSet<>();
    try (KafkaConsumer<String, String> one = consumer(group, protocol);
        KafkaConsumer<String, String> two = consumer(group, protocol)) {
      one.subscribe(List.of(topic));
      two.subscribe(List.of(topic));
      pollUntil(
          List.of(one, two),
          read,
          () ->
              one.assignment().size() == PARTITIONS / 2
                  && two.assignment().size() == PARTITIONS / 2);
      Set<TopicPartition> together = new HashSet<>(one.assignment());
      together.addAll(two.assignment());
      assertThat(together).hasSize(PARTITIONS);

      // The revoked member has not committed, so the next one reads the records again.
      pollUntil(List.of(one, two), read, () -> isAtEnd(one) && isAtEnd(two));
      assertThat(read).hasSize(RECORDS);
      one.commitSync();
      two.commitSync();

      two.unsubscribe();
      pollUntil(List.of(one), read, () -> one.assignment().size() == PARTITIONS);
    }
    assertThat(committed(group)).isEqualTo(RECORDS);

    produce(topic, RECORDS, RECORDS + 10);
    Set<String> later = new HashSet<>();
    try (KafkaConsumer<String, String> third = consumer(group, protocol)) {
      third.subscribe(List.of(topic));
      pollUntil(List.of(third), later, () -> later.size() >= 10);
    }
    assertThat(later)
        .containsExactlyInAnyOrderElementsOf(
            IntStream.range(RECORDS, RECORDS + 10).mapToObj(i -> "v" + i).toList());

    Set<String> all = new HashSet<>();
    try (KafkaConsumer<String, String> other = consumer("other-" + protocol, protocol)) {
      other.subscribe(List.of(topic));
      pollUntil(List.of(other), all, () -> all.size() == RECORDS + 10);
    }
    assertThat(all).as("what another group reads").containsAll(read).containsAll(later);
  }

  @ParameterizedTest
  @ValueSource(strings = {"classic", "consumer"})
  void administratorsSeeAndChangeAGroup(String protocol) throws Exception {
    String topic = filledTopic("administered-" + protocol);
    String group = "administered-" + protocol;
    try (KafkaConsumer<String, String> member = consumer(group, protocol)) {
      member.subscribe(List.of(topic));
      Set<String> read = new HashSet<>();
      pollUntil(List.of(member), read, () -> read.size() == RECORDS);
      member.commitSync();

      // The member may not have confirmed its partitions yet.
      await("the group is stable", () -> described(group).groupState() == GroupState.STABLE);
      ConsumerGroupDescription described = described(group);
      assertThat(described.type()).isEqualTo(GroupType.parse(protocol));
      assertThat(described.members()).hasSize(1);
      assertThat(described.members().iterator().next().assignment().topicPartitions())
          .hasSize(PARTITIONS);
      assertThat(described.members().iterator().next().host()).isEqualTo("/127.0.0.1");
      assertThat(listed(new ListGroupsOptions().withTypes(Set.of(GroupType.parse(protocol)))))
          .contains(group);
      assertThat(listed(new ListGroupsOptions().inGroupStates(Set.of(GroupState.EMPTY))))
          .doesNotContain(group);
      assertFailure(
          () -> admin.deleteConsumerGroups(List.of(group)).all().get(),
          GroupNotEmptyException.class);
    }
    await(() ->
        listed(new ListGroupsOptions().inGroupStates(Set.of(GroupState.EMPTY))).contains(group));

    TopicPartition first = new TopicPartition(topic, 0);
    admin
        .alterConsumerGroupOffsets(group, Map.of(first, new OffsetAndMetadata(3, "by hand")))
        .all()
        .get();
    assertThat(offsets(group).get(first)).isEqualTo(new OffsetAndMetadata(3, "by hand"));
    admin.deleteConsumerGroupOffsets(group, Set.of(first)).all().get();
    assertThat(offsets(group)).doesNotContainKey(first).hasSize(PARTITIONS - 1);
    admin.deleteConsumerGroups(List.of(group)).all().get();
    assertFailure(
        () -> admin.describeConsumerGroups(List.of(group)).all().get(),
        GroupIdNotFoundException.class);
    assertThat(listed(new ListGroupsOptions())).doesNotContain(group);
  }

  @Test
  void theRemovedDeliveryLimitIsRefusedWithItsAlternative() {
    ConfigResource configs = new ConfigResource(ConfigResource.Type.GROUP, "billing");

    assertThatThrownBy(() -> set(configs, "ritsem.consumer.delivery.count.limit", "2"))
        .hasMessageContainingAll("no longer supported", "share group");
  }

  @Test
  void aConsumerWithAssignedPartitionsCommitsItsOffsets() throws Exception {
    String topic = filledTopic("assigned");
    TopicPartition partition = new TopicPartition(topic, 1);
    try (KafkaConsumer<String, String> consumer = consumer("simple", "classic")) {
      consumer.assign(List.of(partition));
      consumer.commitSync(Map.of(partition, new OffsetAndMetadata(7, "seven")));
    }
    try (KafkaConsumer<String, String> consumer = consumer("simple", "classic")) {
      assertThat(consumer.committed(Set.of(partition)).get(partition))
          .isEqualTo(new OffsetAndMetadata(7, "seven"));
      consumer.assign(List.of(partition));
      assertThat(consumer.position(partition)).isEqualTo(7);
    }
  }

  @Test
  void aMemberThatWasRemovedCannotCommit() throws Exception {
    String topic = filledTopic("fenced");
    try (KafkaConsumer<String, String> member = consumer("fenced", "classic")) {
      member.subscribe(List.of(topic));
      Set<String> read = new HashSet<>();
      pollUntil(List.of(member), read, () -> !read.isEmpty());
      admin
          .removeMembersFromConsumerGroup("fenced", new RemoveMembersFromConsumerGroupOptions())
          .all()
          .get();

      assertThatThrownBy(member::commitSync).isInstanceOf(CommitFailedException.class);
    }
  }

  @Test
  void aGroupHasItsOwnConfigsWithinTheBrokersBounds() throws Exception {
    ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, "configured");
    set(group, "consumer.heartbeat.interval.ms", "6000");

    assertThat(
            present(
                    present(admin.describeConfigs(List.of(group)).all().get().get(group))
                        .get("consumer.heartbeat.interval.ms"))
                .value())
        .isEqualTo("6000");
    assertThat(
            admin
                .listConfigResources(
                    Set.of(ConfigResource.Type.GROUP), new ListConfigResourcesOptions())
                .all()
                .get())
        .contains(group);
    assertThatThrownBy(() -> set(group, "consumer.heartbeat.interval.ms", "1"))
        .hasMessageContaining("must be in the range 5000 to 15000");
  }

  @Test
  void theConsumerProtocolIsAFinalisedFeature() throws Exception {
    FeatureMetadata features = admin.describeFeatures().featureMetadata().get();

    assertThat(present(features.finalizedFeatures().get("group.version")).maxVersionLevel())
        .isEqualTo((short) 1);
  }

  @Test
  void metricsOfGroupsAreSeenThroughJmxAndMicrometer() throws Exception {
    MeterRegistry registry = new SimpleMeterRegistry();
    AutoCloseable shown = node.showMetricsIn(registry);
    try {
      String topic = filledTopic("measured");
      Map<TopicPartition, OffsetAndMetadata> offsets =
          Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(1));
      admin.alterConsumerGroupOffsets("measured", offsets).all().get();
      TopicPartition first = new TopicPartition(topic, 0);
      long end =
          present(admin.listOffsets(Map.of(first, OffsetSpec.latest())).all().get().get(first))
              .offset();

      ObjectName lag =
          new ObjectName(
              "ritsem.coordinator.group:type=group-lag,group=measured,topic="
                  + topic
                  + ",partition=0");
      awaitAsserted(() -> assertThat(attribute(lag, "lag")).isEqualTo((double) (end - 1)));
      ObjectName groups =
          new ObjectName("kafka.coordinator.group:type=GroupMetadataManager,name=NumGroups");
      awaitAsserted(() ->
          assertThat(attribute(groups, "Value"))
              .isInstanceOfSatisfying(Long.class, count -> assertThat(count).isPositive()));
      awaitAsserted(() ->
          assertThat(
                  registry
                      .get("kafka.server.group-coordinator-metrics.offset-commit-count")
                      .functionCounter()
                      .count())
              .isPositive());
      awaitAsserted(() ->
          assertThat(
                  registry
                      .get("ritsem.coordinator.group.group-lag.lag")
                      .tag("group", "measured")
                      .gauge()
                      .value())
              .isEqualTo((double) (end - 1)));
    } finally {
      shown.close();
    }
    assertThat(registry.getMeters()).isEmpty();
  }

  private static <T> T present(@Nullable T value) {
    return Objects.requireNonNull(value);
  }

  private static Object attribute(ObjectName bean, String attribute) {
    try {
      return ManagementFactory.getPlatformMBeanServer().getAttribute(bean, attribute);
    } catch (JMException e) {
      return e;
    }
  }

  private static void set(ConfigResource resource, String key, String value) throws Exception {
    admin
        .incrementalAlterConfigs(
            Map.of(
                resource,
                List.of(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET))))
        .all()
        .get();
  }

  private static ConsumerGroupDescription described(String group) throws Exception {
    return present(admin.describeConsumerGroups(List.of(group)).describedGroups().get(group)).get();
  }

  private static Collection<String> listed(ListGroupsOptions options) {
    try {
      return admin.listGroups(options).all().get().stream().map(GroupListing::groupId).toList();
    } catch (InterruptedException | ExecutionException e) {
      throw new AssertionError(e);
    }
  }

  private static Map<TopicPartition, OffsetAndMetadata> offsets(String group) throws Exception {
    return admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get();
  }

  private static long committed(String group) throws Exception {
    return offsets(group).values().stream().mapToLong(OffsetAndMetadata::offset).sum();
  }

  private static void assertFailure(ThrowingCallable call, Class<?> cause) {
    assertThatThrownBy(call).isInstanceOf(ExecutionException.class).cause().isInstanceOf(cause);
  }

  private static void pollUntil(
      List<KafkaConsumer<String, String>> consumers, Set<String> read, BooleanSupplier condition) {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - start > PATIENCE_NANOS) {
        throw new AssertionError(
            "after two minutes: %d records, %s"
                .formatted(
                    read.size(), consumers.stream().map(KafkaConsumer::assignment).toList()));
      }
      for (KafkaConsumer<String, String> consumer : consumers) {
        consumer.poll(POLL).forEach(record -> read.add(record.value()));
      }
    }
  }

  private static boolean isAtEnd(KafkaConsumer<String, String> consumer) {
    return consumer.assignment().stream()
        .allMatch(partition -> consumer.position(partition) == RECORDS / PARTITIONS);
  }

  private static String filledTopic(String name) throws Exception {
    admin.createTopics(List.of(new NewTopic(name, PARTITIONS, (short) 1))).all().get();
    produce(name, 0, RECORDS);
    return name;
  }

  private static void produce(String topic, int from, int to) {
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", node.bootstrapServers()),
            new StringSerializer(),
            new StringSerializer())) {
      for (int i = from; i < to; i++) {
        var _ = producer.send(new ProducerRecord<>(topic, i % PARTITIONS, "k" + i, "v" + i));
      }
    }
  }

  private static KafkaConsumer<String, String> consumer(String group, String protocol) {
    return new KafkaConsumer<>(
        Map.of(
            "bootstrap.servers",
            node.bootstrapServers(),
            "group.id",
            group,
            "group.protocol",
            protocol,
            "auto.offset.reset",
            "earliest",
            "enable.auto.commit",
            "false",
            // Closing waits for the last fetch, which finds no records.
            "fetch.max.wait.ms",
            "50"),
        new StringDeserializer(),
        new StringDeserializer());
  }
}
