package dev.ritsem.service.console.action;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ListedActionsTest {
  private static final long HOUR_MS = 3_600_000;

  private final ListedActions actions = new ListedActions();

  @Test
  void countsTheEntriesOfEachUserKindAndHour() {
    assertThat(actions.next("ada", "records", HOUR_MS)).isEqualTo(1);
    assertThat(actions.next("ada", "records", 2 * HOUR_MS - 1)).isEqualTo(2);
    assertThat(actions.next("ada", "schema", 2 * HOUR_MS - 1)).isEqualTo(1);
    assertThat(actions.next("bob", "records", 2 * HOUR_MS - 1)).isEqualTo(1);
    assertThat(actions.next("ada", "records", 2 * HOUR_MS)).isEqualTo(1);
  }

  @Test
  void remembersTheLastThousandUsers() {
    for (int i = 0; i <= 1_000; i++) {
      actions.next("user" + i, "records", 0);
    }
    assertThat(actions.next("user0", "records", 0)).as("forgotten").isEqualTo(1);
    assertThat(actions.next("user1000", "records", 0)).isEqualTo(2);
  }
}
