package dev.ritsem.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.concurrent.BlockingWaits;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.base.time.ClockAndRandomness;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.read.RemoteLog;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.TopicRequest.FindTieredTopics;
import dev.ritsem.broker.tier.metadata.MetadataLog;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which segments count as left by a deleted topic. */
class DeletedTieredTopicsTest {
  private static final long WAIT_MS = 60_000;
  private static final TopicId TIERED = new TopicId(1, 1);

  private final ManualClock clock = new ManualClock(1_700_000_000_000L);
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final StorageCalls calls = new StorageCalls(timer);
  private final RemoteCopies remote = new RemoteCopies();
  private final List<TopicId> asked = new ArrayList<>();
  private Executor threads = Runnable::run;
  private final DeletedTieredTopics topics =
      new DeletedTieredTopics(
          new ImagePublisher(),
          new KnowsOneTopic(),
          new SegmentTransfer(
              remote.storage,
              calls,
              new ObjectScans(
                  remote.storage,
                  calls,
                  new RemoteIndexes(remote.storage, calls, clock, () -> 0),
                  any -> true,
                  clock),
              remote.metadata,
              new BrokerId(1),
              ClockAndRandomness.of(clock, Seeds.random(1)),
              128,
              new TierMetrics(),
              BlockingWaits.BLOCKING),
          this::execute,
          clock,
          () -> WAIT_MS,
          BlockingWaits.BLOCKING);

  private void execute(Runnable task) {
    threads.execute(task);
  }

  @AfterEach
  void stop() {
    timer.shutdown();
  }

  /** The controller knows a topic that this node's image lacks. */
  private final class KnowsOneTopic implements Controller {
    @Override
    @SuppressWarnings("unchecked")
    public <R> CompletionStage<R> ask(ControllerRequest<R> request, Duration timeout) {
      asked.addAll(((FindTieredTopics) request).topics());
      return CompletableFuture.completedFuture((R) List.of(TIERED));
    }
  }

  private RemoteLogSegmentMetadata segment(TopicId topic, int number) {
    return new RemoteLogSegmentMetadata(
        new RemoteLogSegmentId(
            new TopicIdPartition(
                new Uuid(topic.mostSignificantBits(), topic.leastSignificantBits()), 0, "orders"),
            new Uuid(9, number)),
        0,
        9,
        1,
        1,
        clock.nowMs(),
        100,
        new TreeMap<>(Map.of(0, 0L)));
  }

  private RemoteLogSegmentMetadataUpdate update(
      RemoteLogSegmentMetadata segment, RemoteLogSegmentState state) {
    return new RemoteLogSegmentMetadataUpdate(
        segment.remoteLogSegmentId(), clock.nowMs(), Optional.empty(), state, 1);
  }

  @Test
  void furtherDeletionsDoNotPostponeTheSearch(@TempDir Path directory) {
    Log log = MetadataLog.with(directory, clock, List.of(segment(TIERED, 1)));
    List<LeaderOfLog> replicas = List.of(new LeaderOfLog(log));
    topics.check(replicas);

    for (int i = 0; i < 2; i++) {
      clock.advanceMs(WAIT_MS / 2);
      topics.check(replicas, /* deleted= */ true);
    }

    assertThat(asked).hasSize(1);
    clock.advanceMs(WAIT_MS);
    topics.check(replicas);
    assertThat(asked).as("the last deletion has its own search").hasSize(2);
    log.abandon();
  }

  @Test
  void aLongSearchLeavesTheThreadAfterEachPage(@TempDir Path directory) {
    long page = OperationLimit.LEFT_SEGMENTS.bytes() / RemoteLog.SEGMENT_HEAP_BYTES;
    List<RemoteLogMetadata> records = new ArrayList<>();
    for (int i = 0; i < page; i++) {
      records.add(segment(TIERED, i));
    }
    TopicId last = new TopicId(1, 2);
    records.add(segment(last, 0));
    Log log = MetadataLog.with(directory, clock, records);
    List<LeaderOfLog> replicas = List.of(new LeaderOfLog(log));
    List<Runnable> tasks = new ArrayList<>();
    threads = tasks::add;
    topics.check(replicas);
    clock.advanceMs(WAIT_MS);
    topics.check(replicas);

    tasks.remove(0).run();
    assertThat(asked).containsExactly(TIERED);
    clock.advanceMs(Duration.ofDays(1).toMillis());
    topics.check(replicas);
    assertThat(tasks).as("no second search begins meanwhile").hasSize(1);

    tasks.remove(0).run();
    assertThat(asked).containsExactly(TIERED, last);
    assertThat(tasks).isEmpty();
    topics.check(replicas);
    assertThat(tasks).as("the next search").hasSize(1);
    log.abandon();
  }

  @Test
  void onlySegmentsThatNoTopicHasAreDeletedAndNotAtOnce(@TempDir Path directory) {
    RemoteLogSegmentMetadata tiered = segment(TIERED, 1);
    RemoteLogSegmentMetadata left = segment(new TopicId(1, 2), 2);
    RemoteLogSegmentMetadata deleted = segment(new TopicId(1, 3), 3);
    remote.metadata.addRemoteLogSegmentMetadata(tiered).join();
    remote.metadata.addRemoteLogSegmentMetadata(left).join();
    Log log =
        MetadataLog.with(
            directory,
            clock,
            List.of(
                tiered,
                left,
                deleted,
                update(left, RemoteLogSegmentState.COPY_SEGMENT_FINISHED),
                update(deleted, RemoteLogSegmentState.DELETE_SEGMENT_STARTED),
                update(deleted, RemoteLogSegmentState.DELETE_SEGMENT_FINISHED)));
    List<LeaderOfLog> replicas = List.of(new LeaderOfLog(log));

    topics.check(replicas);
    assertThat(asked).as("its leaders have time").isEmpty();
    clock.advanceMs(WAIT_MS);
    topics.check(replicas);

    assertThat(asked).containsExactly(TIERED, new TopicId(1, 2));
    assertThat(remote.known()).containsOnlyKeys(tiered.remoteLogSegmentId());
    asked.clear();
    clock.advanceMs(WAIT_MS);
    topics.check(replicas);
    assertThat(asked).as("without deletions there is nothing to find").isEmpty();
    log.abandon();
  }
}
