package dev.ritsem.broker.coordinator.group.consumer;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The topics that match a group's patterns now: the result of a {@link TopicMatcher}.
 *
 * @param matches empty if too many results were waiting: the group has to ask again
 * @param taken to be completed when this waits no longer
 */
public record PatternsMatched(
    String groupId, List<PatternMatch> matches, CompletableFuture<Void> taken)
    implements GroupRequest {
  public PatternsMatched {
    matches = List.copyOf(matches);
  }

  @Override
  public @Nullable ResponseCallback<?> reply() {
    return null;
  }

  @Override
  public void refuse(ErrorCode error, @Nullable String message) {
    taken.complete(null);
  }
}
