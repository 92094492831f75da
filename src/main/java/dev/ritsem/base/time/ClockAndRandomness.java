package dev.ritsem.base.time;

import dev.ritsem.base.IdSource;
import java.util.random.RandomGenerator;

/** A node's sources of time, ids and random numbers. Tests and simulations replace them. */
public record ClockAndRandomness(Clock clock, IdSource ids, RandomGenerator random) {
  /** Ids are random numbers, too: equal seeds lead to equal ids. */
  public static ClockAndRandomness of(Clock clock, RandomGenerator random) {
    return new ClockAndRandomness(clock, IdSource.from(random), random);
  }
}
