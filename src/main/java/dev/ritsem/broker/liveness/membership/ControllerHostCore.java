package dev.ritsem.broker.liveness.membership;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * One node's decision where the controller runs. A controller that has committed its epoch claims
 * the role, and stays until a newer claim arrives or its member leaves. Without one, or if its
 * member is lost, the oldest remaining candidate is appointed. So a controller moves without the
 * removal of a member, and does not return to a node that was paused.
 *
 * <p>Only progress depends on this. Two controllers may run for a while, and the quorum journal
 * lets one of them commit.
 *
 * <p>Members are identified by their uids. Not thread-safe.
 */
final class ControllerHostCore {
  /** The time after which a node gives up an appointment that is not repeated. */
  static final long APPOINTMENT_MS = 30_000;

  /** Reports further apart than this are separate false alarms. */
  static final long WITNESS_MS = 5_000;

  private static final int NO_EPOCH = -1;

  private final long self;
  private Set<Long> members = Set.of();

  /** The members that are up and can run a controller, the oldest first. */
  private List<Long> candidates = List.of();

  /** The epoch of the newest claim. It remains when its member has gone. */
  private int epoch = NO_EPOCH;

  private Optional<Long> claimant = Optional.empty();

  /** The members that have confirmed the newest claim, if that is this node's. */
  private final Set<Long> informed = new HashSet<>();

  /** When members have reported the end of the claimant's process. */
  private final Map<Long, Long> witnesses = new HashMap<>();

  private long appointedUntilMs = Long.MIN_VALUE;

  ControllerHostCore(long self) {
    this.self = self;
  }

  /**
   * The membership has changed.
   *
   * @param all those that are not down
   * @param oldestFirst those that are up and can run a controller
   */
  void membersAre(Set<Long> all, List<Long> oldestFirst) {
    members = all;
    candidates = oldestFirst;
    informed.retainAll(all);
  }

  /** The controller of a member has committed this epoch. Returns whether it is the newest. */
  boolean claimed(long member, int inEpoch) {
    if (inEpoch <= epoch) {
      return false;
    }
    epoch = inEpoch;
    claimant = Optional.of(member);
    informed.clear();
    witnesses.clear();
    appointedUntilMs = Long.MIN_VALUE;
    return true;
  }

  /** A member has received this node's claim. */
  void confirmed(long member, int inEpoch) {
    if (inEpoch == epoch && members.contains(member)) {
      informed.add(member);
    }
  }

  /**
   * This node is to run a controller, unless it knows of a newer one.
   *
   * @param afterEpoch that of the controller that the sender wants to replace
   */
  void appointed(int afterEpoch, long nowMs) {
    if (afterEpoch >= epoch) {
      appointedUntilMs = nowMs + APPOINTMENT_MS;
    }
  }

  /**
   * A candidate has seen the process of the host end, and takes this node for the successor. One
   * witness may be behind a firewall, so it takes a majority of the candidates.
   */
  void hostEnded(int inEpoch, long witness, long nowMs) {
    if (inEpoch == epoch && candidates.contains(witness)) {
      witnesses.values().removeIf(atMs -> nowMs - atMs >= WITNESS_MS);
      witnesses.put(witness, nowMs);
      if (2 * witnesses.size() > candidates.size()) {
        appointed(inEpoch, nowMs);
      }
    }
  }

  /** The epoch of the newest claim. */
  int epoch() {
    return epoch;
  }

  /** The member that gets the requests for the controller. */
  Optional<Long> host() {
    return claimant.filter(candidates::contains);
  }

  /** Whether this node runs a controller. */
  boolean runsHere(long nowMs) {
    return isHost() || (isAppointed(nowMs) && candidates.contains(self));
  }

  /**
   * The member to appoint; empty if the host remains. Only candidates appoint, because the others
   * may be hundreds.
   *
   * @param lost the members that the majority of the cluster has given up
   */
  Optional<Long> successor(Set<Long> lost) {
    return !candidates.contains(self) || host().filter(host -> !lost.contains(host)).isPresent()
        ? Optional.empty()
        : candidatesBesides(lost).stream().findFirst();
  }

  /** The members that could run a controller without these, the oldest first. */
  List<Long> candidatesBesides(Set<Long> lost) {
    return candidates.stream().filter(candidate -> !lost.contains(candidate)).toList();
  }

  /** The members to which this node has yet to send its claim. */
  List<Long> uninformed() {
    return isHost()
        ? members.stream().filter(member -> member != self && !informed.contains(member)).toList()
        : List.of();
  }

  /** Whether nothing is to be repeated, and nothing will expire. */
  boolean isSettled(long nowMs) {
    return successor(Set.of()).isEmpty() && uninformed().isEmpty() && !isAppointed(nowMs);
  }

  private boolean isHost() {
    return host().equals(Optional.of(self));
  }

  private boolean isAppointed(long nowMs) {
    return nowMs < appointedUntilMs;
  }
}
