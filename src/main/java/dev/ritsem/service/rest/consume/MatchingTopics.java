package dev.ritsem.service.rest.consume;

import dev.ritsem.base.limit.PatternThread;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The topics that the pattern of a subscription matches. Each heartbeat needs them, so they are
 * matched only when there are other topics than before. Thread-safe.
 */
final class MatchingTopics {
  private final String pattern;
  private final String account;
  private final PatternThread thread;

  /** Null before the first use. Guarded by this, as those that match. */
  private @Nullable List<String> known;

  private CompletionStage<List<String>> matching = CompletableFuture.completedFuture(List.of());

  MatchingTopics(String pattern, String account, PatternThread thread) {
    this.account = account;
    this.pattern = pattern;
    this.thread = thread;
  }

  /**
   * Selects the topics that match.
   *
   * @return fails with INVALID_REGULAR_EXPRESSION if the pattern is malformed or too expensive
   */
  synchronized CompletionStage<List<String>> among(List<String> topics) {
    if (!topics.equals(known)) {
      known = topics;
      matching = thread.select(account, pattern, topics, Function.identity());
    }
    return matching;
  }
}
