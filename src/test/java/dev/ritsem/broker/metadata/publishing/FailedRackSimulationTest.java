package dev.ritsem.broker.metadata.publishing;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestInbox;
import akka.actor.typed.ActorRef;
import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.liveness.ClusterTimings;
import dev.ritsem.broker.liveness.SimulatedWatch;
import dev.ritsem.broker.liveness.SimulatedWatch.Beat;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokerRequest.BrokerHeartbeat;
import dev.ritsem.broker.metadata.broker.BrokerRequest.FenceBroker;
import dev.ritsem.broker.metadata.broker.BrokerRequest.FenceBrokers;
import dev.ritsem.broker.metadata.broker.BrokerRequest.RegisterBroker;
import dev.ritsem.broker.metadata.broker.Endpoint;
import dev.ritsem.broker.metadata.controller.ControllerDecisions;
import dev.ritsem.broker.metadata.controller.ControllerDecisions.Decision;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.ReplicaAssignment;
import dev.ritsem.broker.metadata.topic.TopicResult;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.testing.Seeds;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;

/**
 * One of three racks fails, with 100 of 300 brokers. Time is simulated: heartbeats, the checks of
 * the failure detector, and a journal that takes 20 ms for a write. The controller's work is real,
 * and its processor time is measured: decisions, the encoding of events for the journal, and their
 * transfer to the other brokers.
 */
class FailedRackSimulationTest {
  private static final ClusterTimings TIMINGS = ClusterTimings.of(ClusterTimings.Profile.SAFE);
  private static final String CLUSTER_ID = "5L6g3nShT-eMCtK--X86sw";
  private static final int BROKERS = 300;
  private static final int RACKS = 3;
  private static final int PARTITIONS_OF_TOPIC = 100;
  private static final int TOPICS_OF_REQUEST = 100;

  /** Every 20th topic has one replica, so that some partitions cannot have a leader. */
  private static final int ONE_IN_UNREPLICATED = 20;

  private static final long WRITE_MS = 20;
  private static final long RECOVERY_MS = 5_000;
  private static final long CPU_MS_MAX = 10_000;
  private static final long NANOS_PER_MS = 1_000_000;

  private final ControllerDecisions decisions = new ControllerDecisions(Seeds.random(1));
  private final SimulatedWatch detector = new SimulatedWatch(TIMINGS, 0, 1);
  private final ImageFeedCore feed = new ImageFeedCore(ImageFeedCore.KEPT_BYTES_MAX);
  private final ActorRef<ImageTransferPart> follower =
      TestInbox.<ImageTransferPart>create().getRef();
  private final List<Follower> brokers = new ArrayList<>();

  /** Requests that wait until the journal has the last decision. */
  private final Deque<FenceBrokers> waiting = new ArrayDeque<>();

  private final Deque<List<MetadataEvent>> unwritten = new ArrayDeque<>();
  private ClusterImage image = ClusterImage.EMPTY;
  private long nowMs;
  private long writtenAtMs;
  private long journalBytes;
  private long sentBytes;

  /** A broker, with the version of its image. */
  private static final class Follower {
    private final BrokerRegistration registration;
    private long version;

    Follower(BrokerRegistration registration) {
      this.registration = registration;
    }

    BrokerId id() {
      return registration.id();
    }

    Beat heartbeat(SimulatedWatch controller, long now) {
      return new Beat(
          id(), registration.epoch(), id().value(), 1, version, true, controller.token(now));
    }
  }

  @Test
  @Tag("pre-merge")
  void partitionsHaveLeadersAgainInFiveSeconds(TestReporter reporter) {
    failRack(15_000, reporter);
  }

  @Test
  @Tag("nightly")
  void threeHundredThousandPartitionsHaveLeadersAgainInFiveSeconds(TestReporter reporter) {
    failRack(300_000, reporter);
  }

  private void failRack(int partitions, TestReporter reporter) {
    startBrokers();
    createTopics(partitions / PARTITIONS_OF_TOPIC);
    detector.imageChanged(image, 0);
    feed.recovered(image);
    brokers.forEach(broker -> broker.version = image.version());
    for (; nowMs < TIMINGS.session().toMillis(); nowMs++) {
      pass(brokers);
    }
    assertThat(waiting).isEmpty();

    List<Follower> remaining = brokers.stream().filter(one -> !isFailed(one.id())).toList();
    long failedAtMs = nowMs;
    long cpuBefore = cpuNanos();
    long recoveredMs = 0;
    for (; nowMs < failedAtMs + RECOVERY_MS; nowMs++) {
      long before = image.version();
      pass(remaining);
      recoveredMs = image.version() == before ? recoveredMs : nowMs - failedAtMs;
    }
    long cpuMs = (cpuNanos() - cpuBefore) / NANOS_PER_MS;
    reporter.publishEntry(
        Map.of(
            "partitions", Integer.toString(partitions),
            "last election after ms", Long.toString(recoveredMs),
            "processor time of the controller in ms", Long.toString(cpuMs),
            "bytes to the journal", Long.toString(journalBytes),
            "bytes to other brokers", Long.toString(sentBytes)));

    assertLeaders(partitions);
    assertThat(remaining).allMatch(broker -> broker.version == image.version());
    assertThat(cpuMs).isLessThan(CPU_MS_MAX);
  }

