package dev.ritsem.client;

import static dev.ritsem.client.StreamsTestCluster.get;
import static dev.ritsem.testing.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.Done;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ritsem.client.ConsumerMessage.CommittableMessage;
import dev.ritsem.client.ConsumerMessage.CommittableOffset;
import dev.ritsem.client.StreamsTestCluster.Way;
import dev.ritsem.client.internal.settings.ConsumerKeys;
import dev.ritsem.client.internal.transport.TransportConnector;
import dev.ritsem.testing.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Streams that read, transform and write exactly once, on a real node, over each transport. */
@Tag("pre-merge")
@Timeout(120)
class TransactionalStreamsTest {
  private static StreamsTestCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = new StreamsTestCluster();
  }

  @AfterAll
  static void stop() throws Exception {
    cluster.close();
  }

  private static List<String> values(int first, int count) {
    return IntStream.range(first, first + count).mapToObj(i -> "v" + i).toList();
  }

  private static void produce(Way way, String topic, int first, int count) throws Exception {
    get(
        Source.from(values(first, count))
            .map(value -> new ProducerRecord<>(topic, value, value))
            .runWith(Producer.sink(cluster.producing(way)), cluster.system()));
  }

  private static TransactionalSourceSettings transactions(String id) {
    return TransactionalSourceSettings.create(id)
        .withMaxBatch(50)
        .withMaxInterval(Duration.ofMillis(20));
  }

  private static ProducerEnvelope<String, String, CommittableOffset> copy(
      CommittableMessage<String, String> message, String topic) {
    ConsumerRecord<String, String> read = message.record();
    return ProducerEnvelope.single(
        new ProducerRecord<>(topic, read.key(), read.value()), message.committableOffset());
  }

  /** Copies a topic to another one, exactly once. */
  private static DrainingControl<Done> copying(
      Way way, String group, String from, String to, String id) {
    return Transactional.source(cluster.member(way, group), Subscriptions.topics(from))
        .map(message -> copy(message, to))
        .toMat(
            Transactional.sink(cluster.producing(way), transactions(id)), DrainingControl::create)
        .run(cluster.system());
  }

  /** The values that are committed now. */
  private static List<String> committed(Way way, String topic) throws Exception {
    return get(
        Consumer.plainSource(
                cluster.consuming(way).with(ConsumerKeys.ISOLATION_LEVEL, "read_committed"),
                Subscriptions.topics(topic)
                    .startingAt(StartAt.earliest())
                    .stoppingAt(StopAt.endAsOfNow()))
            .map(ConsumerRecord::value)
            .runWith(Sink.<String>seq(), cluster.system()));
  }

  /** Waits for so many values, as long as the stream that makes them runs. */
  private static void awaitCommitted(
      Way way, String topic, int count, DrainingControl<Done> running) throws Exception {
    await(() ->
        committed(way, topic).size() >= count
            || running.streamCompletion().toCompletableFuture().isDone());
    if (running.streamCompletion().toCompletableFuture().isDone()) {
      get(running.streamCompletion());
      assertThat(committed(way, topic)).as("of a stream that has ended").hasSize(count);
    }
  }

  /**
   * Waits until the group's committed offsets come to so much, and to no more: a transaction is
   * decided before every partition has its marker.
   */
  private static void awaitOffsets(Way way, String group, long sum) throws Exception {
    try (Admin admin = cluster.admin(way)) {
      await(() -> committedSum(admin, group) >= sum);
      assertThat(committedSum(admin, group)).isEqualTo(sum);
    }
  }

  private static long committedSum(Admin admin, String group) throws Exception {
    return get(admin.listConsumerGroupOffsets(group)).values().stream()
        .mapToLong(OffsetAndMetadata::offset)
        .sum();
  }

  @ParameterizedTest
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  void everyRecordIsCopiedOnceAndItsOffsetCommittedWithTheCopy(Way way) throws Exception {
    String from = cluster.createTopic(way, 3);
    String to = cluster.createTopic(way, 3);
    produce(way, from, 0, 300);
    DrainingControl<Done> control = copying(way, "copies-" + way, from, to, "copies-" + way);
    awaitCommitted(way, to, 300, control);
    assertThat(get(control.drainAndShutdown(cluster.system().dispatcher())))
        .isEqualTo(Done.getInstance());
    assertThat(committed(way, to)).containsExactlyInAnyOrderElementsOf(values(0, 300));
    awaitOffsets(way, "copies-" + way, 300);
  }

  @ParameterizedTest
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  void aFailedStreamAbortsItsTransactionAndContinuesAfterARestart(Way way) throws Exception {
    String from = cluster.createTopic(way, 2);
    String to = cluster.createTopic(way, 2);
    String id = "fails-" + way;
    produce(way, from, 0, 400);
    AtomicInteger seen = new AtomicInteger();
    CompletionStage<Done> failing =
        Transactional.source(cluster.member(way, id), Subscriptions.topics(from))
            .map(message -> {
              if (seen.incrementAndGet() == 177) {
                throw new IllegalStateException("this one is bad");
              }
              return copy(message, to);
            })
            .runWith(
                Transactional.sink(cluster.producing(way), transactions(id)), cluster.system());
    assertThatThrownBy(() -> get(failing)).cause().hasMessage("this one is bad");
    List<String> before = committed(way, to);
    assertThat(before).hasSizeLessThan(177).doesNotHaveDuplicates();

    DrainingControl<Done> again = copying(way, id, from, to, id);
    awaitCommitted(way, to, 400, again);
    get(again.drainAndShutdown(cluster.system().dispatcher()));

    assertThat(committed(way, to)).containsExactlyInAnyOrderElementsOf(values(0, 400));
  }

  @ParameterizedTest
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  void aStreamWithTheSameTransactionalIdFencesTheEarlierOne(Way way) throws Exception {
    String from = cluster.createTopic(way, 1);
    String to = cluster.createTopic(way, 1);
    String id = "fenced-" + way;
    produce(way, from, 0, 10);
    DrainingControl<Done> first = copying(way, id + "-a", from, to, id);
    awaitCommitted(way, to, 10, first);
    DrainingControl<Done> second = copying(way, id + "-b", from, to, id);
    awaitCommitted(way, to, 20, second);
    produce(way, from, 10, 10);

    assertThatThrownBy(() -> get(first.streamCompletion()))
        .cause()
        .isInstanceOf(ProducerFencedException.class)
        .hasMessageContaining(id);
    awaitCommitted(way, to, 30, second);
    get(second.drainAndShutdown(cluster.system().dispatcher()));
    assertThat(committed(way, to)).hasSize(30);
  }

  @ParameterizedTest
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  void joiningAndLeavingMembersUnderLoadCopyEveryRecordOnce(Way way) throws Exception {
    String from = cluster.createTopic(way, 6);
    String to = cluster.createTopic(way, 3);
    String group = "shared-" + way;
    produce(way, from, 0, 600);
    DrainingControl<Done> first = copying(way, group, from, to, group + "-1");
    awaitCommitted(way, to, 100, first);
    DrainingControl<Done> second = copying(way, group, from, to, group + "-2");
    // The first member releases partitions after it has committed its records in process.
    await(() -> !get(second.positions()).isEmpty());
    produce(way, from, 600, 600);
    awaitCommitted(way, to, 900, second);
    get(first.drainAndShutdown(cluster.system().dispatcher()));
    awaitCommitted(way, to, 1_200, second);
    get(second.drainAndShutdown(cluster.system().dispatcher()));

    assertThat(committed(way, to)).containsExactlyInAnyOrderElementsOf(values(0, 1_200));
    awaitOffsets(way, group, 1_200);
  }

  @ParameterizedTest
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  void elementsThatOvertakeEachOtherAreWrittenInOrder(Way way) throws Exception {
    String from = cluster.createTopic(way, 1);
    String to = cluster.createTopic(way, 1);
    String id = "overtake-" + way;
    produce(way, from, 0, 300);
    DrainingControl<Done> control =
        Transactional.source(cluster.member(way, id), Subscriptions.topics(from))
            .mapAsyncUnordered(
                8,
                message ->
                    CompletableFuture.supplyAsync(
                        () -> copy(message, to),
                        CompletableFuture.delayedExecutor(
                            message.record().offset() % 7, TimeUnit.MILLISECONDS)))
            .toMat(
                Transactional.sink(cluster.producing(way), transactions(id)),
                DrainingControl::create)
            .run(cluster.system());
    awaitCommitted(way, to, 300, control);
    get(control.drainAndShutdown(cluster.system().dispatcher()));

    assertThat(committed(way, to)).containsExactlyElementsOf(values(0, 300));
  }

  @ParameterizedTest
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  void filteredRecordsAreCommittedWithTheNextOne(Way way) throws Exception {
    String from = cluster.createTopic(way, 1);
    String to = cluster.createTopic(way, 1);
    String id = "filters-" + way;
    produce(way, from, 0, 200);
    DrainingControl<Done> control =
        Transactional.source(cluster.member(way, id), Subscriptions.topics(from))
            .filter(message -> message.record().offset() % 10 == 9)
            .map(message -> copy(message, to))
            .toMat(
                Transactional.sink(
                    cluster.producing(way), transactions(id).withOrder(CommitOrder.CUMULATIVE)),
                DrainingControl::create)
            .run(cluster.system());
    awaitCommitted(way, to, 20, control);
    get(control.drainAndShutdown(cluster.system().dispatcher()));

    awaitOffsets(way, id, 200);
  }

  @ParameterizedTest
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  void aStreamThatDropsARecordCommitsNoLaterOnes(Way way) throws Exception {
    String from = cluster.createTopic(way, 1);
    String to = cluster.createTopic(way, 1);
    String id = "forgets-" + way;
    produce(way, from, 0, 100);
    var running =
        Transactional.source(
                cluster.member(way, id).withDrainTimeout(Duration.ofSeconds(3)),
                Subscriptions.topics(from))
            .take(100)
            .filter(message -> message.record().offset() != 7)
            .map(message -> copy(message, to))
            .toMat(Transactional.sink(cluster.producing(way), transactions(id)), Keep.both())
            .run(cluster.system());

    assertThatThrownBy(() -> get(running.second()))
        .cause()
        .isInstanceOf(UncommittedRecordException.class)
        .hasMessageContaining(from + "-0 before offset 8")
        .hasMessageContaining("CUMULATIVE");
    get(running.first().isShutdown());
    assertThat(values(0, 7)).startsWith(committed(way, to).toArray(String[]::new));
  }

  @ParameterizedTest
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  void emittedResultsAreCommitted(Way way) throws Exception {
    String from = cluster.createTopic(way, 1);
    String to = cluster.createTopic(way, 1);
    String id = "results-" + way;
    produce(way, from, 0, 60);
    List<ProducerResult<String, String, CommittableOffset>> results =
        get(
                Transactional.source(
                        cluster.member(way, id).withDrainTimeout(Duration.ofSeconds(1)),
                        Subscriptions.topics(from))
                    .map(message -> copy(message, to))
                    .via(
                        Transactional.flow(
                            cluster.producing(way), transactions(id).withMaxBatch(7)))
                    .take(25)
                    .runWith(Sink.seq(), cluster.system()))
            .stream()
            .flatMap(result -> result.results().stream())
            .toList();
    assertThat(results).extracting(result -> result.record().value()).isEqualTo(values(0, 25));
    assertThat(results).extracting(ProducerResult::offset).isSorted().doesNotHaveDuplicates();

    DrainingControl<Done> rest = copying(way, id, from, to, id);
    awaitCommitted(way, to, 60, rest);
    get(rest.drainAndShutdown(cluster.system().dispatcher()));
    assertThat(committed(way, to)).containsExactlyElementsOf(values(0, 60));
  }

  @ParameterizedTest
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  void aStreamWithRepeatedFailuresCopiesEveryRecordOnce(Way way) throws Exception {
    String from = cluster.createTopic(way, 2);
    String to = cluster.createTopic(way, 2);
    String id = "again-" + way;
    produce(way, from, 0, 500);
    Random random = Seeds.random(5);
    int failures = 0;
    for (int copied = 0; copied < 500; copied = committed(way, to).size()) {
      AtomicInteger left = new AtomicInteger(20 + random.nextInt(150));
      CompletionStage<Done> running =
          Transactional.source(cluster.member(way, id), Subscriptions.topics(from))
              .take(500 - copied)
              // Fewer remain if the last transaction was not visible yet.
              .takeWithin(Duration.ofSeconds(5))
              .map(message -> {
                if (left.decrementAndGet() < 0) {
                  throw new IllegalStateException("by chance");
                }
                return copy(message, to);
              })
              .runWith(
                  Transactional.sink(cluster.producing(way), transactions(id)), cluster.system());
      failures += get(running.handle((done, failure) -> failure == null ? 0 : 1));
    }

    assertThat(failures).isPositive();
    assertThat(committed(way, to)).containsExactlyInAnyOrderElementsOf(values(0, 500));
  }

  @ParameterizedTest
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  void recordsOfARevokedPartitionAreLeftToTheNewOwner(Way way) throws Exception {
    String from = cluster.createTopic(way, 2);
    String to = cluster.createTopic(way, 2);
    String group = "late-" + way;
    produce(way, from, 0, 200);
    CompletableFuture<Done> stuck = new CompletableFuture<>();
    Set<Integer> partitionsOfLate = ConcurrentHashMap.newKeySet();
    DrainingControl<Done> slow =
        Transactional.source(
                cluster.member(way, group).withDrainTimeout(Duration.ofSeconds(1)),
                Subscriptions.topics(from))
            .mapAsyncUnordered(
                256,
                message ->
                    message.record().offset() < 20
                        ? CompletableFuture.completedFuture(copy(message, to))
                        : stuck.thenApply(done -> {
                          partitionsOfLate.add(message.record().partition());
                          return copy(message, to);
                        }))
            .toMat(
                Transactional.sink(cluster.producing(way), transactions(group + "-1")),
                DrainingControl::create)
            .run(cluster.system());
    awaitCommitted(way, to, 40, slow);
    DrainingControl<Done> other = copying(way, group, from, to, group + "-2");
    // The slow one gives a partition up when it has waited for long enough.
    await(() -> !get(other.positions()).isEmpty());
    stuck.complete(Done.getInstance());
    awaitCommitted(way, to, 200, other);
    get(slow.drainAndShutdown(cluster.system().dispatcher()));
    get(other.drainAndShutdown(cluster.system().dispatcher()));

    assertThat(committed(way, to)).containsExactlyInAnyOrderElementsOf(values(0, 200));
    assertThat(partitionsOfLate).as("one of them had been given up").hasSize(2);
    awaitOffsets(way, group, 200);
  }

  @ParameterizedTest
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  void aClusterWithoutTheSecondProtocolGetsTheFirst(Way way) throws Exception {
    String from = cluster.createTopic(way, 3);
    String to = cluster.createTopic(way, 3);
    String id = "first-" + way;
    produce(way, from, 0, 300);
    TransportConnector old = new FirstProtocolConnector(cluster.connector(way));
    DrainingControl<Done> control =
        Transactional.source(cluster.member(way, id), Subscriptions.topics(from))
            .map(message -> copy(message, to))
            .toMat(
                Transactional.sink(cluster.producing(way).withConnector(old), transactions(id)),
                DrainingControl::create)
            .run(cluster.system());
    awaitCommitted(way, to, 300, control);
    get(control.drainAndShutdown(cluster.system().dispatcher()));

    assertThat(committed(way, to)).containsExactlyInAnyOrderElementsOf(values(0, 300));
    awaitOffsets(way, id, 300);
    try (Admin admin = cluster.admin(way)) {
      TransactionDescription described = get(admin.describeTransaction(id));
      assertThat(described.state())
          .isIn(TransactionState.PREPARE_COMMIT, TransactionState.COMPLETE_COMMIT);
      assertThat(described.producerEpoch()).as("one epoch for all transactions").isZero();
    }
  }

  @ParameterizedTest
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  void aRecordMayProduceNoneOrSeveralAndAllAreCommitted(Way way) throws Exception {
    String from = cluster.createTopic(way, 2);
    String to = cluster.createTopic(way, 3);
    String id = "several-" + way;
    produce(way, from, 0, 120);
    DrainingControl<Done> control =
        Transactional.sourceWithOffsetContext(cluster.member(way, id), Subscriptions.topics(from))
            .map(record -> copies(record, to))
            .via(
                Transactional.flowWithOffsetContext(
                    cluster.producing(way), transactions(id).withMaxBatch(5)))
            .asSource()
            .toMat(Sink.ignore(), DrainingControl::create)
            .run(cluster.system());
    List<String> expected = new ArrayList<>();
    for (int i = 0; i < 120; i++) {
      for (int copy = 0; copy < i % 4; copy++) {
        expected.add("v" + i + "/" + copy);
      }
    }
    awaitCommitted(way, to, expected.size(), control);
    get(control.drainAndShutdown(cluster.system().dispatcher()));

    assertThat(committed(way, to)).containsExactlyInAnyOrderElementsOf(expected);
    awaitOffsets(way, id, 120);
  }

  /** As many copies as the number in the value leaves over when it is divided by four. */
  private static List<ProducerRecord<String, String>> copies(
      ConsumerRecord<String, String> record, String topic) {
    int number = Integer.parseInt(record.value().substring(1));
    return IntStream.range(0, number % 4)
        .mapToObj(copy -> new ProducerRecord<>(topic, "k" + copy, record.value() + "/" + copy))
        .toList();
  }

  @ParameterizedTest
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  void eachPartitionCanHaveItsOwnTransactions(Way way) throws Exception {
    String from = cluster.createTopic(way, 3);
    String to = cluster.createTopic(way, 3);
    String group = "each-" + way;
    produce(way, from, 0, 300);
    List<DrainingControl<Done>> members = new ArrayList<>();
    for (int member = 0; member < 2; member++) {
      members.add(
          Transactional.partitionedSource(cluster.member(way, group), Subscriptions.topics(from))
              .mapAsyncUnordered(
                  8,
                  partition ->
                      partition
                          .second()
                          .map(message -> copy(message, to))
                          .runWith(
                              Transactional.sink(
                                  cluster.producing(way),
                                  transactions(group + "-" + partition.first().partition())),
                              cluster.system()))
              .toMat(Sink.ignore(), DrainingControl::create)
              .run(cluster.system()));
      awaitCommitted(way, to, 100 + 50 * member, members.get(member));
    }
    produce(way, from, 300, 300);
    awaitCommitted(way, to, 500, members.get(1));
    get(members.get(0).drainAndShutdown(cluster.system().dispatcher()));
    awaitCommitted(way, to, 600, members.get(1));
    get(members.get(1).drainAndShutdown(cluster.system().dispatcher()));

    assertThat(committed(way, to)).containsExactlyInAnyOrderElementsOf(values(0, 600));
    awaitOffsets(way, group, 600);
  }

  @Test
  void aPartitionWhoseSinkFailsIsReadAgain() throws Exception {
    Way way = Way.NODE_TCP;
    String from = cluster.createTopic(way, 1);
    String to = cluster.createTopic(way, 1);
    produce(way, from, 0, 10);
    AtomicInteger lives = new AtomicInteger();

    DrainingControl<Done> member =
        Transactional.partitionedSource(
                cluster.member(way, "sink-fails"), Subscriptions.topics(from))
            .mapAsync(
                2,
                partition -> {
                  String target = lives.incrementAndGet() == 1 ? "no valid name" : to;
                  return partition
                      .second()
                      .map(message -> copy(message, target))
                      .runWith(
                          Transactional.sink(cluster.producing(way), transactions("sink-fails")),
                          cluster.system())
                      .handle((end, failure) -> Done.getInstance());
                })
            .toMat(Sink.ignore(), DrainingControl::create)
            .run(cluster.system());

    awaitCommitted(way, to, 10, member);
    get(member.drainAndShutdown(cluster.system().dispatcher()));
    assertThat(committed(way, to)).containsExactlyInAnyOrderElementsOf(values(0, 10));
  }
}
