package dev.ritsem.multijvm.release;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.ritsem.multijvm.ExternalProgram;
import dev.ritsem.multijvm.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Command lines of the machine's programs. An argument that is a list stands for its elements. */
final class Programs {
  /** Long enough to build an image. */
  private static final Duration LIMIT = Duration.ofMinutes(15);

  private Programs() {}

  static void assumeInstalled(String... programs) {
    for (String program : programs) {
      assumeTrue(
          attempt("sh", "-c", "command -v " + program).exitCode() == 0,
          program + " is not installed");
    }
  }

  /** Runs a command that must succeed, and returns its standard output. */
  static String run(Object... command) {
    return attempt(command).mustSucceed().out().strip();
  }

  static Verdict attempt(Object... command) {
    return ExternalProgram.execute(words(List.of(command)).toList(), "", LIMIT);
  }

  private static Stream<String> words(Object argument) {
    return argument instanceof List<?> list
        ? list.stream().flatMap(Programs::words)
        : Stream.of(argument.toString());
  }
}
