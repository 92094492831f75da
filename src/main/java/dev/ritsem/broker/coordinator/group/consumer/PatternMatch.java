package dev.ritsem.broker.coordinator.group.consumer;

import dev.ritsem.base.WireException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The topics that match a member's pattern, or the reason why there are none.
 *
 * @param topics in order, without those that the client may not describe
 * @param imageVersion of the metadata whose topics were matched
 * @param refusal null if the pattern is valid
 */
public record PatternMatch(
    String regex, List<String> topics, long imageVersion, @Nullable WireException refusal) {
  public PatternMatch {
    topics = List.copyOf(topics);
  }
}
