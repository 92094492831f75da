package dev.ritsem.client;

import static dev.ritsem.client.StreamsTestCluster.committed;
import static dev.ritsem.client.StreamsTestCluster.get;
import static dev.ritsem.testing.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.Done;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ritsem.client.ConsumerMessage.CommittableMessage;
import dev.ritsem.client.ConsumerMessage.CommittableOffset;
import dev.ritsem.client.ConsumerMessage.PartitionOffset;
import dev.ritsem.client.StreamsTestCluster.Way;
import dev.ritsem.client.admin.PartitionsRejectedException;
import dev.ritsem.client.internal.settings.ConsumerKeys;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.GroupSubscribedToTopicException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Streams that are members of a group, on a real node, over each transport. */
@Timeout(120)
class GroupStreamsTest {
  private static StreamsTestCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = new StreamsTestCluster();
  }

  @AfterAll
  static void stop() throws Exception {
    cluster.close();
  }

  private static void produce(Way way, String topic, int first, int count) throws Exception {
    get(
        Source.range(first, first + count - 1)
            .map(i -> new ProducerRecord<>(topic, "k" + i, "v" + i))
            .runWith(Producer.sink(cluster.producing(way)), cluster.system()));
  }

  /** Reads as many records as a member, and leaves. */
  private static List<String> read(Way way, String group, String topic, int count)
      throws Exception {
    var running =
        Consumer.committableSource(cluster.member(way, group), Subscriptions.topics(topic))
            .take(count)
            .alsoTo(
                Flow.<CommittableMessage<String, String>>create()
                    .map(CommittableMessage::committableOffset)
                    .to(Committer.sink(CommitterSettings.create())))
            .map(message -> message.record().value())
            .toMat(Sink.<String>seq(), Keep.both())
            .run(cluster.system());
    List<String> values = get(running.second());
    get(running.first().isShutdown());
    return values;
  }

  @Test
  void anOffsetThatNoSourceDeliveredIsRejected() {
    CommittableOffset invented =
        new CommittableOffset() {
          @Override
          public PartitionOffset partitionOffset() {
            return new PartitionOffset("invented", new TopicPartition("t", 0), 7);
          }

          @Override
          public CompletionStage<Done> commit() {
            return CompletableFuture.completedFuture(Done.getInstance());
          }

          @Override
          public int sizeInBytes() {
            return 0;
          }

          @Override
          public String toString() {
            return "an invented offset";
          }
        };

    assertThatThrownBy(() ->
            get(
                Source.single(invented)
                    .runWith(Committer.sink(CommitterSettings.create()), cluster.system())))
        .cause()
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("an invented offset");
  }

  @ParameterizedTest
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  void aMemberStartsAtTheCommittedOffsets(Way way) throws Exception {
    String topic = cluster.createTopic(way, 3);
    String group = "goes-on-" + way;
    produce(way, topic, 0, 100);

    List<String> first = read(way, group, topic, 60);
    List<String> second = read(way, group, topic, 40);

    assertThat(first).hasSize(60).doesNotContainAnyElementsOf(second);
    assertThat(second).hasSize(40).doesNotHaveDuplicates();
    try (Admin admin = cluster.admin(way)) {
      assertThat(
              get(admin.listConsumerGroupOffsets(group)).values().stream()
                  .mapToLong(OffsetAndMetadata::offset)
                  .sum())
          .isEqualTo(100);
    }
  }

  /** A member with its own stage, and the records that it has processed. */
  private static DrainingControl<Done> work(
      Way way, String group, String topic, Collection<String> processed) {
    return Consumer.committableSource(cluster.member(way, group), Subscriptions.topics(topic))
        .mapAsyncUnordered(
            4,
            message ->
                CompletableFuture.supplyAsync(
                    () -> {
                      processed.add(message.record().value());
                      return message.committableOffset();
                    },
                    CompletableFuture.delayedExecutor(
                        message.record().offset() % 3, TimeUnit.MILLISECONDS)))
        .toMat(Committer.sink(CommitterSettings.create()), DrainingControl::create)
        .run(cluster.system());
  }

  private static void awaitSize(Collection<?> processed, int size) {
    await(() -> processed.size() >= size);
  }

  @ParameterizedTest
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  @Tag("pre-merge")
  void joiningAndLeavingMembersUnderLoadProcessNoRecordTwice(Way way) throws Exception {
    String topic = cluster.createTopic(way, 6);
    String group = "shared-" + way;
    produce(way, topic, 0, 600);
    Collection<String> processed = new ConcurrentLinkedQueue<>();
    DrainingControl<Done> first = work(way, group, topic, processed);
    awaitSize(processed, 50);
    DrainingControl<Done> second = work(way, group, topic, processed);
    // The first member releases partitions after it has committed its records in process.
    await(() -> !get(second.positions()).isEmpty());
    produce(way, topic, 600, 600);
    awaitSize(processed, 900);

    assertThat(get(first.drainAndShutdown(cluster.system().dispatcher())))
        .isEqualTo(Done.getInstance());
    awaitSize(processed, 1_200);
    get(second.drainAndShutdown(cluster.system().dispatcher()));

    assertThat(processed).hasSize(1_200).doesNotHaveDuplicates();
    try (Admin admin = cluster.admin(way)) {
      assertThat(
              get(admin.listConsumerGroupOffsets(group)).values().stream()
                  .mapToLong(OffsetAndMetadata::offset)
                  .sum())
          .isEqualTo(1_200);
      assertThat(get(admin.describeConsumerGroup(group)).members()).isEmpty();
    }
  }

  @ParameterizedTest
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  void atMostOnceARecordIsCommittedBeforeItIsEmitted(Way way) throws Exception {
    String topic = cluster.createTopic(way, 1);
    String group = "at-most-" + way;
    produce(way, topic, 0, 20);
    try (Admin admin = cluster.admin(way)) {
      TopicPartition only = new TopicPartition(topic, 0);
      var running =
          Consumer.atMostOnceSource(cluster.member(way, group), Subscriptions.topics(topic))
              .take(5)
              .mapAsync(
                  1,
                  record ->
                      admin
                          .listConsumerGroupOffsets(group)
                          .thenApply(offsets -> committed(offsets, only) - record.offset()))
              .toMat(Sink.<Long>seq(), Keep.both())
              .run(cluster.system());

      assertThat(get(running.second())).hasSize(5).allMatch(ahead -> ahead >= 1 && ahead <= 2);
      get(running.first().isShutdown());
      List<String> rest =
          get(
              Consumer.atMostOnceSource(cluster.member(way, group), Subscriptions.topics(topic))
                  .map(ConsumerRecord::value)
                  .take(3)
                  .runWith(Sink.<String>seq(), cluster.system()));
      assertThat(rest).first().isIn("v5", "v6");
    }
  }

  @ParameterizedTest
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  void aStreamThatDropsARecordFailsAndNamesIt(Way way) throws Exception {
    String topic = cluster.createTopic(way, 1);
    produce(way, topic, 0, 500);

    assertThatThrownBy(() ->
            get(
                Consumer.committableSource(
                        cluster
                            .member(way, "forgets-" + way)
                            .with(ConsumerKeys.UNCOMMITTED_MAX, 100),
                        Subscriptions.topics(topic))
                    .filter(message -> message.record().offset() != 7)
                    .map(CommittableMessage::committableOffset)
                    .runWith(
                        Committer.sink(CommitterSettings.create().withMaxBatch(10)),
                        cluster.system())))
        .cause()
        .isInstanceOf(UncommittedRecordException.class)
        .hasMessageContaining("offset 7 of " + topic + "-0")
        .hasMessageContaining("CUMULATIVE");
  }

  @ParameterizedTest
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  void whatAStreamProcessedBeforeItFailedIsCommitted(Way way) throws Exception {
    String topic = cluster.createTopic(way, 1);
    String group = "partly-" + way;
    produce(way, topic, 0, 10);
    var running =
        Consumer.committableSource(cluster.member(way, group), Subscriptions.topics(topic))
            .map(message -> {
              if (message.record().offset() == 7) {
                throw new IllegalStateException("on purpose");
              }
              return message.committableOffset();
            })
            .toMat(
                Committer.sink(CommitterSettings.create().withMaxInterval(Duration.ofMinutes(5))),
                Keep.both())
            .run(cluster.system());
    assertThatThrownBy(() -> get(running.second())).cause().hasMessage("on purpose");
    get(running.first().isShutdown());

    try (Admin admin = cluster.admin(way)) {
      assertThat(
              committed(get(admin.listConsumerGroupOffsets(group)), new TopicPartition(topic, 0)))
          .isEqualTo(7);
    }
  }

  @ParameterizedTest
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  void aStreamThatFiltersCommitsCumulatively(Way way) throws Exception {
    String topic = cluster.createTopic(way, 1);
    String group = "filters-" + way;
    produce(way, topic, 0, 500);
    Set<String> processed = ConcurrentHashMap.newKeySet();
    DrainingControl<Done> control =
        Consumer.committableSource(
                cluster.member(way, group).with(ConsumerKeys.UNCOMMITTED_MAX, 400),
                Subscriptions.topics(topic))
            .filter(message -> message.record().offset() % 10 == 9)
            .map(message -> {
              processed.add(message.record().value());
              return message.committableOffset();
            })
            .toMat(
                Committer.sink(
                    CommitterSettings.create()
                        .withMaxBatch(5)
                        .withMaxInterval(Duration.ofMillis(100))
                        .withOrder(CommitOrder.CUMULATIVE)),
                DrainingControl::create)
            .run(cluster.system());
    awaitSize(processed, 50);
    get(control.drainAndShutdown(cluster.system().dispatcher()));
    try (Admin admin = cluster.admin(way)) {
      assertThat(get(admin.listConsumerGroupOffsets(group)).get(new TopicPartition(topic, 0)))
          .extracting(OffsetAndMetadata::offset)
          .isEqualTo(500L);
    }
  }

  @ParameterizedTest
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  void aGroupIsDescribedAndItsOffsetsAreResetWhenItIsEmpty(Way way) throws Exception {
    String topic = cluster.createTopic(way, 2);
    String group = "admin-" + way;
    produce(way, topic, 0, 50);
    Collection<String> processed = new ConcurrentLinkedQueue<>();
    DrainingControl<Done> member = work(way, group, topic, processed);
    awaitSize(processed, 50);
    get(member.positions());
    Map<TopicPartition, OffsetAndMetadata> start =
        Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(1));
    try (Admin admin = cluster.admin(way)) {
      ConsumerGroupDescription described = get(admin.describeConsumerGroup(group));
      assertThat(described.type()).isEqualTo(GroupType.CONSUMER);
      assertThat(described.members())
          .singleElement()
          .extracting(MemberDescription::assignment)
          .satisfies(owned -> assertThat(owned.topicPartitions()).hasSize(2));
      assertThat(get(admin.listGroups(Set.of(), Set.of(GroupType.CONSUMER))))
          .extracting(GroupListing::groupId)
          .contains(group);
      assertThatThrownBy(() -> get(admin.deleteConsumerGroup(group)))
          .cause()
          .isInstanceOf(GroupNotEmptyException.class);
      assertThatThrownBy(() -> get(admin.alterConsumerGroupOffsets(group, start)))
          .cause()
          .isInstanceOfSatisfying(
              PartitionsRejectedException.class,
              rejected ->
                  assertThat(rejected.failures().values())
                      .allMatch(UnknownMemberIdException.class::isInstance));
      assertThatThrownBy(() -> get(admin.deleteConsumerGroupOffsets(group, start.keySet())))
          .cause()
          .isInstanceOfSatisfying(
              PartitionsRejectedException.class,
              rejected ->
                  assertThat(rejected.failures().values())
                      .allMatch(GroupSubscribedToTopicException.class::isInstance));

      get(member.drainAndShutdown(cluster.system().dispatcher()));

      assertThat(get(admin.describeConsumerGroup(group)).groupState()).isEqualTo(GroupState.EMPTY);
      get(admin.alterConsumerGroupOffsets(group, start));
      assertThat(get(admin.listConsumerGroupOffsets(group))).containsAllEntriesOf(start);
      get(admin.deleteConsumerGroupOffsets(group, start.keySet()));
      assertThat(get(admin.listConsumerGroupOffsets(group)))
          .doesNotContainKeys(start.keySet().toArray(TopicPartition[]::new));
      get(admin.deleteConsumerGroup(group));
      assertThatThrownBy(() -> get(admin.describeConsumerGroup(group)))
          .cause()
          .isInstanceOf(GroupIdNotFoundException.class);
    }
  }

  @Test
  void offsetsAreCommittedAfterAResetToALowerOne() throws Exception {
    Way way = Way.NODE_TCP;
    String topic = cluster.createTopic(way, 1);
    TopicPartition only = new TopicPartition(topic, 0);
    produce(way, topic, 0, 10);
    try (Admin admin = cluster.admin(way)) {
      get(admin.alterConsumerGroupOffsets("too-far", Map.of(only, new OffsetAndMetadata(1_000))));

      assertThat(read(way, "too-far", topic, 10)).hasSize(10);

      assertThat(committed(get(admin.listConsumerGroupOffsets("too-far")), only)).isEqualTo(10);
    }
  }
}
