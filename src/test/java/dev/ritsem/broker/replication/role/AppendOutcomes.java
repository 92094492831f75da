package dev.ritsem.broker.replication.role;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The collected outcomes of appends. */
public final class AppendOutcomes implements Consumer<AppendResult> {
  private static final long WAIT_SECONDS_MAX = 20;

  private final BlockingQueue<AppendResult> results = new LinkedBlockingQueue<>();

  private final long waitSeconds;

  /** For answers that another thread gives. */
  public AppendOutcomes() {
    this(WAIT_SECONDS_MAX);
  }

  private AppendOutcomes(long waitSeconds) {
    this.waitSeconds = waitSeconds;
  }

  /** For a role that the test calls directly: a missing answer fails at once. */
  static AppendOutcomes immediate() {
    return new AppendOutcomes(0);
  }

  @Override
  public void accept(AppendResult result) {
    results.add(result);
  }

  /** The next answer; fails if none comes. */
  public AppendResult next() {
    try {
      AppendResult result = results.poll(waitSeconds, TimeUnit.SECONDS);
      assertThat(result).as("an answer").isNotNull();
      return result;
    } catch (InterruptedException e) {
      throw new AssertionError("interrupted while waiting for an answer", e);
    }
  }

  public boolean isEmpty() {
    return results.isEmpty();
  }
}
