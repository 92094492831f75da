package dev.ritsem.simulation.transaction;

import java.util.Collection;
import java.util.List;

/**
 * An invariant of transactions. It receives all events, keeps the state that it needs, and throws a
 * {@link Violation} as soon as it does not hold.
 */
interface TransactionInvariant {
  /** A committed reader was given a record. */
  default void delivered(int partition, long offset, String value, Attempt attempt) {}

  /** A batch or marker that everybody may see was found in a partition, in order. */
  default void stored(int partition, long producerId, short epoch) {}

  /** A committed record has this epoch of the transactional id's producer. */
  default void logged(String transactionalId, long producerId, short epoch) {}

  /**
   * The end: everything was fixed, and nothing happens any more.
   *
   * @param committed by input, what the group has committed
   */
  default void ended(Collection<Attempt> attempts, List<Long> committed) {}

  /** The promise of {@code invariant} is broken. */
  final class Violation extends AssertionError {
    private static final long serialVersionUID = 1L;

    private final Class<? extends TransactionInvariant> invariant;

    Violation(Class<? extends TransactionInvariant> invariant, String message) {
      super(invariant.getSimpleName() + ": " + message);
      this.invariant = invariant;
    }

    Class<? extends TransactionInvariant> invariant() {
      return invariant;
    }
  }
}
