package dev.ritsem.tool.cli.connection;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * A process as a file names it. A killed process leaves its file behind, so it counts only while a
 * process with this pid and start time exists.
 *
 * @param startedAt start time of the process, from the operating system; it shifts when the clock
 *     is set
 * @param sinceBoot the same in ticks, with the id of the boot; empty on other systems than Linux
 */
public record RecordedProcess(long pid, Instant startedAt, String sinceBoot) {
  private static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(5);

  /** The index among the fields that follow the name in /proc/PID/stat. */
  private static final int START_TICKS_FIELD = 19;

  public static RecordedProcess of(ProcessHandle process) {
    return new RecordedProcess(
        process.pid(),
        process.info().startInstant().orElse(Instant.EPOCH),
        sinceBoot(process.pid()));
  }

  private static String sinceBoot(long pid) {
    try {
      String stat = Files.readString(Path.of("/proc", Long.toString(pid), "stat"));
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
      return fields[START_TICKS_FIELD]
          + "@"
          + Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip();
    } catch (IOException e) {
      return "";
    }
  }

  /** The process, if it runs. */
  public Optional<ProcessHandle> running() {
    return ProcessHandle.of(pid)
        .filter(ProcessEnd::isRunning)
        .filter(process -> isSame(of(process)));
  }

  private boolean isSame(RecordedProcess other) {
    return (sinceBoot.isEmpty() || other.sinceBoot.isEmpty())
        ? Duration.between(startedAt, other.startedAt).abs().compareTo(CLOCK_TOLERANCE) < 0
        : sinceBoot.equals(other.sinceBoot);
  }
}
