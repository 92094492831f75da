package dev.ritsem.broker.coordinator.transaction.record;

import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.base.TopicPartition;
import java.util.Set;

/**
 * The logged state of a transactional id, like Kafka's TransactionMetadata. Immutable; each change
 * is a method here and one record in the log.
 *
 * <p>Producer id and epoch identify a producer's transaction. From transaction version 2 on
 * (KIP-890) every end raises the epoch, so that late requests cannot reach the next transaction.
 * When the epochs of a producer id are exhausted, another producer id follows.
 *
 * @param producerId the current producer id, also in markers
 * @param previousProducerId the producer id before the last change; usually the same
 * @param nextProducerId replaces an exhausted producer id when a prepared transaction is complete;
 *     else {@link #NO_PRODUCER_ID}
 * @param producerEpoch the newest one; lower ones are fenced
 * @param lastProducerEpoch the producer's epoch before the newest one, with which it may retry
 *     after a lost response (KIP-360); {@link #NO_EPOCH} if another producer raised it
 * @param timeoutMs of a transaction; {@link #NO_TIMEOUT} without one (KIP-939)
 * @param partitions of an open or prepared transaction, in order; else empty
 * @param startMs start of the transaction, ms since the epoch; -1 if there was none yet
 * @param lastUpdateMs time of the last change, ms since the epoch
 * @param transactionVersion of the client that started or ended it: 0 before KIP-890, 2 with it
 */
public record TransactionMetadata(
    long producerId,
    long previousProducerId,
    long nextProducerId,
    short producerEpoch,
    short lastProducerEpoch,
    int timeoutMs,
    TransactionState state,
    Set<TopicPartition> partitions,
    long startMs,
    long lastUpdateMs,
    int transactionVersion) {
  public static final long NO_PRODUCER_ID = -1L;
  public static final short NO_EPOCH = -1;
  public static final int NO_TIMEOUT = Integer.MAX_VALUE;

  /** The first version in which every end raises the epoch. */
  public static final int EPOCH_BUMP_VERSION = 2;

  /** The highest epoch for clients. The one above is reserved for fencing them. */
  public static final short LAST_CLIENT_EPOCH = Short.MAX_VALUE - 1;

  private static final long NOT_STARTED = -1L;

  public TransactionMetadata {
    partitions = partitions.isEmpty() ? Set.of() : TransactionPartitions.of(partitions);
    if (producerId < 0 || producerEpoch < 0) {
      throw new IllegalArgumentException(
          "invalid transaction: producer " + producerId + ", epoch " + producerEpoch);
    }
    if (state.isClosed() && !partitions.isEmpty()) {
      throw new IllegalArgumentException(
          "unexpected partitions " + partitions + " in state " + state);
    }
  }

  /** A new transactional id, in the first epoch of a new producer id. */
  public static TransactionMetadata created(long producerId, int timeoutMs, long nowMs) {
    return new TransactionMetadata(
        producerId,
        producerId,
        NO_PRODUCER_ID,
        (short) 0,
        NO_EPOCH,
        timeoutMs,
        TransactionState.EMPTY,
        Set.of(),
        NOT_STARTED,
        nowMs,
        0);
  }

  public ProducerIdAndEpoch producer() {
    return new ProducerIdAndEpoch(producerId, producerEpoch);
  }

  /** Whether the producer id has no further epoch for clients. */
  public boolean isEpochExhausted() {
    return producerEpoch >= LAST_CLIENT_EPOCH;
  }

  /**
   * Initializes the producer in this epoch. No transaction may be open.
   *
   * @param epoch the current or the next one
   * @param lastEpoch the new {@code lastProducerEpoch}
   */
  public TransactionMetadata initialized(
      short epoch, short lastEpoch, int newTimeoutMs, long nowMs) {
    return emptied(producerId, epoch, lastEpoch, newTimeoutMs, nowMs);
  }

  /** Initializes the producer with another producer id. No transaction may be open. */
  public TransactionMetadata rotated(
      long newProducerId, short lastEpoch, int newTimeoutMs, long nowMs) {
    return emptied(newProducerId, (short) 0, lastEpoch, newTimeoutMs, nowMs);
  }

  private TransactionMetadata emptied(
      long nextId, short epoch, short lastEpoch, int newTimeoutMs, long nowMs) {
    require(state.isClosed(), TransactionState.EMPTY);
    return new TransactionMetadata(
        nextId,
        producerId,
        NO_PRODUCER_ID,
        epoch,
        lastEpoch,
        newTimeoutMs,
        TransactionState.EMPTY,
        Set.of(),
        NOT_STARTED,
        nowMs,
        transactionVersion);
  }

  /** Adds partitions; the first ones start the transaction. */
  public TransactionMetadata adding(Set<TopicPartition> more, int clientVersion, long nowMs) {
    require(state.isClosed() || state == TransactionState.ONGOING, TransactionState.ONGOING);
    Set<TopicPartition> all = TransactionPartitions.union(partitions, more);
    return new TransactionMetadata(
        producerId,
        producerId,
        nextProducerId,
        producerEpoch,
        lastProducerEpoch,
        timeoutMs,
        TransactionState.ONGOING,
        all,
        state.isClosed() ? nowMs : startMs,
        nowMs,
        clientVersion);
  }

  /**
   * Decides the end of the transaction. From version 2 on an abort is valid without a transaction,
   * because the client may not know whether one was started.
   *
   * @param clientVersion from {@link #EPOCH_BUMP_VERSION} on the epoch is raised
   * @param nextId the next producer id; {@link #NO_PRODUCER_ID} to keep the current one
   */
  public TransactionMetadata prepared(
      boolean committed, int clientVersion, long nextId, long nowMs) {
    TransactionState next =
        committed ? TransactionState.PREPARE_COMMIT : TransactionState.PREPARE_ABORT;
    boolean bumps = clientVersion >= EPOCH_BUMP_VERSION;
    require(state == TransactionState.ONGOING || (state.isClosed() && bumps && !committed), next);
    return new TransactionMetadata(
        producerId,
        producerId,
        nextId,
        bumps ? epochAbove(producerEpoch) : producerEpoch,
        bumps ? producerEpoch : lastProducerEpoch,
        timeoutMs,
        next,
        partitions,
        state.isClosed() ? nowMs : startMs,
        nowMs,
        clientVersion);
  }

  /** All partitions have their marker. */
  public TransactionMetadata completed(long nowMs) {
    TransactionState next =
        state == TransactionState.PREPARE_COMMIT
            ? TransactionState.COMPLETE_COMMIT
            : TransactionState.COMPLETE_ABORT;
    require(state.isPrepared(), next);
    boolean moves = nextProducerId != NO_PRODUCER_ID && transactionVersion >= EPOCH_BUMP_VERSION;
    return new TransactionMetadata(
        moves ? nextProducerId : producerId,
        producerId,
        NO_PRODUCER_ID,
        moves ? 0 : producerEpoch,
        lastProducerEpoch,
        timeoutMs,
        next,
        Set.of(),
        startMs,
        nowMs,
        transactionVersion);
  }

  /** The producer's identity after the transaction is complete. */
  public ProducerIdAndEpoch successor() {
    return completed(lastUpdateMs).producer();
  }

  private static short epochAbove(short epoch) {
    return epoch == Short.MAX_VALUE ? epoch : (short) (epoch + 1);
  }

  private void require(boolean allowed, TransactionState next) {
    if (!allowed) {
      throw new IllegalStateException(
          "a transaction cannot transition from " + state + " to " + next);
    }
  }
}
