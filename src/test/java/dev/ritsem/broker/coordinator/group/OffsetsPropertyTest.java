package dev.ritsem.broker.coordinator.group;

import static dev.ritsem.broker.coordinator.group.GroupDriver.at;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.testing.Seeds;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random commits, deletions, errors and lost responses: the offsets equal those of a simple model,
 * before and after a reload.
 */
@Tag("pre-merge")
class OffsetsPropertyTest {
  private static final int SEEDS = 100;
  private static final int STEPS = 200;
  private static final int PARTITIONS = 5;
  private static final int PRODUCERS = 3;

  @Test
  void theOffsetsAreThoseOfTheModel() {
    Seeds.forEach(getClass(), SEEDS, seed -> new Run(Seeds.random(seed)).all());
  }

  private static final class Run {
    private final Random random;
    private final GroupDriver group = new GroupDriver();
    private final Model model = new Model();

    Run(Random random) {
      this.random = random;
    }

    void all() {
      for (long step = 1; step <= STEPS; step++) {
        step(step);
        assertThat(group.offsets()).isEqualTo(model.counting());
      }
      group.driver.crash();
      assertThat(group.offsets()).isEqualTo(model.counting());
    }

    private void step(long offset) {
      int partition = random.nextInt(PARTITIONS);
      long producer = random.nextInt(PRODUCERS);
      switch (random.nextInt(8)) {
        case 0 -> group.driver.reload();
        case 1 -> group.driver.crash();
        case 2 -> {
          boolean committed = random.nextBoolean();
          group.driver.endTransaction(producer, committed);
          model.end(producer, committed);
        }
        case 3 -> {
          if (!group.driver.machine().isEmpty()) {
            group.deleteOffsets(new TopicPartition("t", partition));
            model.remove(partition);
          }
        }
        case 4 -> {
          group.commitInTransaction(producer, at("t", partition, offset));
          model.commit(producer, partition, offset);
        }
        case 5 -> refusedCommit(partition, offset);
        default -> {
          group.commit("t", partition, offset);
          model.commit(partition, offset);
        }
      }
    }

    /** Two commits are on their way when the first one is refused: neither counts. */
    private void refusedCommit(int partition, long offset) {
      group.driver.holdAppends();
      Answer<List<ErrorCode>> first = group.commit("t", partition, offset);
      Answer<List<ErrorCode>> second = group.commit("t", (partition + 1) % PARTITIONS, offset);
      group.driver.refuseNext(ErrorCode.COORDINATOR_NOT_AVAILABLE);
      group.driver.releaseAppends();
      assertThat(first.response()).containsOnly(ErrorCode.COORDINATOR_NOT_AVAILABLE);
      assertThat(second.response()).containsOnly(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    }
  }

  /** The rules in their plainest form: a list of commits in the order of the log. */
  private static final class Model {
    private record Commit(long offset, long order) {}

    private final Map<Integer, Commit> committed = new HashMap<>();
    private final Map<Long, Map<Integer, Commit>> open = new HashMap<>();
    private long order;

    void commit(int partition, long offset) {
      committed.put(partition, new Commit(offset, order++));
    }

    void commit(long producer, int partition, long offset) {
      open.computeIfAbsent(producer, it -> new HashMap<>())
          .put(partition, new Commit(offset, order++));
    }

    void end(long producer, boolean itCommitted) {
      Map<Integer, Commit> ended = open.remove(producer);
      if (ended != null && itCommitted) {
        ended.forEach((partition, commit) ->
            committed.merge(partition, commit, (a, b) -> a.order() > b.order() ? a : b));
      }
    }

    void remove(int partition) {
      committed.remove(partition);
      open.values().forEach(it -> it.remove(partition));
    }

    Map<TopicPartition, Long> counting() {
      Map<TopicPartition, Long> offsets = new TreeMap<>();
      committed.forEach(
          (partition, commit) -> offsets.put(new TopicPartition("t", partition), commit.offset()));
      return offsets;
    }
  }
}
