package dev.ritsem.client;

import static dev.ritsem.client.StreamsTestCluster.get;
import static dev.ritsem.testing.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ritsem.client.ConsumerMessage.CommittableMessage;
import dev.ritsem.client.ConsumerMessage.CommittableOffset;
import dev.ritsem.client.StreamsTestCluster.Way;
import dev.ritsem.testing.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Members join and leave under load while stages are slow or fail. Without failures no record is
 * processed twice. No record is ever skipped, and the group always makes progress.
 */
@Tag("pre-merge")
@Timeout(300)
class RebalanceStreamsTest {
  private static final int PARTITIONS = 8;
  private static final int RECORDS = 2_400;
  private static final int MEMBERS_MAX = 4;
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
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  void withoutFailuresEveryRecordIsProcessedOnce(Way way) {
    Seeds.forEach(
        RebalanceStreamsTest.class,
        2,
        seed -> {
          Collection<String> processed = run(way, seed, 0);
          assertThat(processed).hasSize(RECORDS).doesNotHaveDuplicates();
        });
  }

  @ParameterizedTest
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  void withFailingStagesEveryRecordIsProcessed(Way way) {
    Seeds.forEach(
        RebalanceStreamsTest.class,
        2,
        seed -> {
          Collection<String> processed = run(way, seed, 6);
          assertThat(new HashSet<>(processed)).hasSize(RECORDS);
        });
  }

  private static Collection<String> run(Way way, long seed, int failures) {
    try {
      return new Run(way, seed, failures).go();
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  private static final class Run {
    private final Way way;
    private final Random random;
    private final String topic;
    private final String group;
    private final AtomicInteger failures;
    private final Collection<String> processed = new ConcurrentLinkedQueue<>();
    private final List<DrainingControl<Done>> members = new ArrayList<>();

    Run(Way way, long seed, int failures) throws Exception {
      this.way = way;
      this.random = Seeds.random(seed);
      this.topic = cluster.createTopic(way, PARTITIONS);
      this.group = "rebalance-" + topic + way;
      this.failures = new AtomicInteger(failures);
    }

    Collection<String> go() throws Exception {
      join();
      int produced = 0;
      while (produced < RECORDS) {
        int first = produced;
        produced += 300;
        get(
            Source.range(first, produced - 1)
                .map(i -> new ProducerRecord<>(topic, i % PARTITIONS, "k", "v" + i))
                .runWith(Producer.sink(cluster.producing(way)), cluster.system()));
        change();
        int reached = produced - 250;
        await(() -> distinct() >= reached);
      }
      await(() -> distinct() == RECORDS);
      // What a failed stage had processed is read again before it counts.
      await(() -> committed() == RECORDS);
      for (DrainingControl<Done> member : members) {
        get(member.drainAndShutdown(cluster.system().dispatcher()));
      }
      assertThat(committed()).isEqualTo(RECORDS);
      return processed;
    }

    private int distinct() {
      return new HashSet<>(processed).size();
    }

    private void change() throws Exception {
      boolean leaves = members.size() > 1 && random.nextInt(3) == 0;
      if (leaves) {
        DrainingControl<Done> leaving = members.remove(random.nextInt(members.size()));
        get(leaving.drainAndShutdown(cluster.system().dispatcher()));
      } else if (members.size() < MEMBERS_MAX) {
        join();
      }
    }

    private void join() {
      int pauseMs = random.nextInt(3);
      members.add(random.nextBoolean() ? whole(pauseMs) : byPartition(pauseMs));
    }

    private ConsumerSettings<String, String> settings() {
      return cluster.consuming(way).withGroupId(group).withAutoOffsetReset("earliest");
    }

    private CommitterSettings committing() {
      return CommitterSettings.create()
          .withMaxBatch(1 + random.nextInt(200))
          .withMaxInterval(Duration.ofMillis(1 + random.nextInt(500)));
    }

    private DrainingControl<Done> whole(int pauseMs) {
      return Consumer.committableSource(settings(), Subscriptions.topics(topic))
          .mapAsyncUnordered(8, message -> process(message, pauseMs, false))
          .toMat(Committer.sink(committing()), DrainingControl::create)
          .run(cluster.system());
    }

    private DrainingControl<Done> byPartition(int pauseMs) {
      CommitterSettings committing = committing();
      return Consumer.committablePartitionedSource(settings(), Subscriptions.topics(topic))
          .mapAsyncUnordered(
              PARTITIONS * 10,
              partition ->
                  partition
                      .second()
                      .mapAsyncUnordered(3, message -> process(message, pauseMs, true))
                      .runWith(Committer.sink(committing), cluster.system())
                      .handle((done, failure) -> Done.getInstance()))
          .toMat(Sink.ignore(), DrainingControl::create)
          .run(cluster.system());
    }

    /** Takes its time, and fails sometimes; what has failed was not processed. */
    private CompletionStage<CommittableOffset> process(
        CommittableMessage<String, String> message, int pauseMs, boolean mayFail) {
      int luck = ThreadLocalRandom.current().nextInt(60);
      if (mayFail && luck == 0 && failures.getAndDecrement() > 0) {
        return CompletableFuture.failedFuture(new IllegalStateException("on purpose"));
      }
      return CompletableFuture.supplyAsync(
          () -> {
            processed.add(message.record().value());
            return message.committableOffset();
          },
          CompletableFuture.delayedExecutor(pauseMs + (luck == 1 ? 50 : 0), TimeUnit.MILLISECONDS));
    }

    private long committed() {
      try (Admin admin = cluster.admin(way)) {
        return get(admin.listConsumerGroupOffsets(group)).values().stream()
            .mapToLong(OffsetAndMetadata::offset)
            .sum();
      } catch (Exception e) {
        throw new AssertionError(e);
      }
    }
  }
}
