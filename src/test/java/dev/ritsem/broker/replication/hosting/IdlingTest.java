package dev.ritsem.broker.replication.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.PowerCutDisk;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionChange;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionsChanged;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicConfigsChanged;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicCreated;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicDeleted;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.replication.DeleteRecordsResult;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.PartitionRead;
import dev.ritsem.broker.replication.PartitionView;
import dev.ritsem.broker.replication.ReplicationSettings;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.broker.replication.role.AppendRequest;
import dev.ritsem.broker.replication.role.AppendResult;
import dev.ritsem.broker.replication.role.Batches;
import dev.ritsem.broker.replication.role.Leaders;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Patience;
import dev.ritsem.testing.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Replicas that become idle again a few milliseconds after each use, so that requests, changes of
 * the metadata, kills and losses of power meet every step of closing and opening their logs.
 *
 * <p>One idempotent producer writes to each partition, one record in a batch. So each record has
 * its offset as sequence and as value, or something was lost, doubled or reordered.
 */
@Tag("pre-merge")
class IdlingTest {
  private static final int SEEDS = 8;
  private static final int LIVES = 5;
  private static final int STEPS = 40;
  private static final int PARTITIONS = 3;

  /** A log recognizes the last five batches of a producer. */
  private static final int PIPELINED_MAX = 5;

  /** Some ten opened or closed logs. */
  private static final int OPERATIONS_MAX = 200;

  private static final List<BrokerId> SELF = List.of(ReplicationTestNode.SELF);
  private static final Path HOME = Path.of("/node");
  private static final List<Path> DISKS = List.of(HOME.resolve("disk-1"), HOME.resolve("disk-2"));
  private static final Settings SETTINGS =
      Settings.of(
          Stream.concat(LogSettings.all().stream(), ReplicationSettings.all().stream()).toList(),
          Map.of(
              LogSettings.RETENTION_CHECK_INTERVAL_MS.name(), new Settings.Given("2", "a test"),
              LogSettings.FLUSH_BEFORE_ACK.name(), new Settings.Given("true", "a test")));

  @Test
  void nothingIsLostWhileLogsAreClosedAndOpened() {
    Seeds.forEach(IdlingTest.class, SEEDS, seed -> new Run(Seeds.random(seed)).run());
  }

  /** What a partition has, as its clients know it. */
  private static final class Known {
    /** Records below it are acknowledged. */
    int acknowledged;

    /** Records below it may be there. */
    int sent;

    /** Records below it were deleted. */
    long start;

    int leaderEpoch;
  }

  private static final class Run {
    private final Random random;
    private final SimulatedDisk disk = new SimulatedDisk();
    private final ManualClock clock = new ManualClock(1_700_000_000_000L);
    private final Known[] known = new Known[PARTITIONS];
    private int topics;
    private ClusterImage image =
        Leaders.cluster(ReplicationTestNode.CLUSTER_ID, ReplicationTestNode.SELF).apply(created());

    Run(Random random) {
      this.random = random;
    }

    private TopicId topic() {
      return new TopicId(1, topics);
    }

    private TopicCreated created() {
      topics++;
      Arrays.setAll(known, partition -> new Known());
      return new TopicCreated(
          new TopicImage(
              "topic",
              topic(),
              Collections.nCopies(PARTITIONS, PartitionRegistration.initial(SELF, SELF)),
              Map.of()));
    }

    void run() {
      for (int life = 0; life < LIVES; life++) {
        PowerCutDisk process = new PowerCutDisk(disk);
        ReplicationTestNode node =
            ReplicationTestNode.withSettings(SETTINGS, image, process.disk(), HOME, DISKS, clock);
        node.awaitReady();
        IntStream.range(0, PARTITIONS).forEach(partition -> check(node, partition));
        for (int step = 0; step < STEPS; step++) {
          step(node, random.nextInt(PARTITIONS));
        }
        image = node.image();
        end(node, process);
      }
    }

    private void end(ReplicationTestNode node, PowerCutDisk process) {
      if (random.nextBoolean()) {
        node.close();
        return;
      }
      // Idle or not, it dies between any two operations.
      process.cutAfter(random.nextInt(OPERATIONS_MAX));
      for (int partition = 0; partition < PARTITIONS; partition++) {
        // A replica that is being moved when the disk dies does not come back.
        Partition found = node.replicas().find(topic(), partition);
        if (random.nextBoolean() && found != null) {
          send(found, known[partition], 1 + random.nextInt(PIPELINED_MAX));
        }
      }
      Patience.await(
          "it dies, or all is idle",
          () ->
              process.isOff()
                  || IntStream.range(0, PARTITIONS)
                      .mapToObj(one -> node.replicas().find(topic(), one))
                      .allMatch(one -> one != null && one.isIdle()));
      process.cutAfter(0);
      if (random.nextBoolean()) {
        disk.killProcess();
      } else {
        disk.crash(random);
      }
      node.terminate();
    }

