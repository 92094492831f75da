package dev.ritsem.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.client.internal.cluster.OutgoingRequest;
import dev.ritsem.client.internal.consumer.FetchLimits;
import dev.ritsem.client.internal.consumer.FetchedRecords;
import dev.ritsem.client.internal.consumer.Position;
import dev.ritsem.client.internal.group.AssignedPartition;
import dev.ritsem.client.internal.group.DeliveredRecord;
import dev.ritsem.client.internal.group.GroupConsumerCore;
import dev.ritsem.client.internal.group.GroupConsumerLimits;
import dev.ritsem.client.internal.group.GroupSubscriptionMode;
import dev.ritsem.client.internal.group.OffsetCommitListener;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.LogRecord;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/**
 * Members of a group come and go while they read: committed offsets never go back and never skip a
 * record, everything is read, and without crashes nothing is read twice.
 */
class GroupConsumerSimulationTest {
  private static final long STEPS_MAX = 60_000;
  private static final long DRAIN_MS = 20_000;
  private static final String TOPIC = "t";

  @Test
  void joiningAndLeavingMembersProcessEveryRecordOnce() {
    Seeds.forEach(GroupConsumerSimulationTest.class, 10, seed -> new Run(seed, 0, 0, false).go());
  }

  @Test
  void aLossyNetworkAndAMovingCoordinatorSkipNoRecords() {
    Seeds.forEach(
        GroupConsumerSimulationTest.class, 12, seed -> new Run(seed, 0.08, 0.1, false).go());
  }

  @Test
  void recordsInProcessOfACrashedMemberAreReadAgain() {
    Seeds.forEach(
        GroupConsumerSimulationTest.class, 12, seed -> new Run(seed, 0.03, 0.05, true).go());
  }

  @Test
  void aSlowAssignmentHandlerLosesNoRecords() {
    Seeds.forEach(
        GroupConsumerSimulationTest.class,
        10,
        seed -> {
          Run run = new Run(seed, 0, 0, false);
          run.superviseAll();
          run.go();
          assertThat(run.announced).isPositive();
        });
  }

  @Test
  void recordsInProcessOfAFailedStageAreReadAgain() {
    Seeds.forEach(
        GroupConsumerSimulationTest.class,
        12,
        seed -> {
          Run run = new Run(seed, 0.03, 0.05, true);
          run.failures = 10;
          run.go();
        });
  }

  @Test
  void aRevocationWaitsForRecordsInProcessUntilItsTimeout() {
    Run run = new Run(7, 0, 0, false);
    run.changes = 0;
    Worker slow = run.workers.get(0);
    run.until(() -> slow.core.isResolved());
    run.until(() -> takeOneThatMoves(slow));
    DeliveredRecord late = slow.inHand.getLast();
    run.join();
    long joinedMs = run.cluster.nowMs();

    run.until(() -> run.group.isStable() && run.group.memberCount() == 2);

    assertThat(run.cluster.nowMs() - joinedMs).isBetween(DRAIN_MS, DRAIN_MS + 1_000);
    List<OffsetCommitListener.Outcome> outcomes = new ArrayList<>();
    slow.core.done(List.of(late), false, outcomes::add);
    assertThat(outcomes).containsExactly(OffsetCommitListener.Outcome.TOO_LATE);
    assertThat(slow.core.lateCommits()).isOne();
    assertThat(run.workers).allMatch(worker -> worker.core.failure() == null);
  }

  /** The group deals partitions out in turn: a second member gets those with odd numbers. */
  private static boolean takeOneThatMoves(Worker worker) {
    Run.takeInHand(worker);
    return !worker.inHand.isEmpty()
        && worker.inHand.getLast().from().partition().partition() % 2 == 1;
  }

  /** A member with its records in process. */
  private static final class Worker {
    final GroupConsumerCore core;
    final List<DeliveredRecord> inHand = new ArrayList<>();

    /** Delivered records on their way to the processing stage, in order. */
    final Map<AssignedPartition, Deque<DeliveredRecord>> unseen = new LinkedHashMap<>();

    final List<AssignedPartition> announced = new ArrayList<>();
    final List<AssignedPartition> releasing = new ArrayList<>();

