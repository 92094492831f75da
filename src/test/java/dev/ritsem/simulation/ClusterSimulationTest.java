package dev.ritsem.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.simulation.Simulation.Summary;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Whole clusters with their clients. */
class ClusterSimulationTest extends SimulationContract<Summary> {
  ClusterSimulationTest() {
    super(20);
  }

  @Override
  protected Summary run(long seed) {
    return new Simulation(seed).run();
  }

  /** Each JVM has other identity hashes, and another order in {@code Set.of} and {@code Map.of}. */
  @Test
  @Tag("pre-merge")
  @Timeout(120)
  void equalSeedsGiveEqualRunsInAnotherJvm() throws Exception {
    Process other =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Summaries.class.getName())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      String here = Summaries.text();
      assertThat(new String(other.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
          .isEqualTo(here);
    } finally {
      other.destroyForcibly();
    }
  }

  /** The program of the other JVM. */
  static final class Summaries {
    private static final int SEEDS = 12;

    private Summaries() {}

    static String text() {
      return LongStream.rangeClosed(1, SEEDS)
          .mapToObj(seed -> new Simulation(seed).run().toString())
          .collect(Collectors.joining("\n"));
    }

    public static void main(String[] arguments) {
      System.out.print(text());
      System.out.flush();
    }
  }

  @Override
  protected void assertNotEmpty(List<Summary> runs) {
    int count = runs.size();
    assertThat(sum(runs, Summary::acknowledged))
        .as("batches acknowledged")
        .isGreaterThan(50L * count);
    if (count > 1) {
      assertThat(sum(runs, Summary::leaderships)).as("leaderships").isGreaterThan(2L * count);
      assertThat(sum(runs, Summary::controllerEpochs)).as("controllers").isGreaterThan(count);
      assertThat(sum(runs, Summary::damages)).as("damaged disks").isPositive();
    }
  }
}
