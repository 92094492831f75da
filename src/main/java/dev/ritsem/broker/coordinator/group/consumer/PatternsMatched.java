package dev.ritsem.broker.coordinator.group.consumer;

import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The topics that match a group's patterns now: the result of a {@link TopicMatcher}. */
public record PatternsMatched(String groupId, List<PatternMatch> matches) implements GroupRequest {
  public PatternsMatched {
    matches = List.copyOf(matches);
  }

  @Override
  public @Nullable ResponseCallback<?> reply() {
    return null;
  }
}
