package dev.ritsem.client.internal.group;

import dev.ritsem.client.internal.consumer.PartitionAssignment;
import dev.ritsem.client.internal.consumer.Position;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * A partition from its assignment to this member until its revocation. Assigned again, it is
 * another object, so that commits of the earlier assignment are recognised as late.
 *
 * <p>Invariant: {@code committed <= window.committable()}, once a record is done.
 */
public final class AssignedPartition implements PartitionAssignment {
  private static final long NONE = -1L;

  /**
   * Extra time for the end of a transaction that has records of a revoked partition. An end takes
   * milliseconds, unless the coordinator is not available.
   */
  static final long TRANSACTION_END_MS = 10_000;

  /** What the member does with the partition. */
  enum Phase {
    /** The assignment handler has to be asked for the start. */
    NEW,
    /** The handler was asked for the start. */
    ANNOUNCED,
    /** The committed offset is being fetched. */
    STARTING,
    /** Records are delivered. */
    READING,
    /** The group wants it back: nothing more is delivered, and delivered records are waited for. */
    DRAINING,
    /** It is drained, and the assignment handler is being notified. */
    RELEASING,
    /** It belongs to another member. */
    REVOKED
  }

  final TopicPartition partition;
  final Uuid topicId;
  final CommitWindow window = new CommitWindow();
  private final TransactionHold hold = new TransactionHold();
  private long handedOut;
  private boolean awaitsTransaction;
  private boolean transactionReported;
  private Phase phase;
  private long committed = NONE;
  private long firstOffset = NONE;
  private long drainUntilMs = Long.MAX_VALUE;
  private long blockedAt = NONE;
  private long blockedSinceMs;
  private long startNotBeforeMs;
  private boolean requested;
  private boolean dismissed;
  private boolean announced;
  private boolean releaseReported;
  private long answerBeforeMs = Long.MAX_VALUE;

  /**
   * A partition that was just assigned.
   *
   * @param supervised whether there is an assignment handler
   */
  AssignedPartition(TopicPartition partition, Uuid topicId, boolean supervised) {
    this.partition = partition;
    this.topicId = topicId;
    this.phase = supervised ? Phase.NEW : Phase.STARTING;
  }

  @Override
  public boolean isReading() {
    return phase == Phase.READING && !dismissed;
  }

  /** A group's partition has no end. */
  @Override
  public boolean isExhausted() {
    return false;
  }

  void dismiss() {
    dismissed = true;
  }

  @Override
  public TopicPartition partition() {
    return partition;
  }

  public Uuid topicId() {
    return topicId;
  }

  /** Notes a record that is delivered. */
  public DeliveredRecord delivered(long offset) {
    window.delivered(offset);
    firstOffset = firstOffset == NONE ? offset : firstOffset;
    return new DeliveredRecord(this, offset, handedOut++);
  }

  /**
   * Takes back records that were delivered to a buffer, from this offset on, and never processed.
   */
  public void takenBack(long fromOffset) {
    window.takenBack(fromOffset);
  }

  /**
   * Keeps the partition from being revoked while a transaction has records of it. Thread-safe.
   *
   * @return false if the partition is revoked, or about to be; otherwise call {@link #releaseHold}
   *     when the transaction has ended
   */
  public boolean tryHold() {
    return hold.tryHold();
  }

  /** Whether a transaction has records of it. */
  boolean isHeld() {
    return hold.isHeld();
  }

  /** Whether transactions can no longer take its records. Thread-safe. */
  public boolean isForOthers() {
    return hold.isClosed();
  }

  /** Ends a hold. Thread-safe. */
  public void releaseHold() {
    hold.release();
  }

  Phase phase() {
    return phase;
  }

  /**
   * Asks the assignment handler for the start.
   *
   * @param beforeMs the end of the wait
   */
  void announce(long beforeMs) {
    phase = Phase.ANNOUNCED;
    announced = true;
    answerBeforeMs = beforeMs;
  }

  long answerBeforeMs() {
    return answerBeforeMs;
  }

  /** Continues the earlier assignment at a position that the user sought. */
  void continueFrom(AssignedPartition before) {
    announced = before.announced;
    phase = Phase.READING;
  }

  /** Whether the handler has to be notified of the revocation; true once. */
  boolean takeReleasing() {
    boolean isNew = phase == Phase.RELEASING && !releaseReported;
    releaseReported |= isNew;
    return isNew;
  }