    Worker(GroupConsumerCore core) {
      this.core = core;
    }
  }

  private static final class Run {
    private final Random random;
    private final SimulatedCluster cluster;
    private final SimulatedGroup group;
    private final boolean quiet;
    private final boolean crashes;
    private final List<Worker> workers = new ArrayList<>();
    private final Map<TopicPartition, Set<Long>> done = new HashMap<>();
    private final Map<TopicPartition, Long> checked = new HashMap<>();
    private int changes;
    private int named;
    private boolean supervised;
    private int announced;
    private int failures;

    Run(long seed, double loss, double injected, boolean crashes) {
      random = Seeds.random(seed);
      cluster = new SimulatedCluster(random, 1 + random.nextInt(3));
      cluster.createTopic(TOPIC, 1 + random.nextInt(7));
      cluster.loss = loss;
      cluster.injected = injected;
      quiet = loss == 0 && injected == 0 && !crashes;
      this.crashes = crashes;
      group = new SimulatedGroup(cluster, TOPIC);
      cluster.group = group;
      cluster.partitions.keySet().forEach(name -> fill(name, 20 + random.nextInt(200)));
      changes = 3 + random.nextInt(6);
      join();
    }

    private void fill(TopicPartition name, int records) {
      SimulatedPartition partition = cluster.partition(name);
      long end = partition.endOffset() + records;
      while (partition.endOffset() < end) {
        BatchBuilder batch = new BatchBuilder(Compression.NONE);
        int count = 1 + random.nextInt(8);
        for (int i = 0; i < count; i++) {
          batch.append(partition.endOffset() + i, null, ByteBuffer.allocate(20), List.of());
        }
        partition.append(batch.build(), Integer.MAX_VALUE, false);
      }
    }

    private void join() {
      named++;
      workers.add(
          new Worker(
              new GroupConsumerCore(
                  cluster.bootstrap(),
                  groupLimits(),
                  fetchLimits(),
                  "member-" + named,
                  new GroupSubscriptionMode.Topics(Set.of(TOPIC)),
                  random,
                  cluster.nowMs())));
    }

    /** All members get an assignment handler, also existing ones. */
    void superviseAll() {
      supervised = true;
      workers.clear();
      join();
    }

    private GroupConsumerLimits groupLimits() {
      return new GroupConsumerLimits(
          "g",
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          60_000,
          DRAIN_MS,
          1_000,
          1_000_000,
          10,
          200,
          supervised,
          1_000_000,
          Optional.of(Position.earliest()));
    }

    private static FetchLimits fetchLimits() {
      return new FetchLimits(
          1,
          10_000,
          500,
          50,
          2_000,
          Optional.of(Position.earliest()),
          false,
          true,
          10_000_000,
          10,
          200,
          ProducerLimitsForTests.metadata());
    }

    void go() {
      for (long step = 0; step < STEPS_MAX && !isRead(); step++) {
        change();
        work();
        cluster.step(workers.stream().map(worker -> worker.core).toList());
        check();
      }
      assertThat(isRead()).as("everything is read; %s", group.committed).isTrue();
    }

    /** Lets time pass until something is so. */
    void until(BooleanSupplier condition) {
      for (long step = 0; step < STEPS_MAX && !condition.getAsBoolean(); step++) {
        cluster.step(workers.stream().map(worker -> worker.core).toList());
      }
      assertThat(condition.getAsBoolean()).as("it came to be").isTrue();
    }

    /** A member joins, leaves or crashes, or the coordinator moves. */
    private void change() {
      if (changes > 0 && random.nextInt(120) == 0) {
        changes--;
        int kind = random.nextInt(4);
        if (kind == 0 && workers.size() > 1) {
          Worker leaving = workers.get(random.nextInt(workers.size()));
          leaving.core.stop(cluster.nowMs());
        } else if (kind == 1 && crashes && workers.size() > 1) {
          workers.remove(random.nextInt(workers.size()));
        } else if (kind == 2 && !quiet) {
          group.coordinator = random.nextInt(cluster.brokers.size());
        } else if (workers.size() < 5) {
          join();
        }
      }
      for (Worker worker : List.copyOf(workers)) {
        if (worker.core.isDone(cluster.nowMs())) {
          workers.remove(worker);
          OutgoingRequest farewell = worker.core.leave();
          if (farewell != null) {
            cluster.deliver(worker.core, farewell);
          }
        }
      }
      if (workers.isEmpty()) {
        join();
      }
    }

