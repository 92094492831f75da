package dev.ritsem.broker.coordinator.transaction;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether the appends of a transactional id are committed. After an append with an unknown
 * result, its records are in the log and the state includes them, but no successful response may
 * depend on them. A later committed append settles this, because records are committed in order.
 */
final class Confirmations {
  private int attempt;
  private int inFlight;
  private boolean inDoubt;

  /** Records were appended to the output. */
  void appended(StateMachineOutput<?> output) {
    inFlight++;
    output.answer(new Settled(attempt), true);
  }

  /** All pending appends were refused. */
  void refused() {
    attempt++;
    inFlight = 0;
  }

  /** The log may have uncommitted records. */
  void resultUnknown() {
    inDoubt = true;
  }

  /** Whether another append is needed before a response can be confirmed. */
  boolean needsAppend() {
    return inDoubt && inFlight == 0;
  }

  /** Whether an append is pending, so that responses wait for its commit. */
  boolean isPending() {
    return inFlight > 0;
  }

  private final class Settled implements ResponseCallback<Boolean> {
    private final int ofAttempt;

    Settled(int ofAttempt) {
      this.ofAttempt = ofAttempt;
    }

    @Override
    public void send(Boolean committed) {
      if (ofAttempt == attempt) {
        inFlight--;
        inDoubt = false;
      }
    }

    @Override
    public void refuse(ErrorCode error, @Nullable String message) {
      if (ofAttempt == attempt) {
        inFlight--;
        inDoubt = true;
      }
    }
  }
}