  /** When time alone makes something due with it; {@link Long#MAX_VALUE} for never. */
  long wakeAtMs(long nowMs) {
    return switch (phase) {
      case NEW -> startNotBeforeMs;
      case ANNOUNCED -> answerBeforeMs;
      case DRAINING -> nowMs < drainUntilMs ? drainUntilMs : revokeAtMs();
      case RELEASING -> drainUntilMs;
      case STARTING, READING, REVOKED -> Long.MAX_VALUE;
    };
  }

  /** Whether the handler knows of the assignment. */
  boolean isAnnounced() {
    return announced;
  }

  /** It begins at the committed offset. */
  void start() {
    phase = Phase.STARTING;
  }

  /**
   * Starts the earlier assignment again, after a failure of its stream and not before a time.
   *
   * @param position of the earlier one; null if it had none
   */
  void restartAfter(AssignedPartition before, @Nullable Long position, long timeMs) {
    firstOffset = before.firstOffset == NONE && position != null ? position : before.firstOffset;
    startNotBeforeMs = timeMs;
  }

  /** Where the delivery began, also before a restart. */
  Optional<Position> first() {
    return firstOffset == NONE ? Optional.empty() : Optional.of(new Position.Known(firstOffset));
  }

  long startNotBeforeMs() {
    return startNotBeforeMs;
  }

  void read() {
    phase = Phase.READING;
  }

  void drain(long untilMs) {
    phase = Phase.DRAINING;
    drainUntilMs = untilMs;
  }

  void revoke() {
    phase = Phase.REVOKED;
    hold.close();
  }

  /**
   * Whether a draining partition can be revoked: everything is committed or the time is over, and
   * no transaction holds it, or its extra time is over too.
   */
  boolean canBeRevoked(long nowMs) {
    if (!isDraining() || !(isSettled() || nowMs >= drainUntilMs)) {
      return false;
    }
    awaitsTransaction = !hold.close();
    return !awaitsTransaction || nowMs >= revokeAtMs();
  }

  /** Whether only a transaction keeps it from being revoked; true once. */
  boolean takeAwaitsTransaction() {
    boolean first = awaitsTransaction && !transactionReported;
    transactionReported |= first;
    return first;
  }

  private long revokeAtMs() {
    return drainUntilMs == Long.MAX_VALUE ? Long.MAX_VALUE : drainUntilMs + TRANSACTION_END_MS;
  }

  boolean isRevoked() {
    return phase == Phase.REVOKED;
  }

  /** Whether it is being revoked. */
  boolean isEnding() {
    return phase == Phase.DRAINING || phase == Phase.RELEASING;
  }

  boolean isDraining() {
    return phase == Phase.DRAINING;
  }

  void release() {
    phase = Phase.RELEASING;
  }

  boolean isReleasing() {
    return phase == Phase.RELEASING;
  }

  /** Whether the drain timeout is over. */
  boolean isOverdue(long nowMs) {
    return nowMs >= drainUntilMs;
  }

  /** Whether a request for its committed offset is in flight. */
  boolean isAsked() {
    return requested;
  }

  void requested(boolean value) {
    requested = value;
  }

  /** Notes an offset that the coordinator has stored. */
  void committed(long offset) {
    committed = Math.max(committed, offset);
  }

  /** Whether the group is known to have an offset for this partition. */
  public boolean hasCommittedOffset() {
    return committed != NONE;
  }

  boolean isCommitted(long offset) {
    return committed >= offset;
  }

  /** Whether there is an offset to commit. */
  boolean isDirty() {
    return !isRevoked() && window.committable() > committed;
  }

  /** Whether all delivered records are done and committed. */
  boolean isSettled() {
    return window.outstanding() == 0 && !isDirty();
  }

  /** How long the first record that is not done has been blocking later ones that are. */
  long blockedForMs(long nowMs) {
    if (!window.isBlocked()) {
      blockedAt = NONE;
      return 0;
    }
    if (blockedAt != window.firstOutstanding()) {
      blockedAt = window.firstOutstanding();
      blockedSinceMs = nowMs;
    }
    return nowMs - blockedSinceMs;
  }

  @Override
  public String toString() {
    return partition + " (" + phase + ")";
  }
}
