package dev.ritsem.broker.liveness.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class GossipCoreTest {
  private static final String FIRST = "first";
  private static final String SECOND = "second";
  private static final List<String> BOTH = List.of(FIRST, SECOND);

  private final GossipCore<String> core = new GossipCore<>();

  @Test
  void eachChangeGoesOnceToEachMemberThatLacksIt() {
    assertThat(core.due(BOTH, Set.of(FIRST), 0)).containsExactly(SECOND);
    assertThat(core.due(BOTH, Set.of(FIRST), 1)).isEmpty();
    assertThat(core.due(BOTH, Set.of(FIRST, SECOND), 2)).isEmpty();

    assertThat(core.due(BOTH, Set.of(), 3)).containsExactly(FIRST, SECOND);
  }

  @Test
  void aSlowMemberIsNotSwamped() {
    assertThat(
            LongStream.iterate(0, ms -> ms <= 12_000, ms -> ms + 100)
                .filter(ms -> !core.due(BOTH, Set.of(FIRST), ms).isEmpty()))
        .containsExactly(0L, 200L, 600L, 1_400L, 3_000L, 6_200L, 11_200L);

    core.hurry(SECOND);
    assertThat(core.due(BOTH, Set.of(FIRST), 12_001)).containsExactly(SECOND);
  }
}