  private void assertLeaders(int partitions) {
    List<PartitionRegistration> all =
        TopicsImage.of(image).all().stream().flatMap(one -> one.partitions().stream()).toList();
    assertThat(all).hasSize(partitions);
    long lost = 0;
    for (PartitionRegistration partition : all) {
      BrokerId leader = partition.leader();
      boolean possible = partition.replicas().stream().anyMatch(id -> !isFailed(id));
      if (possible ? leader == null || isFailed(leader) : leader != null) {
        throw new AssertionError("after %d ms: %s".formatted(RECOVERY_MS, partition));
      }
      lost += possible ? 0 : 1;
    }
    assertThat(lost).isPositive();
  }

  /** One millisecond. */
  private void pass(List<Follower> running) {
    long now = nowMs * NANOS_PER_MS;
    long interval = TIMINGS.heartbeat().toMillis();
    for (Follower broker : running) {
      if ((nowMs + broker.id().value() * interval / BROKERS) % interval == 0) {
        detector.heard(broker.heartbeat(detector, now), now);
      }
    }
    if (nowMs % SimulatedWatch.lookMs(TIMINGS) == 0) {
      List<FenceBroker> due =
          detector.due(now).stream()
              .map(gone -> new FenceBroker(gone.broker(), gone.brokerEpoch()))
              .toList();
      if (!due.isEmpty()) {
        waiting.add(new FenceBrokers(due));
      }
    }
    if (!unwritten.isEmpty() && nowMs >= writtenAtMs) {
      committed(unwritten.remove());
      running.forEach(this::follow);
      writtenAtMs = nowMs + WRITE_MS;
    }
    if (unwritten.isEmpty() && !waiting.isEmpty()) {
      unwritten.addAll(decisions.fence(image, waiting.remove()).writes());
      writtenAtMs = nowMs + WRITE_MS;
    }
  }

  private void committed(List<MetadataEvent> events) {
    for (MetadataEvent event : events) {
      journalBytes += ImageTransfer.ofEvent(event).remaining();
      image = image.apply(event);
    }
    detector.imageChanged(image, nowMs * NANOS_PER_MS);
    feed.committed(events, image);
  }

  /** A broker fetches until it has the newest image. */
  private void follow(Follower broker) {
    while (broker.version < image.version()) {
      ImageTransferPart part =
          feed.answer(new ImageFetchRequest(broker.id(), 1, broker.version, 0, 0, follower))
              .orElseThrow();
      assertThat(part.from()).isEqualTo(broker.version);
      sentBytes += part.bytes().remaining();
      broker.version = part.to();
    }
  }

  private void startBrokers() {
    commit(decisions.start(image, CLUSTER_ID, new BrokerId(1)));
    for (int id = 0; id < BROKERS; id++) {
      BrokerRegistration broker =
          commit(
              decisions.register(
                  image,
                  new RegisterBroker(
                      new BrokerId(id),
                      CLUSTER_ID,
                      new UUID(0, id),
                      List.of(new Endpoint("PLAINTEXT", "PLAINTEXT", "host-" + id, 9092)),
                      "rack-" + id % RACKS,
                      List.of())));
      commit(
          decisions.heartbeat(
              image,
              new BrokerHeartbeat(broker.id(), broker.epoch(), image.version(), true, false)));
      detector.member(id, broker.id());
      brokers.add(new Follower(broker));
    }
  }

  private void createTopics(int count) {
    Random random = Seeds.random(1);
    for (int first = 0; first < count; first += TOPICS_OF_REQUEST) {
      List<NewTopic> topics =
          IntStream.range(first, Math.min(count, first + TOPICS_OF_REQUEST))
              .mapToObj(number -> topic(number, random))
              .toList();
      assertThat(commit(decisions.createTopics(image, topics))).allMatch(TopicResult::succeeded);
    }
  }

  /** A topic with a replica in each rack. */
  private static NewTopic topic(int number, Random random) {
    int replicas = number % ONE_IN_UNREPLICATED == 0 ? 1 : RACKS;
    List<ReplicaAssignment> assignments = new ArrayList<>();
    for (int partition = 0; partition < PARTITIONS_OF_TOPIC; partition++) {
      int first = partition;
      assignments.add(
          new ReplicaAssignment(
              partition,
              IntStream.range(first, first + replicas)
                  .mapToObj(rack -> random.nextInt(BROKERS / RACKS) * RACKS + rack % RACKS)
                  .toList()));
    }
    return new NewTopic(
        "topic-" + number, NewTopic.USE_DEFAULT, NewTopic.USE_DEFAULT, assignments, Map.of());
  }

  private <T> T commit(Decision<T> decision) {
    decision.writes().forEach(write -> image = image.applyAll(write));
    return decision.reply();
  }

  private static boolean isFailed(BrokerId broker) {
    return broker.value() % RACKS == 0;
  }

  private static long cpuNanos() {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
  }
}
