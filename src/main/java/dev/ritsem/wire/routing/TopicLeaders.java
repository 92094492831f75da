package dev.ritsem.wire.routing;

import dev.ritsem.base.BrokerId;
import java.util.function.IntFunction;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * A topic with the leaders of its partitions, at one moment.
 *
 * @param leaders gives the leader of a partition; null if it has none or does not exist
 */
public record TopicLeaders(
    String name, Uuid id, int partitions, IntFunction<@Nullable BrokerId> leaders) {
  public @Nullable BrokerId leader(int partition) {
    return leaders.apply(partition);
  }
}
