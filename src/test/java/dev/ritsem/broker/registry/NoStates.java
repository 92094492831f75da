package dev.ritsem.broker.registry;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TransactionEnd;
import dev.ritsem.broker.coordinator.Coordinators;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The coordinators of a broker that leads no partition: nothing is asked of them. */
class NoStates implements Coordinators<RegistryRequest<?>, RegistryStateMachine> {
  @Override
  public void tell(RegistryRequest<?> request) {
    throw new AssertionError("another broker leads");
  }

  @Override
  public int partitionFor(String entityId) {
    return 0;
  }

  @Override
  public <T> CompletionStage<List<T>> collect(
      Function<? super RegistryStateMachine, ? extends @Nullable T> view) {
    throw new AssertionError("another broker leads");
  }

  @Override
  public CompletionStage<ErrorCode> endTransaction(int partition, TransactionEnd end) {
    throw new AssertionError("another broker leads");
  }
}
