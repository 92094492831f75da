package dev.ritsem.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class EntityDeadlinesTest {
  private final EntityDeadlines deadlines = new EntityDeadlines();

  @Test
  void entitiesAreDueInTheOrderOfTheirDeadlines() {
    deadlines.atLatest("late", 30);
    deadlines.atLatest("early", 10);
    deadlines.atLatest("without timers", StateMachineTimers.NEVER);
    deadlines.atLatest("removed", 5);
    deadlines.remove("removed");

    assertThat(deadlines.nextMs()).isEqualTo(10);
    assertThat(deadlines.takeDue(9)).isNull();
    assertThat(deadlines.takeDue(30)).isEqualTo("early");
    assertThat(deadlines.takeDue(30)).isEqualTo("late");
    assertThat(deadlines.takeDue(30)).isNull();
    assertThat(deadlines.nextMs()).isEqualTo(StateMachineTimers.NEVER);
  }

  @Test
  void anEntityHasItsEarliestDeadlineAlone() {
    deadlines.atLatest("group", 20);
    deadlines.atLatest("group", 10);
    deadlines.atLatest("group", 30);

    assertThat(deadlines.takeDue(30)).isEqualTo("group");
    assertThat(deadlines.takeDue(30)).isNull();
  }
}
