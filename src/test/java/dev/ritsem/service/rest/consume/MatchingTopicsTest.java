package dev.ritsem.service.rest.consume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.limit.PatternThread;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class MatchingTopicsTest {
  private final AtomicInteger matched = new AtomicInteger();
  private final PatternThread thread =
      new PatternThread(
          task -> {
            matched.incrementAndGet();
            task.run();
          },
          () -> 0);

  @Test
  void heartbeatsMatchOnlyOtherTopicsThanBefore() {
    MatchingTopics matching = new MatchingTopics("ord.*", "ada", thread);

    assertThat(matching.among(List.of("orders", "rides"))).isCompletedWithValue(List.of("orders"));
    assertThat(matching.among(List.of("orders", "rides"))).isCompletedWithValue(List.of("orders"));
    assertThat(matched).hasValue(1);
    assertThat(matching.among(List.of("orders", "ordinary")))
        .isCompletedWithValue(List.of("orders", "ordinary"));
  }

  @Test
  void keepsNeitherTheTopicsNorTheNamesThatMatch() {
    MatchingTopics matching = new MatchingTopics("ord.*", "ada", thread);
    List<String> first = new ArrayList<>(List.of("rides", "orders"));
    assertThat(matching.among(first)).isCompletedWithValue(List.of("orders"));
    first.clear();
    String equal = new StringBuilder("ord").append("ers").toString();

    assertThat(matching.among(List.of("rides", equal)).toCompletableFuture().join())
        .singleElement()
        .isSameAs(equal);
    assertThat(matched).hasValue(1);
  }

  @Test
  void theSameLettersInOtherNamesAreMatchedAgain() {
    MatchingTopics matching = new MatchingTopics("a", "ada", thread);

    assertThat(matching.among(List.of("a", "bc"))).isCompletedWithValue(List.of("a"));
    assertThat(matching.among(List.of("ab", "c"))).isCompletedWithValue(List.of());
  }

  /** Compiled as it is, it takes gigabytes, and the node ends. */
  @Test
  void aPatternThatWouldFillTheMemoryIsRefused() {
    MatchingTopics matching =
        new MatchingTopics("((((((((x{9}){9}){9}){9}){9}){9}){9}){9})", "ada", thread);

    assertThatThrownBy(() -> matching.among(List.of()).toCompletableFuture().join())
        .hasMessageContaining("too large");
  }
}
