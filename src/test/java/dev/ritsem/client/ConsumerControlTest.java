package dev.ritsem.client;

import static dev.ritsem.client.StreamsTestCluster.committed;
import static dev.ritsem.client.StreamsTestCluster.get;
import static dev.ritsem.testing.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.Done;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ritsem.client.ConsumerMessage.CommittableMessage;
import dev.ritsem.client.ConsumerMessage.CommittablePart;
import dev.ritsem.client.ConsumerMessage.EndOfPartition;
import dev.ritsem.client.ConsumerMessage.Progress;
import dev.ritsem.client.ConsumerMessage.Received;
import dev.ritsem.client.StreamsTestCluster.Way;
import dev.ritsem.client.internal.settings.ConnectionKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * {@code Control} of running sources: shutdown, pause, seek, positions and lag; over each
 * transport.
 */
@Timeout(120)
class ConsumerControlTest {
  private static StreamsTestCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = new StreamsTestCluster();
  }

  @AfterAll
  static void stop() throws Exception {
    cluster.close();
  }

  private static void produce(Way way, String topic, int partition, int first, int count)
      throws Exception {
    get(
        Source.range(first, first + count - 1)
            .map(i -> new ProducerRecord<>(topic, partition, "k", "v" + i))
            .runWith(Producer.sink(cluster.producing(way)), cluster.system()));
  }

  private static List<String> values(int first, int count) {
    return IntStream.range(first, first + count).mapToObj(i -> "v" + i).toList();
  }

  /** A live source, and what came out of it. */
  private static Control collect(
      Way way, String topic, Collection<ConsumerRecord<String, String>> into) {
    return Consumer.plainSource(
            cluster.consuming(way), Subscriptions.topics(topic).startingAt(StartAt.earliest()))
        .toMat(Sink.foreach(into::add), Keep.left())
        .run(cluster.system());
  }

  @ParameterizedTest
  @EnumSource(Way.class)
  void aPausedPartitionContinuesAtItsPositionAndDelaysNoOther(Way way) throws Exception {
    String topic = cluster.createTopic(way, 2);
    TopicPartition paused = new TopicPartition(topic, 0);
    Collection<ConsumerRecord<String, String>> read = new ConcurrentLinkedQueue<>();
    Control control = collect(way, topic, read);
    get(control.positions());
    get(control.pause(Set.of(paused)));
    produce(way, topic, 0, 0, 100);
    produce(way, topic, 1, 0, 100);

    await(() -> read.size() == 100);
    assertThat(read).extracting(ConsumerRecord::partition).containsOnly(1);
    assertThat(get(control.positions())).containsEntry(paused, 0L);

    get(control.resume(Set.of(paused)));
    await(() -> read.size() == 200);
    assertThat(read.stream().filter(record -> record.partition() == 0).map(ConsumerRecord::value))
        .containsExactlyElementsOf(values(0, 100));
    assertThat(get(control.positions())).containsEntry(paused, 100L);
    get(control.shutdown());
  }

  @ParameterizedTest
  @EnumSource(Way.class)
  void aRunningSourceSeeks(Way way) throws Exception {
    String topic = cluster.createTopic(way, 1);
    TopicPartition only = new TopicPartition(topic, 0);
    produce(way, topic, 0, 0, 100);
    Collection<ConsumerRecord<String, String>> read = new ConcurrentLinkedQueue<>();
    Control control = collect(way, topic, read);
    await(() -> read.size() == 100);

    get(control.seek(only, StartAt.offset(40)));
    await(() -> read.size() == 160);
    get(control.seek(only, StartAt.earliest()));
    await(() -> read.size() == 260);

    assertThat(read.stream().skip(100).map(ConsumerRecord::value))
        .containsExactlyElementsOf(
            Stream.concat(values(40, 60).stream(), values(0, 100).stream()).toList());
    assertThatThrownBy(() -> get(control.seek(new TopicPartition(topic, 9), StartAt.earliest())))
        .cause()
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining(topic + "-9");
    get(control.shutdown());
  }

  @ParameterizedTest
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  void recordsBeforeASeekAreNotCommittedAfterIt(Way way) throws Exception {
    String topic = cluster.createTopic(way, 1);
    String group = "seeks-" + way;
    TopicPartition only = new TopicPartition(topic, 0);
    produce(way, topic, 0, 0, 10);
    List<CommittableMessage<String, String>> read = new ArrayList<>();
    Control control =
        Consumer.committableSource(cluster.member(way, group), Subscriptions.topics(topic))
            .toMat(
                Sink.foreach(message -> {
                  synchronized (read) {
                    read.add(message);
                  }
                }),
                Keep.left())
            .run(cluster.system());
    await(() -> size(read) == 10);

    get(control.seek(only, StartAt.offset(3)));
    await(() -> size(read) == 17);

    assertThatThrownBy(() -> get(read.get(0).committableOffset().commit()))
        .cause()
        .isInstanceOf(LateCommitException.class);
    get(read.get(10).committableOffset().commit());
    try (Admin admin = cluster.admin(way)) {
      assertThat(committed(get(admin.listConsumerGroupOffsets(group)), only)).isEqualTo(4);
    }
    get(control.shutdown());
  }

  private static int size(List<?> list) {
    synchronized (list) {
      return list.size();
    }
  }

  @ParameterizedTest
  @EnumSource(Way.class)
  void lagAndEndsOfPartitionsAreElements(Way way) throws Exception {
    String topic = cluster.createTopic(way, 2);
    TopicPartition full = new TopicPartition(topic, 0);
    TopicPartition empty = new TopicPartition(topic, 1);
    produce(way, topic, 0, 0, 10);
    List<Progress<String, String>> read = new ArrayList<>();
    Control control =
        Consumer.progressSource(
                cluster.consuming(way), Subscriptions.topics(topic).startingAt(StartAt.earliest()))
            .toMat(
                Sink.foreach(element -> {
                  synchronized (read) {
                    read.add(element);
                  }
                }),
                Keep.left())
            .run(cluster.system());
    await(() -> size(read) == 12);
    produce(way, topic, 0, 10, 1);
    await(() -> size(read) == 14);

    List<Progress<String, String>> ofFull =
        read.stream().filter(element -> element.partition().equals(full)).toList();
    assertThat(read)
        .filteredOn(element -> element.partition().equals(empty))
        .containsExactly(new EndOfPartition<>(empty, 0));
    assertThat(ofFull).hasSize(13);
    assertThat(ofFull.get(10)).isEqualTo(new EndOfPartition<>(full, 10));
    assertThat(ofFull.get(12)).isEqualTo(new EndOfPartition<>(full, 11));
    assertThat(ofFull.stream().limit(10).map(element -> ((Received<String, String>) element).lag()))
        .containsExactlyElementsOf(LongStream.rangeClosed(0, 9).map(i -> 9 - i).boxed().toList());
    assertThat(get(control.lag())).containsEntry(full, 0L);
    get(control.shutdown());
  }

  @ParameterizedTest
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  @Tag("pre-merge")
  void aPatternSubscriptionHasMatchingTopicsAndLaterOnes(Way way) throws Exception {
    String prefix = "match-" + way + "-";
    try (Admin admin = cluster.admin(way)) {
      get(admin.createTopic(new NewTopic(prefix + "a", 1, (short) 1)));
      get(admin.createTopic(new NewTopic("no" + prefix + "a", 1, (short) 1)));
      produce(way, prefix + "a", 0, 0, 5);
      produce(way, "no" + prefix + "a", 0, 0, 5);
      Collection<ConsumerRecord<String, String>> grouped = new ConcurrentLinkedQueue<>();
      Collection<ConsumerRecord<String, String>> plain = new ConcurrentLinkedQueue<>();
      Subscription matching = Subscriptions.topicPattern(prefix + ".*");
      Control member =
          Consumer.committableSource(cluster.member(way, "pattern-" + way), matching)
              .toMat(Sink.foreach(message -> grouped.add(message.record())), Keep.left())
              .run(cluster.system());
      Control reader =
          Consumer.plainSource(
                  cluster.consuming(way).with(ConnectionKeys.METADATA_MAX_AGE_MS, 200L),
                  matching.startingAt(StartAt.earliest()))
              .toMat(Sink.foreach(plain::add), Keep.left())
              .run(cluster.system());
      await(() -> grouped.size() == 5 && plain.size() == 5);

      get(admin.createTopic(new NewTopic(prefix + "b", 2, (short) 1)));
      produce(way, prefix + "b", 1, 0, 7);
      await(() -> grouped.size() == 12 && plain.size() == 12);

      assertThat(grouped)
          .extracting(ConsumerRecord::topic)
          .containsOnly(prefix + "a", prefix + "b");
      assertThat(plain).extracting(ConsumerRecord::topic).containsOnly(prefix + "a", prefix + "b");
      get(member.shutdown());
      get(reader.shutdown());
    }
  }

  @ParameterizedTest
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  void elementsArePassedOnAfterTheirCommit(Way way) throws Exception {
    String topic = cluster.createTopic(way, 1);
    String group = "passes-" + way;
    TopicPartition only = new TopicPartition(topic, 0);
    produce(way, topic, 0, 0, 100);
    try (Admin admin = cluster.admin(way)) {
      var running =
          Consumer.sourceWithOffsetContext(cluster.member(way, group), Subscriptions.topics(topic))
              .map(ConsumerRecord::value)
              .via(
                  Committer.flowWithOffsetContext(
                      CommitterSettings.create()
                          .withMaxBatch(20)
                          .withMaxInterval(Duration.ofMinutes(5))))
              .asSource()
              .take(60)
              .mapAsync(
                  1,
                  element ->
                      admin
                          .listConsumerGroupOffsets(group)
                          .thenApply(offsets ->
                              List.<Object>of(
                                  element.first(),
                                  committed(offsets, only)
                                      > element.second().partitionOffset().offset())))
              .toMat(Sink.<List<Object>>seq(), Keep.both())
              .run(cluster.system());
      List<List<Object>> passed = get(running.second());
      get(running.first().isShutdown());

      assertThat(passed).extracting(element -> element.get(0)).isEqualTo(values(0, 60));
      assertThat(passed).extracting(element -> element.get(1)).containsOnly(true);
    }
  }

  @ParameterizedTest
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  void aCommitIsSentWhenItsBytesAreReached(Way way) throws Exception {
    String topic = cluster.createTopic(way, 1);
    produce(way, topic, 0, 10, 40);

    List<Done> commits =
        get(
            Consumer.committableSource(
                    cluster.member(way, "bytes-" + way), Subscriptions.topics(topic))
                .take(40)
                .map(CommittableMessage::committableOffset)
                .via(
                    Committer.flow(
                        CommitterSettings.create()
                            .withMaxBatchBytes(40)
                            .withMaxInterval(Duration.ofMinutes(5))))
                .runWith(Sink.<Done>seq(), cluster.system()));

    assertThat(commits).as("ten records of four bytes each make a batch").hasSize(4);
  }

  @ParameterizedTest
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  void aRecordIsCommittedWithTheLastElementMadeFromIt(Way way) throws Exception {
    String topic = cluster.createTopic(way, 1);
    String group = "parts-" + way;
    TopicPartition only = new TopicPartition(topic, 0);
    produce(way, topic, 0, 0, 10);
    try (Admin admin = cluster.admin(way)) {
      // Three elements of each record; of the seventh only two are done, the other way round.
      var running =
          Consumer.committableSource(cluster.member(way, group), Subscriptions.topics(topic))
              .take(10)
              .mapConcat(message -> message.committableOffset().parts(3))
              .take(6 * 3 + 2)
              .grouped(20)
              .mapConcat(parts -> {
                List<CommittablePart> reversed = new ArrayList<>(parts);
                Collections.reverse(reversed);
                return reversed;
              })
              .toMat(Committer.sink(CommitterSettings.create()), Keep.both())
              .run(cluster.system());
      get(running.second());
      get(running.first().shutdown());

      assertThat(committed(get(admin.listConsumerGroupOffsets(group)), only)).isEqualTo(6);
    }
  }

  @ParameterizedTest
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  void manuallyAssignedPartitionsStartAtTheCommittedOffsets(Way way) throws Exception {
    String topic = cluster.createTopic(way, 2);
    String group = "chosen-" + way;
    TopicPartition chosen = new TopicPartition(topic, 1);
    produce(way, topic, 0, 0, 100);
    produce(way, topic, 1, 0, 100);

    List<String> first = readAndCommit(way, group, Subscriptions.assignment(chosen), 30);
    List<String> second = readAndCommit(way, group, Subscriptions.assignment(chosen), 30);
    List<String> third =
        readAndCommit(way, group, Subscriptions.assignmentWithOffset(chosen, 10), 5);

    assertThat(first).isEqualTo(values(0, 30));
    assertThat(second).isEqualTo(values(30, 30));
    assertThat(third).isEqualTo(values(10, 5));
    try (Admin admin = cluster.admin(way)) {
      assertThat(get(admin.listConsumerGroupOffsets(group)))
          .containsExactly(Map.entry(chosen, new OffsetAndMetadata(15)));
    }
  }

  private static List<String> readAndCommit(
      Way way, String group, Subscription subscription, int count) throws Exception {
    var running =
        Consumer.committableSource(cluster.member(way, group), subscription)
            .take(count)
            .via(
                Committer.passThrough(
                    CommitterSettings.create(), CommittableMessage::committableOffset))
            .map(message -> message.record().value())
            .toMat(Sink.<String>seq(), Keep.both())
            .run(cluster.system());
    List<String> values = get(running.second());
    get(running.first().isShutdown());
    return values;
  }

  @ParameterizedTest
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  void aLateCommitFailsTheStreamByPolicyAndIsAlwaysReported(Way way) throws Exception {
    String topic = cluster.createTopic(way, 1);
    produce(way, topic, 0, 0, 10);
    for (CommitFailurePolicy policy : CommitFailurePolicy.values()) {
      List<CommittableMessage<String, String>> read = new ArrayList<>();
      Control control =
          Consumer.committableSource(
                  cluster.member(way, "late-" + way + policy), Subscriptions.topics(topic))
              .toMat(
                  Sink.foreach(message -> {
                    synchronized (read) {
                      read.add(message);
                    }
                  }),
                  Keep.left())
              .run(cluster.system());
      await(() -> size(read) == 10);
      get(control.seek(new TopicPartition(topic, 0), StartAt.earliest()));
      Collection<Throwable> heard = new ConcurrentLinkedQueue<>();
      CompletableFuture<Done> committed =
          Source.single(read.get(3).committableOffset())
              .runWith(
                  Committer.sink(
                      CommitterSettings.create()
                          .withFailurePolicy(policy)
                          .withFailureListener(heard::add)),
                  cluster.system())
              .toCompletableFuture();
      if (policy == CommitFailurePolicy.FAIL) {
        assertThatThrownBy(() -> get(committed)).hasCauseInstanceOf(LateCommitException.class);
      } else {
        get(committed);
      }
      assertThat(heard).singleElement().isInstanceOf(LateCommitException.class);
      get(control.shutdown());
    }
  }

  @ParameterizedTest
  @EnumSource(Way.class)
  void connectionsAreAStreamOfEvents(Way way) throws Exception {
    String topic = cluster.createTopic(way, 1);
    ConnectionEvents connections = ConnectionEvents.create();
    Control control =
        Consumer.plainSource(
                cluster.consuming(way).withConnectionListener(connections),
                Subscriptions.topics(topic).startingAt(StartAt.earliest()))
            .toMat(Sink.ignore(), Keep.left())
            .run(cluster.system());
    Collection<ConnectionEvent> heard = new ConcurrentLinkedQueue<>();
    var _ = connections.source().runForeach(heard::add, cluster.system());

    await(() -> heard.stream().anyMatch(event -> event.kind() == ConnectionEvent.Kind.CONNECTED));
    await(() -> !connections.connected().isEmpty());
    get(control.shutdown());
  }
}
