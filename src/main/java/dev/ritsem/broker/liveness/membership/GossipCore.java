package dev.ritsem.broker.liveness.membership;

import dev.ritsem.base.time.Backoff;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides to which members a node sends its view of the membership. Only Akka's leader must learn
 * that all members have seen a change. So the leader sends it to each of them, and the others send
 * it only to the leader. That takes one round trip and two messages for each member. Gossip to
 * random members takes dozens, and connects every member to every other.
 *
 * <p>A member that is slow to respond gets repetitions less and less often. Not thread-safe.
 *
 * @param <M> identifies a member
 */
final class GossipCore<M> {
  private static final Backoff REPEAT = Backoff.of(Duration.ofMillis(200), Duration.ofSeconds(5));

  /** The voters relay a change that takes longer. */
  private static final long STUCK_AFTER_MS = 5_000;

  /**
   * The membership as this node sees it.
   *
   * @param isVoter whether this node is one
   * @param isChanging whether a member joins or leaves, which waits until all have seen it
   * @param seenBy the members that are known to have this view
   */
  record View<M>(
      M self,
      boolean isVoter,
      M leader,
      Set<M> members,
      Set<M> unreachable,
      Set<M> seenBy,
      boolean isChanging) {
    /** The members that this node keeps informed, and that lack something. */
    private Set<M> behind(boolean isStuck) {
      Set<M> behind = new HashSet<>(self.equals(leader) ? members : Set.of(leader));
      behind.removeAll(seenBy);
      if (isVoter && !self.equals(leader)) {
        // The leader's resolver must learn whether a missed member is still in touch with others.
        unreachable.forEach(missed -> behind.add(seenBy.contains(missed) ? leader : missed));
        if (isStuck) {
          // The leader may have no link to a member that it does not monitor.
          members.stream().filter(one -> !seenBy.contains(one)).forEach(behind::add);
          behind.add(leader);
        }
      }
      behind.remove(self);
      return behind;
    }
  }

  private record Unconfirmed(int sends, long repeatAtMs) {}

  private final Map<M, Unconfirmed> unconfirmed = new HashMap<>();
  private long stuckAtMs = Long.MAX_VALUE;

  /** The members to send to now. */
  List<M> due(View<M> view, long nowMs) {
    stuckAtMs = view.isChanging() ? Math.min(stuckAtMs, nowMs + STUCK_AFTER_MS) : Long.MAX_VALUE;
    Set<M> behind = view.behind(nowMs >= stuckAtMs);
    unconfirmed.keySet().retainAll(behind);
    List<M> due = new ArrayList<>();
    for (M member : behind) {
      Unconfirmed last = unconfirmed.getOrDefault(member, new Unconfirmed(0, nowMs));
      if (nowMs >= last.repeatAtMs()) {
        int sends = last.sends() + 1;
        unconfirmed.put(member, new Unconfirmed(sends, nowMs + REPEAT.pauseMs(sends)));
        due.add(member);
      }
    }
    return due;
  }

  /** A member is to get the view now if it lacks it, however many sends it has left unconfirmed. */
  void hurry(M member) {
    unconfirmed.remove(member);
  }
}