    private void step(ReplicationTestNode node, int partition) {
      switch (random.nextInt(12)) {
        case 0, 1, 2 -> append(node, partition, 1 + random.nextInt(PIPELINED_MAX));
        case 3, 4, 5 -> Patience.await("it is idle", () -> find(node, partition).isIdle());
        case 6 -> check(node, partition);
        case 7 -> repeatLast(node, partition);
        case 8 -> deleteRecords(node, partition);
        case 9 -> move(node, partition);
        case 10 -> changeMetadata(node, partition);
        default -> {
          if (random.nextInt(4) == 0) {
            node.publish(new TopicDeleted(topic()), created());
          }
        }
      }
    }

    private Partition find(ReplicationTestNode node, int partition) {
      Patience.await("it is there", () -> node.replicas().find(topic(), partition) != null);
      return Objects.requireNonNull(node.replicas().find(topic(), partition));
    }

    private void append(ReplicationTestNode node, int partition, int count) {
      Known state = known[partition];
      int end = state.acknowledged + count;
      Patience.await(
          "all are acknowledged",
          () -> {
            for (CompletableFuture<AppendResult> answer :
                send(find(node, partition), state, end - state.acknowledged)) {
              AppendResult result = answer.get(60, TimeUnit.SECONDS);
              if (!result.isStored()) {
                // The client sends this batch and those behind it again.
                break;
              }
              assertThat(result.baseOffset()).isEqualTo(state.acknowledged);
              state.acknowledged++;
            }
            return state.acknowledged == end;
          });
    }

    private static List<CompletableFuture<AppendResult>> send(
        Partition partition, Known state, int count) {
      List<CompletableFuture<AppendResult>> answers = new ArrayList<>();
      for (int next = state.acknowledged; next < state.acknowledged + count; next++) {
        answers.add(send(partition, next));
      }
      state.sent = Math.max(state.sent, state.acknowledged + count);
      return answers;
    }

    private static CompletableFuture<AppendResult> send(Partition partition, int sequence) {
      CompletableFuture<AppendResult> answer = new CompletableFuture<>();
      partition.append(
          new AppendRequest(
              Batches.of(7, sequence, Integer.toString(sequence)), AppendRequest.ACKS_ALL, 30_000),
          answer::complete);
      return answer;
    }

    /** A producer that has not seen the last answer. */
    private void repeatLast(ReplicationTestNode node, int partition) {
      int last = known[partition].acknowledged - 1;
      // Such a producer cannot have sent five more batches, which would make six in flight.
      if (last >= 0 && known[partition].sent - last <= PIPELINED_MAX) {
        Patience.await(
            "it is acknowledged again",
            () -> {
              AppendResult result = send(find(node, partition), last).get(60, TimeUnit.SECONDS);
              return result.isStored() && result.baseOffset() == last;
            });
      }
    }

    private void deleteRecords(ReplicationTestNode node, int partition) {
      Known state = known[partition];
      long before = state.start + random.nextInt((int) (state.acknowledged - state.start) + 1);
      Patience.await(
          "the records are deleted",
          () ->
              find(node, partition)
                  .deleteRecords(before)
                  .toCompletableFuture()
                  .get(60, TimeUnit.SECONDS)
                  .equals(DeleteRecordsResult.deleted(before)));
      state.start = before;
    }

    private void move(ReplicationTestNode node, int partition) {
      Path to = DISKS.get(random.nextInt(DISKS.size()));
      Patience.awaitAsserted(() ->
          assertThat(
                  node.replicas()
                      .move(new TopicPartition("topic", partition), to)
                      .toCompletableFuture()
                      .get(60, TimeUnit.SECONDS))
              .isEqualTo(ErrorCode.NONE));
    }

    /** They count for a replica in every state. */
    private void changeMetadata(ReplicationTestNode node, int partition) {
      Known state = known[partition];
      long retentionMs = 1_000_000_000L + random.nextInt(1_000_000_000);
      state.leaderEpoch++;
      node.publish(
          new TopicConfigsChanged(
              topic(), Map.of("retention.ms", Long.toString(retentionMs)), Set.of()),
          new PartitionsChanged(
              List.of(
                  new PartitionChange(
                      topic(),
                      partition,
                      new PartitionRegistration(
                          SELF, SELF, SELF.get(0), state.leaderEpoch, state.leaderEpoch)))));
      Patience.await(
          "it follows the metadata",
          () -> {
            PartitionView view = find(node, partition).view();
            return view.config().localRetentionMs() == retentionMs
                && view.role() == Role.LEADER
                && view.leaderEpoch() == state.leaderEpoch;
          });
    }

    /** Reads all records. */
    private void check(ReplicationTestNode node, int partition) {
      Known state = known[partition];
      Patience.awaitAsserted(() -> {
        LogView log = find(node, partition).view().leaderLog(PartitionRead.NO_EPOCH);
        CompletableFuture<Void> opening = log.opening(log.logStartOffset());
        if (opening != null) {
          opening.get(60, TimeUnit.SECONDS);
          log = find(node, partition).view().leaderLog(PartitionRead.NO_EPOCH);
        }
        assertThat(log.logStartOffset()).isEqualTo(state.start);
        assertThat(log.highWatermark()).isBetween((long) state.acknowledged, (long) state.sent);
        assertThat(Batches.values(log))
            .isEqualTo(
                IntStream.range((int) state.start, (int) log.highWatermark())
                    .mapToObj(Integer::toString)
                    .toList());
      });
    }
  }
}
