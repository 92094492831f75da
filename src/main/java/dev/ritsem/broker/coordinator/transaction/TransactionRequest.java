package dev.ritsem.broker.coordinator.transaction;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.CoordinatorRequest;
import dev.ritsem.broker.coordinator.ResponseCallback;
import org.jspecify.annotations.Nullable;

/** A request to one transactional id, with its callback. */
public sealed interface TransactionRequest extends CoordinatorRequest
    permits InitTransaction, AddPartitions, EndTransaction, DescribeTransaction, MarkersWritten {
  String transactionalId();

  @Override
  default String entityId() {
    return transactionalId();
  }

  /** A callback that fails the request with the exception's error. */
  default ResponseCallback<WireException> refusal() {
    return new ResponseCallback<>() {
      @Override
      public void send(WireException refusal) {
        TransactionRequest.this.refuse(refusal.error(), refusal.getMessage());
      }

      @Override
      public void awaitsCommit() {
        ResponseCallback<?> reply = reply();
        if (reply != null) {
          reply.awaitsCommit();
        }
      }

      @Override
      public void refuse(ErrorCode error, @Nullable String message) {
        TransactionRequest.this.refuse(error, message);
      }
    };
  }
}
