package dev.ritsem.testing;

import java.util.Objects;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Seeds for randomized tests. A run uses a fixed first seed and a number of seeds after it, so that
 * every build tries the same cases; a failure names its seed and the command that tries that one
 * case again. The nightly tier sets {@code -Dritsem.test.first.seed} from the time of the build,
 * and tries four times as many seeds with {@code -Dritsem.test.rounds=4}.
 */
public final class Seeds {
  private static final String PROPERTY = "ritsem.test.seed";
  private static final int ROUNDS = Integer.getInteger("ritsem.test.rounds", 1);
  private static final long FIRST = 20_261_120L;
  private static final @Nullable Long FRESH = Long.getLong("ritsem.test.first.seed");

  private Seeds() {}

  /**
   * Runs a case once per seed: for {@code -Dritsem.test.seed=N} with N alone, else with {@code
   * count} seeds in each round.
   *
   * @param test the class whose test this is, for the replay command
   * @throws AssertionError of the first failing case, with its seed and the replay command
   */
  public static void forEach(Class<?> test, int count, LongConsumer body) {
    if (isReplay()) {
      run(test, Long.parseLong(System.getProperty(PROPERTY).trim()), body);
      return;
    }
    for (int i = 0; i < count * ROUNDS; i++) {
      run(test, FRESH == null ? FIRST + i : scramble(FRESH + i), body);
    }
  }

  /** Whether one seed is given, to repeat a failure. */
  public static boolean isReplay() {
    return !System.getProperty(PROPERTY, "").isBlank();
  }

  /**
   * A seed unlike its neighbour's: {@link Random} starts with almost equal values for close seeds.
   */
  public static long scramble(long number) {
    return new SplittableRandom(number).nextLong() >>> 1;
  }

  /**
   * Runs a case with one seed after another until it fails as expected, to show that it notices a
   * broken rule.
   *
   * @return the failure
   * @throws AssertionError if it does not fail so with any of {@code count} seeds
   */
  public static Throwable firstFailure(
      int count, Predicate<Throwable> expected, LongConsumer body) {
    return firstFailure(1, count, expected, body);
  }

  /**
   * The same for a fault that few seeds reach.
   *
   * @param known a seed that has reached it, which is tried first; if the case has changed since,
   *     the others are tried
   */
  public static Throwable firstFailure(
      int known, int count, Predicate<Throwable> expected, LongConsumer body) {
    for (int tried = 0; tried < count; tried++) {
      long seed = 1L + (known - 1 + tried) % count;
      try {
        body.accept(seed);
      } catch (AssertionError | RuntimeException failure) {
        if (expected.test(failure)) {
          return failure;
        }
      }
    }
    throw new AssertionError("not noticed in " + count + " seeds");
  }

  /** A generator for one seed. Equal seeds give equal runs. */
  public static Random random(long seed) {
    return new Random(seed);
  }

  private static void run(Class<?> test, long seed, LongConsumer body) {
    try {
      body.accept(seed);
    } catch (AssertionError | RuntimeException failure) {
      throw new AssertionError(
          "seed %d failed: %s%nreplay: mvn test -Dtest=%s -D%s=%d"
              .formatted(
                  seed,
                  Objects.toString(failure.getMessage()),
                  test.getSimpleName(),
                  PROPERTY,
                  seed),
          failure);
    }
  }
}