    private void work() {
      for (Worker worker : workers) {
        supervise(worker);
        failSometimes(worker);
        int demand = random.nextInt(4);
        for (int i = 0; i < demand; i++) {
          take(worker);
        }
        see(worker);
        while (!worker.inHand.isEmpty() && random.nextInt(3) != 0) {
          finish(worker, worker.inHand.remove(random.nextInt(worker.inHand.size())));
        }
      }
    }

    /** The handler answers some time. */
    private void supervise(Worker worker) {
      List<AssignedPartition> fresh = worker.core.takeNew(cluster.nowMs());
      announced += fresh.size();
      worker.announced.addAll(fresh);
      worker.releasing.addAll(worker.core.takeReleasing());
      worker.core.takeLost();
      if (!worker.announced.isEmpty() && random.nextInt(4) == 0) {
        worker.core.start(worker.announced.remove(0), Optional.empty());
      }
      if (!worker.releasing.isEmpty() && random.nextInt(4) == 0) {
        worker.core.released(worker.releasing.remove(0));
      }
    }

    /** A stage fails with all that it has of a partition. */
    private void failSometimes(Worker worker) {
      if (failures > 0 && !worker.inHand.isEmpty() && random.nextInt(100) == 0) {
        failures--;
        AssignedPartition failed = worker.inHand.get(0).from();
        worker.inHand.removeIf(record -> record.from() == failed);
        worker.unseen.remove(failed);
        worker.core.restart(failed, -1, cluster.nowMs());
      }
    }

    /** Records are processed, or dropped when their partition is revoked. */
    private void see(Worker worker) {
      worker.unseen.forEach((assignment, records) -> {
        if (!assignment.isReading() && !records.isEmpty()) {
          assignment.takenBack(records.getFirst().offset());
          records.clear();
        }
        int seen = random.nextInt(4);
        for (int i = 0; i < seen && !records.isEmpty(); i++) {
          worker.inHand.add(records.removeFirst());
        }
      });
    }

    private static void takeInHand(Worker worker) {
      take(worker);
      worker.unseen.values().forEach(worker.inHand::addAll);
      worker.unseen.clear();
    }

    private static void take(Worker worker) {
      FetchedRecords ready = worker.core.fetch().ready();
      LogRecord record = ready == null ? null : ready.next();
      if (ready != null && record == null) {
        worker.core.fetch().onConsumed(ready);
      } else if (ready != null && record != null) {
        AssignedPartition assignment = worker.core.assignment(ready.partition());
        worker
            .unseen
            .computeIfAbsent(assignment, one -> new ArrayDeque<>())
            .add(assignment.delivered(record.offset()));
      }
    }

    private void finish(Worker worker, DeliveredRecord record) {
      boolean first =
          done.computeIfAbsent(record.from().partition(), name -> new HashSet<>())
              .add(record.offset());
      if (quiet) {
        assertThat(first).as("%s is done for the first time", record).isTrue();
      }
      worker.core.done(List.of(record), false, outcome -> {});
    }

    private void check() {
      for (Worker worker : workers) {
        assertThat(worker.core.failure()).isNull();
      }
      group.committed.forEach((partition, offset) -> {
        if (offset.equals(checked.put(partition, offset))) {
          return;
        }
        Set<Long> finished = done.getOrDefault(partition, Set.of());
        for (long before = Math.max(0, offset - 10); before < offset; before++) {
          assertThat(finished).as("done before %s was committed", partition).contains(before);
        }
      });
    }

    private boolean isRead() {
      return cluster.partitions.entrySet().stream()
          .allMatch(partition ->
              group.committed.getOrDefault(partition.getKey(), 0L)
                  == partition.getValue().endOffset());
    }
  }
}
