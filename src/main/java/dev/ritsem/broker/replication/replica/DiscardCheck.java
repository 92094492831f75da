package dev.ritsem.broker.replication.replica;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.LogWork;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.repair.LogVerification;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A leader's verification of the records that a follower is about to give up, although no epoch
 * contradicts them. If the leader's copy is damaged, the follower's may be the last one.
 * Thread-safe.
 */
final class DiscardCheck {
  private static final Logger logger = LoggerFactory.getLogger(DiscardCheck.class);

  private enum State {
    RUNNING,
    DONE,
    FAILED
  }

  private final Log log;
  private final OffsetRange offsets;
  private final LogVerification verification;
  private final PeerReads reads;
  private final Runnable nextStep = this::step;
  private volatile boolean isCancelled;
  private volatile State state = State.RUNNING;

  private DiscardCheck(Log log, OffsetRange offsets, PeerReads reads) {
    this.log = log;
    this.offsets = offsets;
    this.verification = LogVerification.from(log, offsets.from(), bytes -> {});
    this.reads = reads;
  }

  /** Reads in short steps, one at a time. */
  static DiscardCheck begin(Log log, OffsetRange offsets, PeerReads reads) {
    DiscardCheck check = new DiscardCheck(log, offsets, reads);
    reads.add(check.nextStep);
    return check;
  }

  /** Whether this check has read these records, or is still reading them. */
  boolean covers(Log current, OffsetRange wanted) {
    return state != State.FAILED
        && current == log
        && wanted.from() >= offsets.from()
        && wanted.to() == offsets.to();
  }

  /** Whether the log knows of all damage in the records. */
  boolean isDone() {
    return state == State.DONE;
  }

  /** The result is no longer needed. */
  void cancel() {
    isCancelled = true;
    reads.withdraw(nextStep);
  }

  private void step() {
    State next = State.FAILED;
    try {
      next = stateAfter(verification.step());
    } catch (LogIoException e) {
      logger.warn("{}: cannot verify records for a follower", log.id().topicPartition(), e);
    } finally {
      state = next;
    }
    if (next == State.RUNNING && !isCancelled) {
      reads.add(nextStep);
    }
  }

  /** What a step wants to commit is left to the scrubber. */
  private State stateAfter(LogWork.Step step) {
    if (step == LogWork.End.OVERTAKEN) {
      return State.FAILED;
    }
    return step == LogWork.End.DONE || verification.nextOffset() >= offsets.to()
        ? State.DONE
        : State.RUNNING;
  }
}
