package dev.ritsem.base.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeapExhaustionTest {
  private static final int SURVIVED = 11;
  private static final int ENDED = 12;

  /** A program whose handler ends it, as a node's does. */
  static final class SmallProgram {
    private SmallProgram() {}

    public static void main(String[] arguments) {
      Thread.setDefaultUncaughtExceptionHandler(
          (thread, error) -> Runtime.getRuntime().halt(ENDED));
      Object kept = null;
      try {
        while (true) {
          kept =
              arguments[0].equals("leak")
                  ? new Object[] {kept, new byte[100_000]}
                  : new byte[Integer.parseInt(arguments[0])];
        }
      } catch (OutOfMemoryError error) {
        HeapExhaustion.report(error);
      }
      Runtime.getRuntime().halt(SURVIVED);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "100000000, -XX:+UseSerialGC, 11",
    "2147483647, -XX:+UseSerialGC, 11",
    "leak, -XX:+UseSerialGC, 12",
    "leak, -XX:+UseG1GC, 12"
  })
  void onlyAFullHeapConcernsTheProgram(String allocation, String collector, int exitCode)
      throws Exception {
    Process program =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx32m",
                collector,
                "-cp",
                System.getProperty("java.class.path"),
                SmallProgram.class.getName(),
                allocation)
            .inheritIO()
            .start();
    try {
      assertThat(program.waitFor(60, TimeUnit.SECONDS)).isTrue();
      assertThat(program.exitValue()).isEqualTo(exitCode);
    } finally {
      program.destroyForcibly();
    }
  }
}
