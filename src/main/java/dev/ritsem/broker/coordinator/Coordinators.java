package dev.ritsem.broker.coordinator;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TransactionEnd;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The coordinators of one kind on this broker: one for each partition of their topic that it leads.
 * Thread-safe; does not block.
 *
 * @param <Q> requests
 * @param <M> the state machines, one per entity
 */
public interface Coordinators<Q extends CoordinatorRequest, M> {
  /**
   * Sends a request to its entity, which completes the request's callback. The request fails with
   * NOT_COORDINATOR if this broker does not lead the entity's partition, with
   * COORDINATOR_LOAD_IN_PROGRESS while the partition is loaded, and with COORDINATOR_NOT_AVAILABLE
   * if the topic does not exist, the node stops, or too many requests wait.
   */
  void tell(Q request);

  /**
   * The partition of an entity: {@code abs(hashCode) % partitions}, as in Kafka. Before the topic
   * exists, the configured partition count is used.
   */
  int partitionFor(String entityId);

  /**
   * Runs a query on every loaded state machine and collects the results, in no particular order.
   *
   * @param view runs on the entity's thread. Must not change the state machine or keep references
   *     to its mutable parts. Null adds no result
   * @return fails with a {@link dev.ritsem.base.WireException} of COORDINATOR_LOAD_IN_PROGRESS
   *     while a partition that this broker leads is not loaded, and of COORDINATOR_NOT_AVAILABLE
   *     when the node stops
   */
  <T> CompletionStage<List<T>> collect(Function<? super M, ? extends @Nullable T> view);

  /**
   * Ends a transaction in a partition that this broker coordinates: appends the marker in order
   * with the coordinator's own records, and notifies the entities when it is committed.
   *
   * @return completes with NONE or the error for the transaction coordinator, which retries after a
   *     retriable one
   */
  CompletionStage<ErrorCode> endTransaction(int partition, TransactionEnd end);
}
