package dev.ritsem.client.admin;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;

/**
 * What a link does.
 *
 * @param partitions of all its mirror topics, in order
 * @param offsetsAge how long ago the group offsets were read that have been copied last; empty if
 *     that is not known
 * @param problems with topics, groups or the source as a whole
 */
public record LinkDescription(
    NewLink link,
    State state,
    List<MirrorPartition> partitions,
    Optional<Duration> offsetsAge,
    List<String> problems) {
  public LinkDescription {
    partitions = List.copyOf(partitions);
    problems = List.copyOf(problems);
  }

  /** The states of a link. */
  public enum State {
    /** It copies. */
    FOLLOWING,
    /** It does not contact its source. */
    PAUSED,
    /** Its mirrors have become ordinary topics. */
    PROMOTED
  }

  /**
   * One partition of a mirror topic.
   *
   * @param lagRecords by how many offsets it was behind at the source's last response; empty if
   *     that is not known
   * @param lagTime the age of the newest state of the source that it is known to have
   * @param missedRecords how many offsets the source has deleted before the present leader could
   *     copy them
   * @param isStopped whether it will never be copied again
   * @param problem why it does not advance; empty if it does, or if the link is paused
   */
  public record MirrorPartition(
      TopicPartition partition,
      OptionalLong lagRecords,
      Optional<Duration> lagTime,
      long missedRecords,
      boolean isStopped,
      Optional<String> problem) {
    /** The sum of some partitions; empty if one is not known, or there is none. */
    public static Optional<Long> lagRecordsOf(List<MirrorPartition> partitions) {
      return partitions.stream().anyMatch(one -> one.lagRecords().isEmpty())
          ? Optional.empty()
          : partitions.stream().map(one -> one.lagRecords().orElseThrow()).reduce(Long::sum);
    }

    /** The longest of some partitions; empty if one is not known, or there is none. */
    public static Optional<Duration> lagTimeOf(List<MirrorPartition> partitions) {
      return partitions.stream().anyMatch(one -> one.lagTime().isEmpty())
          ? Optional.empty()
          : partitions.stream()
              .map(one -> one.lagTime().orElseThrow())
              .max(Comparator.naturalOrder());
    }
  }

  /** Whether neither the link nor one of its partitions has a problem. */
  public boolean isHealthy() {
    return problems.isEmpty() && partitions.stream().allMatch(one -> one.problem().isEmpty());
  }
}
