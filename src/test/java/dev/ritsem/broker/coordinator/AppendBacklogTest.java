package dev.ritsem.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AppendBacklogTest {
  private static final int MB = 1 << 20;

  @Test
  void onlyPartitionsWithABacklogAreRefusedAtTheLimit() {
    AppendBacklog backlog = new AppendBacklog(32 * MB);
    AppendBacklog.Part first = backlog.new Part();
    AppendBacklog.Part second = backlog.new Part();
    AppendBacklog.Part quiet = backlog.new Part();

    first.resize(2 * MB);
    assertThat(first.isFull()).isFalse();

    second.resize(MB);
    quiet.resize(1_000);
    assertThat(first.isFull()).isTrue();
    assertThat(second.isFull()).isTrue();
    assertThat(quiet.isFull()).isFalse();

    first.resize(0);
    assertThat(second.isFull()).isFalse();
  }
}
