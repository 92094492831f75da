package dev.ritsem.client.state;

import java.util.Optional;

/** A result of joining two streams: a pair, or a value that found no partner. */
public record Joined<L, R>(Optional<L> left, Optional<R> right) {
  /** Whether both sides are present, as in an inner join. */
  public boolean matched() {
    return left.isPresent() && right.isPresent();
  }
}
