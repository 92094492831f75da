package dev.ritsem.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AppendBacklogTest {
  private static final int MB = 1 << 20;

  @Test
  void accountsThatHoldLittleGoOnUntilAllHoldTwiceTheLimit() {
    AppendBacklog backlog = new AppendBacklog(32 * MB);
    AppendBacklog.Part part = backlog.new Part();
    backlog.charge("greedy", 30 * MB);
    part.resize(30 * MB);

    assertThat(part.isFull("greedy")).isTrue();
    assertThat(part.isFull("modest")).isFalse();
    assertThat(part.hasRoomFor("modest", MB / 4)).isTrue();
    assertThat(part.hasRoomFor("modest", MB)).isFalse();

    for (int i = 0; i < 9; i++) {
      backlog.charge("user-" + i, MB / 4);
    }
    assertThat(part.isFull("modest")).isTrue();

    backlog.charge("greedy", -30 * MB);
    assertThat(part.isFull("greedy")).isFalse();
  }

  @Test
  void onlyPartitionsWithABacklogAreRefusedAtTheLimit() {
    AppendBacklog backlog = new AppendBacklog(32 * MB);
    AppendBacklog.Part first = backlog.new Part();
    AppendBacklog.Part second = backlog.new Part();
    AppendBacklog.Part quiet = backlog.new Part();

    backlog.charge("user", 2 * MB);
    first.resize(2 * MB);
    assertThat(first.isFull("user")).isFalse();

    second.resize(MB);
    quiet.resize(1_000);
    assertThat(first.isFull("user")).isTrue();
    assertThat(second.isFull("user")).isTrue();
    assertThat(quiet.isFull("user")).isFalse();

    first.resize(0);
    assertThat(second.isFull("user")).isFalse();
  }
}
