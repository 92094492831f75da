package dev.ritsem.broker.replication.role;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TransactionEnd;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.producer.TransactionTerms;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.BatchRules;
import dev.ritsem.wire.record.BatchValidator;
import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.Origin;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.ValidatedBatches;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Batches for one partition. The caller keeps the buffer alive and untouched until the listener has
 * run: the leader writes offsets and its epoch into it.
 *
 * @param batches already checked against the topic's rules
 * @param acks 0 or 1: respond when the leader has the records; -1: when all in-sync replicas have
 *     them
 * @param timeoutMs how long the response may wait for other replicas after the append
 * @param expectedLeaderEpoch the leader epoch that the records were made for: in any other one they
 *     are refused with FENCED_LEADER_EPOCH or NOT_LEADER_OR_FOLLOWER, and nothing is stored; {@link
 *     #ANY_EPOCH} if it does not matter
 * @param guard the guard that a transaction's first batch has passed; see {@link
 *     Partition#verificationGuard}
 * @param markerVersion the transaction.version by which the transaction was run that this ends; 0
 *     of anything but a marker
 * @param onStored runs when the leader's log has the records and the response waits for other
 *     replicas: they are not rejected any more. Not run if the result is known at once. Must not
 *     block; may be null
 * @param account in the memory budget, which pays for a new producer; null for a broker's own
 *     records, unless it writes them in a client's transaction
 * @param requester who asks for the append
 */
public record AppendRequest(
    ValidatedBatches batches,
    short acks,
    int timeoutMs,
    int expectedLeaderEpoch,
    @Nullable VerificationGuard guard,
    short markerVersion,
    @Nullable Runnable onStored,
    @Nullable String account,
    Requester requester) {
  /** Who asks for an append. It decides what needs admission, and how a refusal is told. */
  public enum Requester {
    /** The sender of a produce request. */
    CLIENT,
    /** A coordinator that writes to its own partition, perhaps in a client's transaction. */
    COORDINATOR,
    /** Any other work of the broker, such as a delayed delivery. */
    BROKER
  }

  /** Any leader may append. */
  public static final int ANY_EPOCH = -1;

  /** The value of {@code acks} for all in-sync replicas. */
  public static final short ACKS_ALL = -1;

  public AppendRequest {
    if (acks < ACKS_ALL || acks > 1) {
      throw new IllegalArgumentException("acks must be -1, 0 or 1, not " + acks);
    }
    if (timeoutMs < 0) {
      throw new IllegalArgumentException("timeout " + timeoutMs + " ms is negative");
    }
  }

  /** A client's request. */
  public static AppendRequest ofClient(
      ValidatedBatches batches,
      short acks,
      int timeoutMs,
      @Nullable VerificationGuard guard,
      String account) {
    return new AppendRequest(
        batches, acks, timeoutMs, ANY_EPOCH, guard, (short) 0, null, account, Requester.CLIENT);
  }

  /** Delayed records that are due; requires all in-sync replicas. */
  public static AppendRequest ofDelivery(
      ValidatedBatches batches, int timeoutMs, int leaderEpoch, String account) {
    return new AppendRequest(
        batches,
        ACKS_ALL,
        timeoutMs,
        leaderEpoch,
        null,
        (short) 0,
        null,
        account,
        Requester.BROKER);
  }

  /** A request for any leader epoch. */
  public AppendRequest(ValidatedBatches batches, short acks, int timeoutMs) {
    this(batches, acks, timeoutMs, ANY_EPOCH);
  }

  /** A broker's own request without {@link #onStored}. */
  public AppendRequest(
      ValidatedBatches batches,
      short acks,
      int timeoutMs,
      int expectedLeaderEpoch,
      @Nullable VerificationGuard guard,
      short markerVersion) {
    this(
        batches,
        acks,
        timeoutMs,
        expectedLeaderEpoch,
        guard,
        markerVersion,
        null,
        null,
        Requester.BROKER);
  }

  /** A request that neither begins nor ends a transaction. */
  public AppendRequest(
      ValidatedBatches batches, short acks, int timeoutMs, int expectedLeaderEpoch) {
    this(batches, acks, timeoutMs, expectedLeaderEpoch, null, (short) 0);
  }

  /**
   * The marker that ends a transaction; requires all in-sync replicas.
   *
   * @param nowMs the time that the marker gets
   */
  public static AppendRequest ending(
      TransactionEnd end, long nowMs, int timeoutMs, int expectedLeaderEpoch) {
    ValidatedBatches marker =
        BatchValidator.validate(
            BatchBuilder.endTransaction(
                end.committed() ? ControlRecordType.COMMIT : ControlRecordType.ABORT,
                end.coordinatorEpoch(),
                end.producerId(),
                end.producerEpoch(),
                nowMs),
            BatchRules.INTERNAL,
            nowMs,
            Origin.COORDINATOR);
    return new AppendRequest(
        marker, ACKS_ALL, timeoutMs, expectedLeaderEpoch, null, end.transactionVersion());
  }

  /** The header of the first batch; producers send one at a time. */
  public RecordBatch firstBatch() {
    ByteBuffer buffer = batches.buffer();
    return RecordBatch.at(buffer, buffer.position());
  }

  /**
   * The terms on which the log takes the batches.
   *
   * @param verifies whether transactions need a guard to begin
   * @throws WireException NOT_ENOUGH_REPLICAS if the guard belongs to an earlier leader epoch: the
   *     producer retries and keeps its transaction
   */
  TransactionTerms transactionTerms(boolean verifies) {
    // In this order, because another thread may forget the guard in between.
    TransactionTerms verified = guard == null ? null : guard.terms();
    if (guard != null && guard.isForgotten()) {
      throw new WireException(
          ErrorCode.NOT_ENOUGH_REPLICAS, "Leadership changed after the transaction was verified");
    }
    if (markerVersion > 0) {
      return TransactionTerms.ending(markerVersion);
    }
    if (verified != null) {
      return verified;
    }
    return verifies ? TransactionTerms.ONLY_OPEN : TransactionTerms.UNVERIFIED;
  }

  boolean isExpectedUnder(int leaderEpoch) {
    return expectedLeaderEpoch == ANY_EPOCH || expectedLeaderEpoch == leaderEpoch;
  }

  boolean wantsAllReplicas() {
    return acks == ACKS_ALL;
  }
}
