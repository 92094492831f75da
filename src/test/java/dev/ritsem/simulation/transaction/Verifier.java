package dev.ritsem.simulation.transaction;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.transaction.AddPartitions;
import dev.ritsem.broker.coordinator.transaction.AddPartitionsResult;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Requests the verification of a partition from the transaction's coordinator, over the network
 * between brokers.
 */
final class Verifier {
  private static final int LIMIT_MS = 700;
  private static final int NEW_PROTOCOL = 2;

  private final TransactionEnvironment environment;
  private final TopicPartition partition;

  Verifier(TransactionEnvironment environment, TopicPartition partition) {
    this.environment = environment;
    this.partition = partition;
  }

  /**
   * @param adds whether the partition is added if it does not belong to the transaction
   * @param verdict called once; NETWORK_EXCEPTION after a timeout
   */
  void ask(
      String transactionalId,
      long producerId,
      short producerEpoch,
      boolean adds,
      Consumer<ErrorCode> verdict) {
    boolean[] told = new boolean[1];
    Consumer<ErrorCode> once =
        error -> {
          if (!told[0]) {
            told[0] = true;
            verdict.accept(error);
          }
        };
    AddPartitions request =
        new AddPartitions(
            transactionalId,
            producerId,
            producerEpoch,
            Set.of(partition),
            /* verifyOnly= */ !adds,
            adds ? NEW_PROTOCOL : 0,
            new ResponseCallback<AddPartitionsResult>() {
              @Override
              public void send(AddPartitionsResult answer) {
                ErrorCode error =
                    answer.errors().getOrDefault(partition, ErrorCode.UNKNOWN_SERVER_ERROR);
                environment.carry(() -> once.accept(error));
              }

              @Override
              public void refuse(ErrorCode error, @Nullable String message) {
                environment.carry(() -> once.accept(error));
              }
            });
    environment.carry(() -> {
      SimulatedTransactionCoordinator coordinator =
          environment.stateLog(transactionalId).anyCoordinator();
      if (coordinator == null) {
        once.accept(ErrorCode.COORDINATOR_NOT_AVAILABLE);
      } else {
        coordinator.ask(request);
      }
    });
    environment.scheduler.afterMs(LIMIT_MS, () -> once.accept(ErrorCode.NETWORK_EXCEPTION));
  }
}
