package dev.ritsem.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.log.compaction.LogCompaction;

/** Runs the steps of a compaction on the test's thread. One that does not end fails the test. */
public final class Compactions {
  private static final int STEPS_MAX = 1_000;

  private Compactions() {}

  public static LogCompaction.Result finish(LogCompaction compaction) {
    for (int steps = 0; steps < STEPS_MAX; steps++) {
      LogWork.Step step = compaction.step();
      if (step instanceof LogWork.Commit commit) {
        assertThat(commit.change().test(compaction.log())).isTrue();
      } else if (step instanceof LogWork.End) {
        assertThat(step).isEqualTo(LogWork.End.DONE);
        return compaction.result();
      }
    }
    throw new AssertionError("the compaction does not end");
  }

  public static LogWork.Commit firstReplacement(LogCompaction compaction) {
    for (int steps = 0; steps < STEPS_MAX; steps++) {
      if (compaction.step() instanceof LogWork.Commit commit) {
        return commit;
      }
    }
    throw new AssertionError("the compaction replaces no segment");
  }
}
