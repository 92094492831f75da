package dev.ritsem.base.time;

import dev.ritsem.base.IdSource;
import java.util.random.RandomGenerator;

/** A node's sources of time, ids and random numbers. Tests and simulations replace them. */
public record Sources(Clock clock, IdSource ids, RandomGenerator random) {
  /** Ids are random numbers, too: equal seeds lead to equal ids. */
  public static Sources of(Clock clock, RandomGenerator random) {
    return new Sources(clock, IdSource.from(random), random);
  }
}
