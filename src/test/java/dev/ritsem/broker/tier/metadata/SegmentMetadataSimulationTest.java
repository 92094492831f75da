package dev.ritsem.broker.tier.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import dev.ritsem.testing.CapturedLog;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.record.RecordBatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.apache.kafka.server.log.remote.storage.RemoteResourceNotFoundException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Nodes that write and read the metadata topic while requests fail, are handled twice or late, and
 * leaders change: each completed write can be read at once, and at the end all nodes agree.
 */
@Tag("pre-merge")
class SegmentMetadataSimulationTest {
  private static final int RUNS = 80;
  private static final int STEPS = 2_000;
  private static final int STEPS_TO_THE_END = 200_000;
  private static final int CHECK_STEPS = 100;
  private static final int USER_PARTITIONS = 4;

  @Test
  void allNodesAgreeAndCompletedWritesAreVisible() {
    try (CapturedLog log = new CapturedLog("dev.ritsem.broker.tier.metadata", Level.ERROR)) {
      Seeds.forEach(getClass(), RUNS, seed -> new Run(Seeds.random(seed)).run());
      assertThat(log.lines()).isEmpty();
    }
  }

  private static final class Run {
    private final Random random;
    private final SimulatedMetadataTopic cluster;
    private final RandomSegments segments;
    private final List<TopicSegmentMetadata> nodes;

    /** By segment, the state of its last completed write. */
    private final Map<RemoteLogSegmentId, RemoteLogSegmentState> written = new HashMap<>();

    private final List<AssertionError> failures = new ArrayList<>();
    private int open;

    Run(Random random) {
      this.random = random;
      this.cluster = new SimulatedMetadataTopic(random);
      this.segments = new RandomSegments(random);
      this.nodes = List.of(cluster.node(), cluster.node());
    }

    private static TopicIdPartition partition(int number) {
      return new TopicIdPartition(new Uuid(1, 2), number, "orders");
    }

    void run() {
      for (int i = 0; i < STEPS; i++) {
        if (random.nextInt(20) == 0) {
          use(nodes.get(random.nextInt(nodes.size())));
        }
        cluster.step();
        failures.forEach(failure -> {
          throw failure;
        });
      }
      cluster.heal();
      for (TopicSegmentMetadata node : nodes) {
        for (int i = 0; i < USER_PARTITIONS; i++) {
          node.onPartitionLeadershipChanges(Set.of(partition(i)), Set.of());
        }
      }
      for (int i = 0; i % CHECK_STEPS > 0 || !isSettled(); i++) {
        assertThat(i).as("steps until all is written and read").isLessThan(STEPS_TO_THE_END);
        cluster.step();
      }
      written.forEach((id, state) ->
          assertThat(state(nodes.get(0), id)).isEqualTo(isDeleted(state) ? null : state));
    }

    private void use(TopicSegmentMetadata node) {
      TopicIdPartition partition = partition(random.nextInt(USER_PARTITIONS));
      switch (random.nextInt(8)) {
        case 0 -> node.onStopPartitions(Set.of(partition));
        case 1, 2 -> node.onPartitionLeadershipChanges(Set.of(), Set.of(partition));
        default -> {
          RemoteLogSegmentId id = RemoteLogSegmentId.generateNew(partition);
          long start = 10L * random.nextInt(10);
          open++;
          var _ =
              node.addRemoteLogSegmentMetadata(
                      new RemoteLogSegmentMetadata(
                          id, start, start + 9, 1, 1, 1, 1, Map.of(0, start), false))
                  .whenComplete((done, failure) ->
                      completed(node, id, RemoteLogSegmentState.COPY_SEGMENT_STARTED, failure));
        }
      }
    }

    private void completed(
        TopicSegmentMetadata node,
        RemoteLogSegmentId id,
        RemoteLogSegmentState state,
        @Nullable Throwable failure) {
      open--;
      if (failure != null) {
        written.remove(id);
        if (!(failure instanceof TimeoutException)) {
          failures.add(new AssertionError("a write failed", failure));
        }
        return;
      }
      written.put(id, state);
      if (node.isReady(id.topicIdPartition())
          && state(node, id) != (isDeleted(state) ? null : state)) {
        failures.add(new AssertionError(id + " is " + state(node, id) + " after " + state));
      }
      if (!isDeleted(state) && random.nextInt(3) > 0) {
        RemoteLogSegmentState next =
            RemoteLogSegmentState.forId(
                (byte)
                    (state == RemoteLogSegmentState.COPY_SEGMENT_STARTED
                        ? 1 + random.nextInt(2)
                        : state.id() + 1));
        open++;
        var _ =
            node.updateRemoteLogSegmentMetadata(segments.update(id, next))
                .whenComplete((done, problem) -> completed(node, id, next, problem));
      }
    }

    private static boolean isDeleted(RemoteLogSegmentState state) {
      return state == RemoteLogSegmentState.DELETE_SEGMENT_FINISHED;
    }

    private static @Nullable RemoteLogSegmentState state(
        TopicSegmentMetadata node, RemoteLogSegmentId id) {
      return states(node, id.topicIdPartition()).get(id);
    }

    private static Map<RemoteLogSegmentId, RemoteLogSegmentState> states(
        TopicSegmentMetadata node, TopicIdPartition partition) {
      Map<RemoteLogSegmentId, RemoteLogSegmentState> states = new HashMap<>();
      try {
        Iterator<RemoteLogSegmentMetadata> all = node.listRemoteLogSegments(partition);
        all.forEachRemaining(one -> states.put(one.remoteLogSegmentId(), one.state()));
      } catch (RemoteResourceNotFoundException e) {
        throw new AssertionError(e);
      }
      return states;
    }

    private boolean isSettled() {
      for (int i = 0; i < USER_PARTITIONS; i++) {
        TopicIdPartition partition = partition(i);
        if (open > 0 || !nodes.stream().allMatch(node -> node.isReady(partition))) {
          return false;
        }
        Map<RemoteLogSegmentId, RemoteLogSegmentState> expected = inTheTopic(partition);
        if (!nodes.stream().allMatch(node -> states(node, partition).equals(expected))) {
          return false;
        }
      }
      return true;
    }

    private Map<RemoteLogSegmentId, RemoteLogSegmentState> inTheTopic(TopicIdPartition partition) {
      PartitionSegments direct = new PartitionSegments();
      MetadataBatches batches = new MetadataBatches();
      int of = MetadataTopic.partitionOf(partition, SimulatedMetadataTopic.PARTITIONS);
      for (RecordBatch batch : cluster.log(of)) {
        batches.decode(of, batch).stream()
            .filter(one -> one.metadata().topicIdPartition().equals(partition))
            .forEach(one -> direct.apply(one.metadata()));
      }
      Map<RemoteLogSegmentId, RemoteLogSegmentState> states = new HashMap<>();
      direct.all().forEach(one -> states.put(one.remoteLogSegmentId(), one.state()));
      return states;
    }
  }
}
