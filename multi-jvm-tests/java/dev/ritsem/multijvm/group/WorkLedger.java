package dev.ritsem.multijvm.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * The assignments, commits and processed records of one group. Detects immediately if two members
 * own a partition in the same generation, or an offset decreases. Thread-safe.
 */
final class WorkLedger {
  private final Map<Ownership, String> owners = new HashMap<>();
  private final Map<TopicPartition, BitSet> processed = new HashMap<>();
  private final Map<TopicPartition, Long> committed = new HashMap<>();

  /** Each message once, because a violation usually repeats itself. */
  private final Set<String> violations = new LinkedHashSet<>();

  /**
   * @param generation or the member epoch
   */
  private record Ownership(TopicPartition partition, int generation) {}

  /** A member owns these partitions in that generation. */
  synchronized void owns(String member, int generation, Collection<TopicPartition> partitions) {
    if (generation < 0) {
      return;
    }
    for (TopicPartition partition : partitions) {
      String other = owners.putIfAbsent(new Ownership(partition, generation), member);
      if (other != null && !other.equals(member)) {
        violations.add(
            "%s and %s both own %s in generation %d"
                .formatted(other, member, partition, generation));
      }
    }
  }

  synchronized void processed(TopicPartition partition, long offset) {
    processed.computeIfAbsent(partition, p -> new BitSet()).set((int) offset);
  }

  /** The coordinator has confirmed a commit. */
  synchronized void committed(String member, TopicPartition partition, long offset) {
    long before = committed(partition);
    if (offset < before) {
      violations.add(
          "%s committed %d of %s after %d was committed"
              .formatted(member, offset, partition, before));
    }
    committed.put(partition, Math.max(offset, before));
  }

  /** What has been confirmed so far; 0 if nothing. */
  synchronized long committed(TopicPartition partition) {
    return committed.getOrDefault(partition, 0L);
  }

  /**
   * The coordinator has returned a committed offset.
   *
   * @param least the acknowledged offset before the request
   */
  synchronized void told(String who, TopicPartition partition, long offset, long least) {
    if (offset < least) {
      violations.add(
          "%s was told %d as committed of %s after %d was committed"
              .formatted(who, offset, partition, least));
    }
  }

  /** How many records of a partition were processed, each counted once. */
  synchronized int processed(TopicPartition partition) {
    return processed.getOrDefault(partition, new BitSet()).cardinality();
  }

  /** Nothing that must not be has been seen. */
  synchronized void mustBeClean() {
    assertThat(violations).as("what the members were told").isEmpty();
  }

  /** Every record before that end was processed. */
  synchronized void mustHaveProcessed(TopicPartition partition, long end) {
    BitSet seen = processed.getOrDefault(partition, new BitSet());
    int firstMissing = seen.nextClearBit(0);
    assertThat((long) firstMissing)
        .as("first record of %s that nobody processed, of %d", partition, end)
        .isGreaterThanOrEqualTo(end);
  }

  @Override
  public synchronized String toString() {
    Map<TopicPartition, String> shown = new HashMap<>();
    processed.forEach((partition, seen) ->
        shown.put(
            partition,
            "processed %d, committed %d".formatted(seen.cardinality(), committed(partition))));
    return shown + " " + violations;
  }
}
