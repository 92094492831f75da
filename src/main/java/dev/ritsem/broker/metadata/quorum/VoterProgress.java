package dev.ritsem.broker.metadata.quorum;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.VoterId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The replication progress of one voter, tracked by the writer. */
final class VoterProgress {
  /** The time without responses after which another disk of the same voter is accepted. */
  private static final long DISK_CHANGE_MS = 1_000;

  private final BrokerId id;

  /** The time without a response after which a voter counts as unreachable. */
  private static final long UNREACHABLE_MS = 2_000;

  /** The voter's disk; null before its first response. */
  private @Nullable UUID incarnation;

  /** Earlier disks of this voter, whose late responses are ignored. */
  private final Set<UUID> formerIncarnations = new LinkedHashSet<>();

  /** Raft's match index: the last entry known to be replicated on the voter; -1 if unknown. */
  long matched = -1;

  /** Raft's next index: the next entry to send. */
  long next;

  /** Whether the voter needs entries that the writer no longer has in memory. */
  boolean farBehind;

  /** Whether a request is pending. */
  boolean requestPending;

  long sentMs = Long.MIN_VALUE / 2;

  /** Send time of the last entries or heartbeat. */
  long appendSentMs = Long.MIN_VALUE / 2;

  /** The last entry of the newest request; -1 if it has none. */
  private long sentIndex = -1;

  /** The newest heartbeat round that the voter has confirmed. */
  long round;

  /** The voter's commit index. */
  long committed;

  /** Send time of the first pending request. */
  private long pendingSinceMs;

  long lastResponseMs = Long.MIN_VALUE / 2;
  long caughtUpMs = Long.MIN_VALUE / 2;

  /** The number of calls of {@link #nextAmong}. */
  private int turn;

  VoterProgress(BrokerId id, long next) {
    this.id = id;
    this.next = next;
  }

  BrokerId id() {
    return id;
  }

  @Nullable UUID incarnation() {
    return incarnation;
  }

  List<VoterId> formerIds() {
    return formerIncarnations.stream().map(former -> new VoterId(id, former)).toList();
  }

  /** Each of the other voters in turn. */
  BrokerId nextAmong(Set<BrokerId> voters) {
    List<BrokerId> others = voters.stream().filter(voter -> !voter.equals(id)).toList();
    return others.get(Math.floorMod(turn++, others.size()));
  }

  /**
   * Records that a request was sent.
   *
   * @param lastIndex of its entries; -1 if it has none
   */
  void sent(long lastIndex, long nowMs) {
    sentIndex = lastIndex;
    pendingSinceMs = requestPending ? pendingSinceMs : nowMs;
    requestPending = true;
    sentMs = nowMs;
  }

  /**
   * Records that the voter has accepted entries. A slow voter also responds to the retries of
   * earlier requests, and each such response must not cause another copy of the newest one.
   */
  void accepted(long lastIndex, long nowMs) {
    matched = Math.max(matched, lastIndex);
    next = matched + 1;
    farBehind = false;
    requestPending = matched < sentIndex;
    pendingSinceMs = nowMs;
  }

  /** Whether the voter has responded and no request has been pending for too long. */
  boolean isReachable(long nowMs) {
    return incarnation != null && (!requestPending || nowMs - pendingSinceMs < UNREACHABLE_MS);
  }

  /** Whether the voter responded recently; true after each heartbeat of a reachable voter. */
  boolean respondedRecently(long nowMs) {
    return nowMs - lastResponseMs < UNREACHABLE_MS;
  }

  /**
   * Records a response of one of the voter's disks.
   *
   * @param first index of the first entry that the writer has in memory
   * @return false if the response must be ignored
   */
  boolean recordResponse(UUID from, long first, long nowMs) {
    if (!from.equals(incarnation)) {
      boolean silent = incarnation == null || nowMs - lastResponseMs >= DISK_CHANGE_MS;
      if (!silent || formerIncarnations.contains(from)) {
        return false;
      }
      if (incarnation != null) {
        formerIncarnations.add(incarnation);
      }
      incarnation = from;
      matched = -1;
      sentIndex = -1;
      next = first;
      farBehind = false;
      round = 0;
      committed = 0;
    }
    lastResponseMs = nowMs;
    requestPending = false;
    return true;
  }
}
