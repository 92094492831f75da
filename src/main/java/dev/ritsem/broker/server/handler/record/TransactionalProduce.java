package dev.ritsem.broker.server.handler.record;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.role.VerificationGuard;
import dev.ritsem.broker.server.handler.TransactionVerification;
import dev.ritsem.wire.record.RecordBatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The transactional batches of a produce request. A batch is appended at once if its transaction is
 * open in the partition already; the others are verified in one request to the coordinator. Before
 * version 12 the client has added the partitions itself; from then on the broker adds them
 * (KIP-890).
 */
final class TransactionalProduce {
  /** The first version with TRANSACTION_ABORTABLE. */
  private static final short FIRST_VERSION_WITH_ABORTABLE = 11;

  private static final short FIRST_VERSION_THAT_ADDS_PARTITIONS = 12;

  private final TransactionVerification verification;
  private final @Nullable String transactionalId;
  private final short version;
  private final String account;
  private final List<Candidate> candidates = new ArrayList<>();

  TransactionalProduce(
      TransactionVerification verification,
      @Nullable String transactionalId,
      short version,
      String account) {
    this.verification = verification;
    this.transactionalId = transactionalId;
    this.version = version;
    this.account = account;
  }

  /** The result for a batch: one method is called, once, on any thread. */
  interface Verdict {
    void append(@Nullable VerificationGuard guard);

    void refuse(ErrorCode error, String message);
  }

  private record Candidate(Partition partition, RecordBatch batch, Verdict verdict) {
    ProducerIdAndEpoch producer() {
      return new ProducerIdAndEpoch(batch.producerId(), batch.producerEpoch());
    }
  }

  /** Adds a batch of the request; it is verified in {@link #run}. */
  void add(Partition partition, RecordBatch batch, Verdict verdict) {
    candidates.add(new Candidate(partition, batch, verdict));
  }

  void run() {
    if (candidates.isEmpty()) {
      return;
    }
    String id = transactionalId;
    if (id == null) {
      refuseAll(
          ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
          "Transactional records require a transactional id");
      return;
    }
    ProducerIdAndEpoch producer = candidates.get(0).producer();
    if (!candidates.stream().allMatch(candidate -> candidate.producer().equals(producer))) {
      refuseAll(
          ErrorCode.INVALID_PRODUCER_ID_MAPPING,
          "Transactional records contained more than one producer ID");
      return;
    }
    boolean adds = version >= FIRST_VERSION_THAT_ADDS_PARTITIONS;
    Map<TopicPartition, VerificationGuard> toAsk = new HashMap<>();
    candidates.forEach(candidate -> approach(candidate, adds, toAsk));
    verification.ask(account, id, producer, adds, toAsk);
  }

  private void refuseAll(ErrorCode error, String message) {
    candidates.forEach(candidate -> candidate.verdict().refuse(error, message));
  }

  private void approach(
      Candidate candidate, boolean adds, Map<TopicPartition, VerificationGuard> toAsk) {
    RecordBatch batch = candidate.batch();
    Partition partition = candidate.partition();
    VerificationGuard guard;
    try {
      guard =
          partition.verificationGuard(
              account, batch.producerId(), batch.producerEpoch(), batch.baseSequence(), adds);
    } catch (WireException refused) {
      candidate.verdict().refuse(refused.error(), Objects.toString(refused.getMessage(), ""));
      return;
    }
    if (guard == null) {
      candidate.verdict().append(null);
    } else if (guard.await(error -> enter(candidate, guard, error))) {
      VerificationGuard replaced = toAsk.put(partition.id().topicPartition(), guard);
      if (replaced != null) {
        // The request names the partition twice, and the first guard has ended in between.
        replaced.settle(ErrorCode.NETWORK_EXCEPTION);
      }
    }
  }

  private void enter(Candidate candidate, VerificationGuard guard, ErrorCode error) {
    if (error == ErrorCode.NONE) {
      candidate.verdict().append(guard);
    } else {
      ErrorCode clientError = producerError(error);
      candidate.verdict().refuse(clientError, message(clientError, error));
    }
  }

  /** Errors that producers of every version can handle. */
  private ErrorCode producerError(ErrorCode error) {
    return switch (error) {
      case PRODUCER_FENCED -> ErrorCode.INVALID_PRODUCER_EPOCH;
      case TRANSACTION_ABORTABLE ->
          version >= FIRST_VERSION_WITH_ABORTABLE ? error : ErrorCode.INVALID_TXN_STATE;
      // After this one old clients retry without looking for another leader first.
      case CONCURRENT_TRANSACTIONS,
          NETWORK_EXCEPTION,
          COORDINATOR_LOAD_IN_PROGRESS,
          COORDINATOR_NOT_AVAILABLE,
          NOT_COORDINATOR ->
          ErrorCode.NOT_ENOUGH_REPLICAS;
      default -> error;
    };
  }

  private static String message(ErrorCode clientError, ErrorCode error) {
    return switch (clientError) {
      case NOT_ENOUGH_REPLICAS ->
          "Unable to verify the partition has been added to the transaction. Underlying error: "
              + error;
      case INVALID_TXN_STATE, TRANSACTION_ABORTABLE -> "Partition was not added to the transaction";
      default -> "The transaction coordinator responded with " + error;
    };
  }
}
