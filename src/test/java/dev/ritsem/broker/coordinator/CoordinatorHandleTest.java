package dev.ritsem.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CoordinatorHandleTest {
  @Test
  void severalUsersCannotTakeAllPlacesInTheQueue() {
    CoordinatorHandle handle = new CoordinatorHandle();
    int entered = 0;
    for (int user = 0; user < 30; user++) {
      while (handle.enter("greedy-" + user)) {
        entered++;
      }
    }

    assertThat(handle.enter("ada")).isTrue();
    assertThat(entered).isLessThan(16_000);
  }
}
