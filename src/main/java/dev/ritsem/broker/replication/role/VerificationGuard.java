package dev.ritsem.broker.replication.role;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.limit.Shrinking;
import dev.ritsem.broker.log.producer.TransactionTerms;
import java.util.Deque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the first batch of a producer's transaction in a partition until the coordinator has
 * verified that the partition belongs to the transaction, like Kafka's VerificationGuard (KIP-890).
 * Each batch waits for the verdict with {@link #await}; the first caller sends the request to the
 * coordinator and reports with {@link #settle}. Later batches of the transaction wait behind it, in
 * order.
 *
 * <p>A guard is void once the transaction has begun in the log, or a marker has ended it. So a
 * batch that is verified before its transaction is aborted and appended after that is refused: it
 * would open a transaction that never ends. When the leader's role ends a guard is forgotten, and
 * its batches have to be sent again.
 *
 * <p>Thread-safe.
 */
public final class VerificationGuard {
  /** Bound of waiting batches of one producer; more are refused with a retriable error. */
  public static final int WAITING_MAX = 1_000;

  private final boolean adds;

  /** The waiting batches, in order; empty once the verdict is known. */
  private final Deque<Consumer<ErrorCode>> waiting = Shrinking.deque();

  private State state = State.UNKNOWN;
  private int lowestSequence;

  /** Used since the last {@link VerificationGuards#forgetUnsettled}. */
  private boolean inUse = true;

  private volatile boolean isVoid;
  private volatile boolean isForgotten;

  private enum State {
    /** No request was sent. */
    UNKNOWN,
    /** A request is in flight, or its verdict is being delivered. */
    SOUGHT,
    /** The partition belongs to the transaction. */
    VERIFIED
  }

  /**
   * A guard without waiting batches.
   *
   * @param baseSequence of the first batch; -1 if it counts nothing
   * @param adds whether the coordinator is to add the partition to the transaction
   */
  public VerificationGuard(int baseSequence, boolean adds) {
    this.lowestSequence = baseSequence;
    this.adds = adds;
  }

  /** Another batch comes to this guard. */
  public synchronized void seen(int baseSequence) {
    lowestSequence = Math.min(lowestSequence, baseSequence);
    inUse = true;
  }

  /**
   * Waits for the result of the verification.
   *
   * @param listener receives NONE or the error of the batch; called once, immediately if the result
   *     is known, in the order of registration. Must not block
   * @return whether the caller must verify the partition and then call {@link #settle}
   */
  public boolean await(Consumer<ErrorCode> listener) {
    ErrorCode known;
    synchronized (this) {
      if (state != State.VERIFIED && waiting.size() < WAITING_MAX) {
        boolean isFirst = state == State.UNKNOWN;
        state = State.SOUGHT;
        waiting.add(listener);
        return isFirst;
      }
      known = state == State.VERIFIED ? ErrorCode.NONE : ErrorCode.NETWORK_EXCEPTION;
    }
    listener.accept(known);
    return false;
  }

  /**
   * Delivers the verdict to all waiting batches. After an error the next batch triggers a new
   * request.
   */
  public void settle(ErrorCode verdict) {
    // Outside of the lock: a listener may answer a client, whose next request may come here.
    Consumer<ErrorCode> next = next(verdict);
    while (next != null) {
      next.accept(verdict);
      next = next(verdict);
    }
  }

  private synchronized @Nullable Consumer<ErrorCode> next(ErrorCode verdict) {
    Consumer<ErrorCode> next = waiting.poll();
    if (next == null) {
      state = verdict == ErrorCode.NONE ? State.VERIFIED : State.UNKNOWN;
    }
    return next;
  }

  /**
   * The terms for appending a batch that has passed; null if the guard is void.
   *
   * <p>The caller appends a batch only after the verdict NONE.
   */
  public @Nullable TransactionTerms terms() {
    if (isVoid || isForgotten) {
      return null;
    }
    synchronized (this) {
      return TransactionTerms.verified(lowestSequence, adds);
    }
  }

  /** Whether batches wait for the verdict, or are receiving it. */
  synchronized boolean isSought() {
    return state == State.SOUGHT;
  }

  public void makeVoid() {
    isVoid = true;
  }

  /** The leader's role has ended: the transaction may go on at another leader. */
  void forget() {
    isForgotten = true;
  }

  /** Whether its batches have to be sent again, for another guard. */
  public boolean isForgotten() {
    return isForgotten;
  }

  /** Whether it was not used since the last call, and nothing waits. */
  public synchronized boolean isUnused() {
    boolean unused = !inUse && state != State.SOUGHT;
    inUse = false;
    return unused;
  }
}
