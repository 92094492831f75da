package dev.ritsem.service.rest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.stream.KillSwitches;
import akka.stream.UniqueKillSwitch;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicCreated;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.client.internal.browse.RecordFilter;
import dev.ritsem.client.internal.browse.TopicReader;
import dev.ritsem.node.internal.feature.ImageMetadata;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.SteppingClock;
import dev.ritsem.wire.registryclient.RemoteRegistry;
import dev.ritsem.wire.registryclient.SchemaDecoder;
import dev.ritsem.wire.routing.BrokerClient;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TopicFollowerTest {
  private static final String TOPIC = "orders";
  private static final BrokerId BROKER = new BrokerId(1);
  private static final long LIMIT_S = 60;

  private final ActorTestKit kit = ActorTestKit.create();
  private final MemoryBudget memory = new MemoryBudget(20 << 20);
  private SimpleRecord record = new SimpleRecord("needle".getBytes(UTF_8));
  private final BlockingQueue<Runnable> waitingTurns = new LinkedBlockingQueue<>();
  private int copies = 1;
  private Clock clock = new ManualClock(0);
  private final BrokerClient brokers =
      (broker, api, request, version) -> CompletableFuture.completedFuture(oneRecord());

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  private Runnable nextTurn() throws InterruptedException {
    return Objects.requireNonNull(waitingTurns.poll(LIMIT_S, TimeUnit.SECONDS));
  }

  @Test
  void batchesAreInflatedInATurnOfTheUser() throws Exception {
    var read =
        reader()
            .read(new TopicPartition(TOPIC, 0), 0, 1, PeakMemory.uncharged(), waitingTurns::add);

    assertThat(read).isNotDone();
    nextTurn().run();
    assertThat(read).isCompleted();
  }

  @Test
  void recordsAreFilteredInATurnOfTheUser() throws Exception {
    CompletableFuture<byte[]> last = follow(/* cloudEvents= */ false, waitingTurns::add);
    nextTurn().run();

    Runnable filtering = nextTurn();
    assertThat(last).isNotDone();
    filtering.run();

    assertThat(new String(last.get(LIMIT_S, TimeUnit.SECONDS), UTF_8)).contains("needle");
  }

  @Test
  void slowRecordsTakeATurnEach() throws Exception {
    copies = 3;
    clock = new SteppingClock(1_000);
    AtomicInteger turns = new AtomicInteger();

    byte[] last =
        follow(
                /* cloudEvents= */ false,
                task -> {
                  turns.incrementAndGet();
                  task.run();
                })
            .get(LIMIT_S, TimeUnit.SECONDS);

    assertThat(turns).as("one to inflate and one to decode for each").hasValue(6);
    assertThat(new String(last, UTF_8)).startsWith("id: 0:3").containsOnlyOnce("needle");
  }

  @Test
  void anEventThatLacksAnAttributeFollowsAWarning() throws Exception {
    assertThat(eventWithSubject("a\1b")).contains("subject").doesNotContain("warning");
    assertThat(eventWithSubject("\1".repeat(3_000)))
        .containsSubsequence("event: warning", "offset 0 of orders-0", "specversion")
        .doesNotContain("subject");
  }

  private String eventWithSubject(String subject) throws Exception {
    Header[] headers = {
      new RecordHeader("ce_specversion", "1.0".getBytes(UTF_8)),
      new RecordHeader("ce_subject", subject.getBytes(UTF_8))
    };
    record = new SimpleRecord(0, null, "needle".getBytes(UTF_8), headers);
    return new String(
        follow(/* cloudEvents= */ true, Runnable::run).get(LIMIT_S, TimeUnit.SECONDS), UTF_8);
  }

  @Test
  void aLargeRecordIsChargedWhileItWaitsForItsTurn() throws Exception {
    record = new SimpleRecord("needle".repeat(250_000).getBytes(UTF_8));
    CompletableFuture<byte[]> last = follow(/* cloudEvents= */ false, waitingTurns::add);
    nextTurn().run();

    Runnable filtering = nextTurn();
    assertThat(memory.used()).isGreaterThan(7_500_000);
    filtering.run();

    assertThat(last.get(LIMIT_S, TimeUnit.SECONDS)).hasSizeGreaterThan(1_500_000);
    assertThat(memory.used()).isZero();
  }

  @Test
  void aLargeBatchIsNotCopiedWithoutMemory() {
    record = new SimpleRecord(new byte[3_000_000]);
    assertThat(memory.transients().tryPin("mallory", 20 << 20)).isNotNull();
    TopicReader reader = reader();

    // No record is wanted, so only the copy takes memory.
    assertThat(
            reader.inTurn(
                "ada",
                peak -> reader.read(new TopicPartition(TOPIC, 0), 0, 0, peak, Runnable::run)))
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(RetriableException.class);
  }

  @Test
  void aFollowerEndsOnlyWithTheStepThatItsClientHasLeftBehind() throws Exception {
    TopicFollower follower = follower(/* cloudEvents= */ false, waitingTurns::add);
    UniqueKillSwitch client =
        follower
            .events()
            .viaMat(KillSwitches.single(), Keep.right())
            .to(Sink.ignore())
            .run(kit.system());
    Runnable inflating = nextTurn();
    CompletableFuture<?> ended = follower.ended().toCompletableFuture();

    client.shutdown();
    assertThatThrownBy(() -> ended.get(500, TimeUnit.MILLISECONDS))
        .isInstanceOf(TimeoutException.class);

    inflating.run();
    nextTurn().run();
    assertThat(ended).succeedsWithin(Duration.ofSeconds(LIMIT_S));
  }

  @Test
  void nothingIsReadUntilTheClientHasReceivedTheLastEvents() throws Exception {
    AtomicInteger turns = new AtomicInteger();
    TopicFollower follower =
        follower(
            /* cloudEvents= */ false,
            task -> {
              turns.incrementAndGet();
              task.run();
            });
    CompletableFuture<byte[]> unread = new CompletableFuture<>();
    UniqueKillSwitch client =
        follower
            .events()
            .viaMat(KillSwitches.single(), Keep.right())
            .mapAsync(
                1,
                events -> {
                  unread.complete(events);
                  return new CompletableFuture<Void>();
                })
            .to(Sink.ignore())
            .run(kit.system());
    assertThat(unread).succeedsWithin(Duration.ofSeconds(LIMIT_S));

    client.shutdown();

    assertThat(follower.ended()).succeedsWithin(Duration.ofSeconds(LIMIT_S));
    assertThat(turns).hasValue(0);
  }

  private CompletableFuture<byte[]> follow(boolean cloudEvents, Executor turns) {
    return follower(cloudEvents, turns)
        .events()
        .runWith(Sink.last(), kit.system())
        .toCompletableFuture();
  }

  private TopicFollower follower(boolean cloudEvents, Executor turns) {
    TopicReader reader = reader();
    SchemaDecoder schemas =
        SchemaDecoder.of(
            new RemoteRegistry(brokers, BROKER),
            Duration.ZERO,
            1_000,
            MemoryBudget.unlimited(),
            new ManualClock(0));
    return new TopicFollower(
        new TopicFollower.Topic(
            TOPIC,
            Objects.requireNonNull(reader.topicId(TOPIC)),
            RecordFilter.parse("needle"),
            schemas,
            cloudEvents,
            copies),
        new TopicFollower.Client("ada", () -> true, bytes -> 0, turns),
        reader,
        new NewRecords(reader, kit.system()),
        StreamPosition.parse("0:0"),
        kit.system(),
        clock);
  }

  private TopicReader reader() {
    PartitionRegistration partition =
        PartitionRegistration.initial(List.of(BROKER), List.of(BROKER));
    ImagePublisher images = new ImagePublisher();
    images.publish(
        ClusterImage.EMPTY.apply(
            new TopicCreated(
                new TopicImage(TOPIC, new TopicId(1, 2), List.of(partition), Map.of()))));
    return new TopicReader(brokers, BROKER, Runnable::run, new ImageMetadata(images), memory);
  }

  private FetchResponseData oneRecord() {
    PartitionData partition =
        new PartitionData()
            .setRecords(
                MemoryRecords.withRecords(
                    Compression.NONE,
                    Collections.nCopies(copies, record).toArray(SimpleRecord[]::new)));
    return new FetchResponseData()
        .setResponses(List.of(new FetchableTopicResponse().setPartitions(List.of(partition))));
  }
}
