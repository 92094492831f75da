package dev.ritsem.client.internal.group;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.time.Backoff;

/**
 * The heartbeats of a member, in any kind of group: the member epoch, the time of the next
 * heartbeat, and the meaning of errors. A member has at most one heartbeat in flight.
 */
public final class GroupHeartbeats {
  /** The epoch of a member that joins, or joins again. */
  private static final int JOINING = 0;

  /** The epoch with which a member leaves. */
  public static final int LEAVING = -1;

  private final Backoff backoff;
  private int epoch = JOINING;
  private boolean inFlight;
  private long dueMs = Long.MIN_VALUE;
  private int failures;

  /** The meaning of a heartbeat response. */
  public enum Verdict {
    /** The member is part of the group. */
    MEMBER,
    /** The group has fenced the member: it loses its partitions and joins again. */
    LOST,
    /** To be retried after a pause. */
    LATER,
    /** The broker is not the coordinator. */
    ELSEWHERE,
    /** Retries are useless. */
    FATAL
  }

  public GroupHeartbeats(Backoff backoff) {
    this.backoff = backoff;
  }

  public int epoch() {
    return epoch;
  }

  /** Whether the group has admitted the member. */
  public boolean isAdmitted() {
    return epoch > JOINING;
  }

  /** Whether the coordinator may know the member, so that it has to leave. */
  public boolean isPerhapsKnown() {
    return isAdmitted() || inFlight;
  }

  public boolean isInFlight() {
    return inFlight;
  }

  /** Whether the time of the next heartbeat has come. */
  public boolean isDue(long nowMs) {
    return !inFlight && nowMs >= dueMs;
  }

  public long wakeAtMs() {
    return inFlight ? Long.MAX_VALUE : dueMs;
  }

  /** Makes the next heartbeat due at this time, if it was due later. */
  public void dueBy(long atMs) {
    dueMs = Math.min(dueMs, atMs);
  }

  public void sent() {
    inFlight = true;
  }

  /** Takes a response. After an error the next heartbeat has to contain everything. */
  public Verdict onResponse(ErrorCode error, int memberEpoch, int intervalMs, long nowMs) {
    inFlight = false;
    if (error == ErrorCode.NONE) {
      failures = 0;
      epoch = memberEpoch;
      dueMs = nowMs + intervalMs;
      return Verdict.MEMBER;
    }
    Verdict verdict = verdict(error);
    if (verdict == Verdict.LOST) {
      epoch = JOINING;
    }
    // A member that was fenced once joins again at once; one that is fenced again waits.
    dueMs = verdict == Verdict.LOST && failures == 0 ? nowMs : nowMs + pauseMs();
    failures++;
    return verdict;
  }

  private static Verdict verdict(ErrorCode error) {
    return switch (error) {
      case FENCED_MEMBER_EPOCH, UNKNOWN_MEMBER_ID -> Verdict.LOST;
      case NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE -> Verdict.ELSEWHERE;
      default -> error.retriable() ? Verdict.LATER : Verdict.FATAL;
    };
  }

  /** No response came. */
  public void onFailure(long nowMs) {
    inFlight = false;
    dueMs = nowMs + pauseMs();
    failures++;
  }

  private long pauseMs() {
    return backoff.pauseMs(failures + 1);
  }
}
