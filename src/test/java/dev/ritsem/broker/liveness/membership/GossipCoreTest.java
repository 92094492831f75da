package dev.ritsem.broker.liveness.membership;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.Address;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class GossipCoreTest {
  private static final Address FIRST = new Address("akka", "ritsem", "127.0.0.1", 1);
  private static final Address SECOND = new Address("akka", "ritsem", "127.0.0.1", 2);
  private static final List<Address> BOTH = List.of(FIRST, SECOND);

  private final GossipCore core = new GossipCore();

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
