package dev.ritsem.client.internal.group;

import dev.ritsem.base.limit.HashedCopy;
import dev.ritsem.client.internal.consumer.Position;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** What a source reads with the offsets of a group. */
public sealed interface GroupSubscriptionMode {
  /** A member that shares the partitions of these topics. */
  record Topics(Set<String> names) implements GroupSubscriptionMode {
    public Topics {
      names = HashedCopy.of(names);
    }
  }

  /**
   * A member that shares the partitions of all matching topics.
   *
   * @param regex matches whole names; RE2 syntax, evaluated by the coordinator
   */
  record Pattern(String regex) implements GroupSubscriptionMode {}

  /**
   * A manual assignment: these partitions, without membership.
   *
   * @param starts the start of each partition; empty for the committed offset
   */
  record Partitions(Map<TopicPartition, Optional<Position>> starts)
      implements GroupSubscriptionMode {
    public Partitions {
      // Map.copyOf takes quadratic time for the partitions of topics with similar names.
      starts = Collections.unmodifiableMap(new HashMap<>(starts));
    }
  }
}
