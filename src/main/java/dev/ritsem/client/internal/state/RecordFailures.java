package dev.ritsem.client.internal.state;

import akka.stream.AbruptStageTerminationException;
import dev.ritsem.client.internal.store.StoreException;
import dev.ritsem.client.serde.SchemaPendingException;
import dev.ritsem.client.serde.SchemaRegistryException;
import dev.ritsem.client.state.Provenance;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The input records of a batch that a stage has failed on. */
final class RecordFailures extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** By the index in the batch. */
  final transient SortedMap<Integer, Throwable> causes = new TreeMap<>();

  RecordFailures() {
    super(null, null, false, false);
  }

  /** Whether a failure can be the fault of a record. */
  static boolean canBeBlamed(Throwable failure) {
    return failure instanceof Exception
        && !(failure instanceof ApplicationDefect
            || failure instanceof StoreException
            || failure instanceof SchemaPendingException
            || failure instanceof SchemaRegistryException
            || failure instanceof TooManyTimers
            || failure instanceof AbruptStageTerminationException);
  }

  /** Notes the failure of an element, or throws it if there is no record to blame. */
  void add(@Nullable Provenance origin, RuntimeException cause) {
    if (!(origin instanceof Lineage lineage && lineage.input() != null && canBeBlamed(cause))) {
      throw cause;
    }
    causes.putIfAbsent(lineage.index(), cause);
  }

  void throwIfAny() {
    if (!causes.isEmpty()) {
      throw this;
    }
  }
}
