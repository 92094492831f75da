package dev.ritsem.cli.tool;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * A process as a file names it. A killed process leaves its file behind, so it counts only while a
 * process with this pid and start time exists.
 *
 * @param startedAt start time of the process, from the operating system
 */
public record RecordedProcess(long pid, Instant startedAt) {
  private static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(5);

  public static RecordedProcess of(ProcessHandle process) {
    return new RecordedProcess(process.pid(), process.info().startInstant().orElse(Instant.EPOCH));
  }

  /** The process, if it runs. */
  public Optional<ProcessHandle> running() {
    return ProcessHandle.of(pid)
        .filter(ProcessEnd::isRunning)
        .filter(process -> isSameTime(of(process).startedAt));
  }

  // The reported start time of a process shifts when the machine's clock is set.
  private boolean isSameTime(Instant other) {
    return Duration.between(startedAt, other).abs().compareTo(CLOCK_TOLERANCE) < 0;
  }
}
