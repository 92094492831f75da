package dev.ritsem.broker.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class UserLanesTest {
  private final UserLanes<Integer> lanes = new UserLanes<>(new AtomicInteger()::getAndIncrement);

  @Test
  void aUserKeepsItsConnectionUntilItsLastResponse() {
    assertThat(lanes.begin("ada")).isZero();
    assertThat(lanes.begin("bob")).isOne();
    assertThat(lanes.begin("bob")).isOne();
    lanes.end("ada");
    lanes.end("bob");
    assertThat(lanes.begin("bob")).isOne();

    lanes.end("bob");
    lanes.end("bob");
    assertThat(lanes.begin("bob")).isZero();
  }

  @Test
  void manyUsersShareTheConnectionsThatMove() {
    int stuck = lanes.begin("mallory");
    for (int i = 0; i < 100; i++) {
      assertThat(lanes.begin("mallory")).isEqualTo(stuck);
      assertThat(lanes.begin("user" + i)).isNotEqualTo(stuck);
    }
    assertThat(lanes.connections()).hasSize(UserLanes.LANES_MAX);

    lanes.begin("user0");
    lanes.end("user0");
    assertThat(lanes.begin("ada")).isEqualTo(lanes.begin("user0"));
  }
}
