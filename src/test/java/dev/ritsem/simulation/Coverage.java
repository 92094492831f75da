package dev.ritsem.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.Seeds;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.LongFunction;

/** Shows that a simulation reaches the mechanisms that it is for. */
final class Coverage {
  private static final int SEEDS_MAX = 30;

  private Coverage() {}

  /**
   * Runs seeds until each mechanism has been reached, so that a change of the product, which
   * changes what a seed does, needs no new choice of seeds. {@code -Dritsem.simulation.seeds} asks
   * for a number of them.
   *
   * @param run returns what the seed has reached
   */
  static <E extends Enum<E>> void runUntilAllAreReached(
      Class<?> test, Class<E> mechanisms, LongFunction<Set<E>> run) {
    Integer wanted = Integer.getInteger("ritsem.simulation.seeds");
    Set<E> missing = EnumSet.allOf(mechanisms);
    Seeds.forEach(
        test,
        wanted == null ? SEEDS_MAX : wanted,
        seed -> {
          if (wanted != null || !missing.isEmpty()) {
            missing.removeAll(run.apply(seed));
          }
        });
    if (!Seeds.isReplay()) {
      assertThat(missing).as("not reached").isEmpty();
    }
  }
}
