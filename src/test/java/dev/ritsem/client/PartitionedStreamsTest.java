package dev.ritsem.client;

import static dev.ritsem.client.StreamsTestCluster.committed;
import static dev.ritsem.client.StreamsTestCluster.get;
import static dev.ritsem.client.StreamsTestCluster.valuesOf;
import static dev.ritsem.testing.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.japi.Pair;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ritsem.client.ConsumerMessage.CommittableMessage;
import dev.ritsem.client.StreamsTestCluster.Way;
import dev.ritsem.client.internal.settings.ConsumerKeys;
import dev.ritsem.testing.Patience;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Sources of sources, on a real node, over each transport. */
@Tag("pre-merge")
@Timeout(120)
class PartitionedStreamsTest {
  /** What waits for a stream that takes nothing: many times what may be held for it. */
  private static final int STALLED_BYTES = 50_000_000;

  /** What a hundred streams take by themselves, with all that is made when the first one runs. */
  private static final long STREAMS_HEAP_BYTES = 25_000_000;

  private static StreamsTestCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = new StreamsTestCluster();
  }

  @AfterAll
  static void stop() throws Exception {
    cluster.close();
  }

  @ParameterizedTest
  @EnumSource(value = Way.class)
  void eachPartitionIsASeparateSourceWithItsEnd(Way way) throws Exception {
    String topic = cluster.createTopic(way, 4);
    cluster.produceEach(way, topic, 3, 500, "");

    List<Pair<TopicPartition, List<String>>> read =
        get(
            Consumer.plainPartitionedSource(
                    cluster.consuming(way),
                    Subscriptions.topics(topic)
                        .startingAt(StartAt.earliest())
                        .stoppingAt(StopAt.endAsOfNow()))
                .mapAsyncUnordered(
                    8,
                    partition ->
                        partition
                            .second()
                            .map(ConsumerRecord::value)
                            .runWith(Sink.<String>seq(), cluster.system())
                            .thenApply(values -> Pair.create(partition.first(), values)))
                .runWith(Sink.seq(), cluster.system()));

    assertThat(read).hasSize(4);
    for (Pair<TopicPartition, List<String>> partition : read) {
      int number = partition.first().partition();
      assertThat(partition.second())
          .containsExactlyElementsOf(valuesOf(number, 0, number < 3 ? 500 : 0));
    }
  }

  @ParameterizedTest
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  void aStalledPartitionDelaysNoOtherWithinTheCredit(Way way) throws Exception {
    int partitions = 100;
    int stalled = 17;
    int each = 200;
    long credit = 500_000;
    String topic = cluster.createTopic(way, partitions);
    cluster.produceEach(way, topic, partitions, each, "x".repeat(200));
    produceTo(new TopicPartition(topic, stalled), way, STALLED_BYTES);
    AtomicIntegerArray read = new AtomicIntegerArray(partitions);
    Set<Long> buffered = ConcurrentHashMap.newKeySet();
    long heapBefore = heapInUse();
    DrainingControl<Done> control =
        Consumer.plainPartitionedSource(
                cluster
                    .consuming(way)
                    .withPrefetchBytes(credit)
                    // So only the credit limits what is fetched.
                    .with(ConsumerKeys.MAX_PARTITION_FETCH_BYTES, 2 * STALLED_BYTES)
                    .with(ConsumerKeys.FETCH_MAX_BYTES, 2 * STALLED_BYTES),
                Subscriptions.topics(topic).startingAt(StartAt.earliest()))
            .mapAsyncUnordered(
                partitions,
                partition ->
                    partition
                        .second()
                        .mapAsync(
                            1,
                            record -> {
                              if (record.partition() == stalled) {
                                return new CompletableFuture<Done>();
                              }
                              int offset = (int) record.offset();
                              read.compareAndSet(record.partition(), offset, offset + 1);
                              return CompletableFuture.completedFuture(Done.getInstance());
                            })
                        .runWith(Sink.ignore(), cluster.system()))
            .toMat(Sink.ignore(), DrainingControl::create)
            .run(cluster.system());

    // The other partitions are read to their ends, each in order. The test fails by its time limit.
    while (!IntStream.range(0, partitions).allMatch(p -> p == stalled || read.get(p) == each)) {
      buffered.add(get(control.metrics()).bytesBuffered());
    }

    assertThat(buffered).allMatch(bytes -> bytes <= credit + 100_000);
    // What else ends in this JVM may take a moment to free its memory.
    Patience.awaitAsserted(
        () -> assertThat(heapInUse() - heapBefore).isLessThan(credit + STREAMS_HEAP_BYTES));
    get(control.shutdown());
  }

  private static void produceTo(TopicPartition partition, Way way, int bytes) throws Exception {
    String value = "x".repeat(1_000);
    get(
        Source.range(1, bytes / value.length())
            .map(i -> new ProducerRecord<>(partition.topic(), partition.partition(), "k", value))
            .runWith(Producer.sink(cluster.producing(way)), cluster.system()));
  }

  /** After a collection. */
  private static long heapInUse() {
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }

  /** A member that processes each partition separately and adds the records to a list. */
  private static DrainingControl<Done> work(
      Way way, String group, String topic, Collection<String> processed, long pauseMs) {
    return Consumer.committablePartitionedSource(
            cluster.member(way, group), Subscriptions.topics(topic))
        .mapAsyncUnordered(
            100,
            partition ->
                partition
                    .second()
                    .mapAsyncUnordered(
                        2,
                        message ->
                            CompletableFuture.supplyAsync(
                                () -> {
                                  processed.add(message.record().value());
                                  return message.committableOffset();
                                },
                                CompletableFuture.delayedExecutor(pauseMs, TimeUnit.MILLISECONDS)))
                    .runWith(Committer.sink(CommitterSettings.create()), cluster.system()))
        .toMat(Sink.ignore(), DrainingControl::create)
        .run(cluster.system());
  }

  @ParameterizedTest
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  void joiningAndLeavingMembersUnderLoadProcessNoRecordTwice(Way way) throws Exception {
    String topic = cluster.createTopic(way, 6);
    String group = "partitioned-" + way;
    cluster.produceEach(way, topic, 6, 200, "");
    Collection<String> processed = new ConcurrentLinkedQueue<>();
    DrainingControl<Done> first = work(way, group, topic, processed, 1);
    await(() -> processed.size() >= 100);
    DrainingControl<Done> second = work(way, group, topic, processed, 2);
    await(() -> processed.size() >= 900);

    get(first.drainAndShutdown(cluster.system().dispatcher()));
    await(() -> processed.size() >= 1_200);
    get(second.drainAndShutdown(cluster.system().dispatcher()));

    assertThat(processed).hasSize(1_200).doesNotHaveDuplicates();
    try (Admin admin = cluster.admin(way)) {
      assertThat(
              get(admin.listConsumerGroupOffsets(group)).values().stream()
                  .mapToLong(OffsetAndMetadata::offset)
                  .sum())
          .isEqualTo(1_200);
    }
  }

  @ParameterizedTest
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  void recordsThatASlowStreamHasNotRequestedAreNotWaitedFor(Way way) throws Exception {
    String topic = cluster.createTopic(way, 1);
    String group = "slow-" + way;
    cluster.produceEach(way, topic, 1, 50, "");
    List<CommittableMessage<String, String>> inHand = new ArrayList<>();
    CompletableFuture<Done> arrived = new CompletableFuture<>();
    CompletableFuture<Done> done = new CompletableFuture<>();
    Control control =
        Consumer.committablePartitionedSource(
                cluster.member(way, group), Subscriptions.topics(topic))
            .flatMapMerge(
                8,
                partition ->
                    partition
                        .second()
                        .watchTermination(
                            (none, ended) -> ended.whenComplete((end, e) -> done.complete(end))))
            .mapAsync(
                1,
                message -> {
                  inHand.add(message);
                  arrived.complete(Done.getInstance());
                  return done.thenApply(now -> message.committableOffset());
                })
            .toMat(Committer.sink(CommitterSettings.create()), Keep.left())
            .run(cluster.system());
    get(arrived);

    // What the stage has in hand is done once the partition's source has ended, and not before.
    get(control.stop());

    try (Admin admin = cluster.admin(way)) {
      long reached =
          committed(get(admin.listConsumerGroupOffsets(group)), new TopicPartition(topic, 0));
      assertThat(reached).isEqualTo(inHand.size()).isLessThan(50);
    }
  }

  @ParameterizedTest
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  void aFailedPartitionRestartsAtTheCommittedOffset(Way way) throws Exception {
    String topic = cluster.createTopic(way, 2);
    String group = "fails-" + way;
    cluster.produceEach(way, topic, 2, 100, "");
    Map<TopicPartition, AtomicInteger> lives = new ConcurrentHashMap<>();
    Collection<String> processed = new ConcurrentLinkedQueue<>();
    DrainingControl<Done> control =
        Consumer.committablePartitionedSource(
                cluster.member(way, group), Subscriptions.topics(topic))
            .mapAsyncUnordered(
                10,
                partition -> {
                  int life =
                      lives
                          .computeIfAbsent(partition.first(), name -> new AtomicInteger())
                          .incrementAndGet();
                  return partition
                      .second()
                      .map(message -> failOnce(message, life))
                      .map(message -> {
                        processed.add(message.record().value());
                        return message.committableOffset();
                      })
                      .runWith(
                          Committer.sink(CommitterSettings.create().withMaxBatch(5)),
                          cluster.system())
                      .handle((end, failure) -> Done.getInstance());
                })
            .toMat(Sink.ignore(), DrainingControl::create)
            .run(cluster.system());
    await(() -> new HashSet<>(processed).size() == 200);
    get(control.drainAndShutdown(cluster.system().dispatcher()));

    assertThat(lives.get(new TopicPartition(topic, 0))).hasValue(2);
    assertThat(lives.get(new TopicPartition(topic, 1))).hasValue(1);
    assertThat(processed.stream().filter(value -> value.startsWith("0:")).toList())
        .startsWith(valuesOf(0, 0, 50).toArray(String[]::new))
        .endsWith(valuesOf(0, 50, 50).toArray(String[]::new));
    try (Admin admin = cluster.admin(way)) {
      assertThat(get(admin.listConsumerGroupOffsets(group)).values())
          .extracting(OffsetAndMetadata::offset)
          .containsExactly(100L, 100L);
    }
  }

  private static CommittableMessage<String, String> failOnce(
      CommittableMessage<String, String> message, int life) {
    if (message.record().value().equals("0:50") && life == 1) {
      throw new IllegalStateException("for once");
    }
    return message;
  }

  @ParameterizedTest
  @EnumSource(value = Way.class)
  void withoutCommitsAPartitionContinuesAfterTheLastEmittedRecord(Way way) throws Exception {
    String topic = cluster.createTopic(way, 1);
    cluster.produceEach(way, topic, 1, 100, "");
    Collection<String> processed = new ConcurrentLinkedQueue<>();
    DrainingControl<Done> control =
        Consumer.plainPartitionedSource(
                cluster.consuming(way), Subscriptions.topics(topic).startingAt(StartAt.earliest()))
            .mapAsyncUnordered(
                10,
                partition ->
                    partition
                        .second()
                        .map(record -> {
                          if (record.offset() % 30 == 29) {
                            throw new IllegalStateException("on purpose");
                          }
                          return record;
                        })
                        .runForeach(record -> processed.add(record.value()), cluster.system())
                        .handle((done, failure) -> Done.getInstance()))
            .toMat(Sink.ignore(), DrainingControl::create)
            .run(cluster.system());
    await(() -> processed.size() == 97);
    get(control.drainAndShutdown(cluster.system().dispatcher()));

    assertThat(processed)
        .containsExactlyElementsOf(
            valuesOf(0, 0, 100).stream().filter(value -> !isLastOfThirty(value)).toList());
  }

  private static boolean isLastOfThirty(String value) {
    return Integer.parseInt(value.substring(2)) % 30 == 29;
  }

  @ParameterizedTest
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  void aSeekEndsThePartitionsSourceAndBeginsAnotherThere(Way way) throws Exception {
    String topic = cluster.createTopic(way, 1);
    cluster.produceEach(way, topic, 1, 100, "");
    List<List<String>> lives = new ArrayList<>();
    DrainingControl<Done> control =
        Consumer.plainPartitionedSource(
                cluster.consuming(way), Subscriptions.topics(topic).startingAt(StartAt.earliest()))
            .mapAsync(
                3,
                partition -> {
                  List<String> values = new ArrayList<>();
                  synchronized (lives) {
                    lives.add(values);
                  }
                  return partition
                      .second()
                      .runForeach(
                          record -> {
                            synchronized (lives) {
                              values.add(record.value());
                            }
                          },
                          cluster.system());
                })
            .toMat(Sink.ignore(), DrainingControl::create)
            .run(cluster.system());
    await(() -> {
      synchronized (lives) {
        return lives.size() == 1 && lives.get(0).size() == 100;
      }
    });

    get(control.seek(new TopicPartition(topic, 0), StartAt.offset(90)));

    await(() -> {
      synchronized (lives) {
        return lives.size() == 2 && lives.get(1).size() == 10;
      }
    });
    get(control.drainAndShutdown(cluster.system().dispatcher()));
    assertThat(lives.get(1)).containsExactlyElementsOf(valuesOf(0, 90, 10));
  }

  @ParameterizedTest
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  void partitionSourcesFailWithTheirSource(Way way) throws Exception {
    String topic = cluster.createTopic(way, 1);
    cluster.produceEach(way, topic, 1, 10, "");
    CompletableFuture<String> heard = new CompletableFuture<>();
    var _ =
        Consumer.plainPartitionedSource(
                ConsumerSettings.create(new StringDeserializer(), new IntegerDeserializer())
                    .withConnector(cluster.connector(way)),
                Subscriptions.topics(topic).startingAt(StartAt.earliest()))
            .runForeach(
                partition ->
                    partition
                        .second()
                        .runWith(Sink.ignore(), cluster.system())
                        .whenComplete((done, failure) ->
                            heard.complete(failure == null ? "done" : failure.getMessage())),
                cluster.system());

    assertThat(get(heard)).contains("Error deserializing VALUE for partition " + topic + "-0");
  }

  @Test
  void aPartitionThatFailsBeforeItsFirstCommitRestartsWhereItBegan() throws Exception {
    Way way = Way.NODE_TCP;
    String topic = cluster.createTopic(way, 1);
    cluster.produceEach(way, topic, 1, 60, "");
    AtomicInteger lives = new AtomicInteger();

    String first =
        get(
            Consumer.committablePartitionedSource(
                    cluster.member(way, "fails-at-once").withAutoOffsetReset("latest"),
                    Subscriptions.assignmentWithOffset(new TopicPartition(topic, 0), 50))
                .mapAsync(
                    1,
                    partition -> {
                      int life = lives.incrementAndGet();
                      return partition
                          .second()
                          .map(message -> failOnce(message, life).record().value())
                          .runWith(Sink.head(), cluster.system())
                          .exceptionally(failure -> "");
                    })
                .filterNot(String::isEmpty)
                .runWith(Sink.head(), cluster.system()));

    assertThat(first).isEqualTo("0:50");
  }
}
