package dev.ritsem.multijvm;

import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** {@code ritsem backup run} in a process of its own. */
public final class BackupProgram implements AutoCloseable {
  private static final Pattern COMPLETE = Pattern.compile("complete restore point (\\S+Z)\n");
  private static final Duration LIMIT = Duration.ofMinutes(3);

  private final RunningProgram program;

  public BackupProgram(Reachable cluster, String location, String... options) {
    program =
        ExternalProgram.start(
            commandLine(
                List.of(
                    "backup", "run", "--bootstrap-server", cluster.bootstrap(), "--to", location),
                options));
  }

  /** Runs any command to its end. */
  public static Verdict ritsem(String... arguments) {
    return ExternalProgram.execute(
        List.of(commandLine(List.of(), arguments)), "", Duration.ofMinutes(10));
  }

  private static String[] commandLine(List<String> first, String... rest) {
    return Stream.of(
            List.of(Checkout.root().resolve("scripts/ritsem").toString()), first, List.of(rest))
        .flatMap(List::stream)
        .toArray(String[]::new);
  }

  public RunningProgram program() {
    return program;
  }

  /** The times of its complete points. */
  public List<String> points() {
    return COMPLETE.matcher(program.said()).results().map(found -> found.group(1)).toList();
  }

  /** Waits for a complete point whose reading begins after this call. */
  public String nextPoint() {
    int wanted = points().size() + 2;
    Deadline.in(LIMIT).await("a restore point", () -> points().size() >= wanted, program::said);
    return points().getLast();
  }

  /** Kills it. */
  @Override
  public void close() {
    program.kill();
  }
}
