package dev.ritsem.broker.replication.role;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.broker.metadata.topic.IsrMember;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A leader's decisions: whether an append is admitted, where the high watermark is, which appends
 * can be acknowledged, which replicas are in sync. Pure and single-threaded; time is an argument.
 *
 * <p>The high watermark is the smallest end offset in the <em>maximal</em> ISR: the committed ISR
 * and the replicas that are proposed to join. A proposed replica may already be in the controller's
 * ISR and could be elected, so records that it lacks are not committed. A member that is proposed
 * to leave counts until the controller has committed the removal.
 *
 * <p>At most one proposal is in flight. It counts until the controller has committed or finally
 * rejected it, or a newer registration arrives.
 *
 * @param <T> an append that waits for its response
 */
final class LeaderCore<T> {
  /**
   * How many appends of one partition may wait for other replicas or for the disk. A client has
   * five requests in flight, a connection a bounded number: this is far beyond both, and only keeps
   * memory finite.
   */
  static final int WAITING_MAX = 10_000;

  private final BrokerId self;
  private final IsrRules rules;

  /** Appends that wait for the local disk: acks 0 and 1 while a flush is due. */
  private final WaitingAppends<T> waitingForDisk = new WaitingAppends<>(WAITING_MAX);

  /** Appends that wait for the high watermark: acks all. */
  private final WaitingAppends<T> waitingForReplicas = new WaitingAppends<>(WAITING_MAX);

  private LeaderEpoch leaderEpoch;

  /** Version of the committed registration; never falls within a leader epoch. */
  private int partitionEpoch;

  /** Committed by the controller. Always contains this broker. */
  private Set<BrokerId> isr;

  /** Whether replicas outside of the ISR can be elected; they would lack what is committed now. */
  private boolean hasEligibleLeaders;

  /**
   * Whether the committed ISR spans too few racks. The controller decides that with each ISR, so
   * the two cannot disagree about when records are committed. Proposed members do not count yet.
   */
  private boolean lacksRacks;

  /** The proposal in flight; null if there is none. */
  private @Nullable Set<BrokerId> proposed;

  private long proposeNotBeforeMs;

  /** The other replicas, also those that have not fetched. */
  private Map<BrokerId, FollowerProgress> followers = Map.of();

  /** The same, to iterate for every append and fetch request. */
  private FollowerProgress[] all = {};

  /** The {@link #followers} that are in the maximal ISR: derived from the above. */
  private FollowerProgress[] counted = {};

  /**
   * The log start offset that members of the ISR must have: deleted records must not return with
   * them.
   */
  private long logStart;

  /** Where the log ends. */
  private long logEnd;

  /** Where the log ended when this leader epoch began: a replica needs that to join the ISR. */
  private long epochStart;

  /** The end of the local copy without records that wait for a flush. */
  private long localEnd;

  /** What all replicas of the maximal ISR have. Derived from the above. */
  private long replicatedEnd;

  /**
   * Never falls; never above {@link #localEnd}. Stays while the ISR is smaller than
   * min.insync.replicas, or lacks racks: consumers must not read what too few replicas have
   * (KIP-966).
   */
  private long highWatermark;

  /** The topic's min.insync.replicas. */
  private int minInSyncReplicas;

  /**
   * @param highWatermark the last one known; it stays until followers have fetched
   * @param localEnd up to where the local copy counts; the log end, unless a flush is due
   * @param minInSyncReplicas the topic's min.insync.replicas
   */
  LeaderCore(
      BrokerId self,
      IsrHandover start,
      long highWatermark,
      long localEnd,
      long logEnd,
      int minInSyncReplicas,
      IsrRules rules,
      long nowMs) {
    if (highWatermark > localEnd || localEnd > logEnd) {
      throw new IllegalStateException(
          "inconsistent offsets: high watermark %s, flushed offset %s, log end offset %s"
              .formatted(highWatermark, localEnd, logEnd));
    }
    this.self = self;
    this.rules = rules;
    this.highWatermark = highWatermark;
    this.logEnd = logEnd;
    this.localEnd = localEnd;
    this.minInSyncReplicas = minInSyncReplicas;
    this.leaderEpoch = start.committed().leaderEpoch();
    this.isr = Set.of();
    begin(start, nowMs);
  }

  private void begin(IsrHandover start, long nowMs) {
    LeaderAndIsr committed = start.committed();
    requireSelf(committed);
    leaderEpoch = committed.leaderEpoch();
    partitionEpoch = committed.partitionEpoch();
    isr = Set.copyOf(committed.isr());
    hasEligibleLeaders = committed.hasEligibleLeaders();
    lacksRacks = committed.lacksRacks();
    proposed = start.proposedIsr();
    proposeNotBeforeMs = nowMs;
    epochStart = logEnd;
    followers = Map.of();
    followersAre(committed, nowMs);
    recount();
  }

  /**
   * The broker stays leader in a newer epoch. Followers may have truncated, so their state is
   * reset.
   */
  void continueIn(LeaderAndIsr committed, long nowMs) {
    if (!leaderEpoch.isOlderThan(committed.leaderEpoch())) {
      throw new IllegalStateException(
          "epoch %s does not follow epoch %s".formatted(committed.leaderEpoch(), leaderEpoch));
    }
    begin(IsrHandover.of(committed), nowMs);
  }

  LeaderEpoch leaderEpoch() {
    return leaderEpoch;
  }

  int partitionEpoch() {
    return partitionEpoch;
  }

  /** The newest registration. */
  LeaderAndIsr committed() {
    List<BrokerId> replicas = new ArrayList<>(followers.keySet());
    replicas.add(self);
    return new LeaderAndIsr(
        leaderEpoch, partitionEpoch, replicas, List.copyOf(isr), hasEligibleLeaders, lacksRacks);
  }

  long highWatermark() {
    return highWatermark;
  }

  /**
   * Where the log ended when the leader epoch began; see KIP-207 for what that means to clients.
   */
  long epochStart() {
    return epochStart;
  }

  Set<BrokerId> isr() {
    return isr;
  }

  /** Whether records are committed without any follower. */
  boolean commitsAlone() {
    return counted.length == 0;
  }

  /** Whether an in-sync follower has stopped fetching, as it does when another broker leads. */
  boolean hasLostFollower() {
    return Arrays.stream(counted).anyMatch(follower -> follower.isKnown() && !follower.isLinked());
  }

  /** The followers in the maximal ISR. */
  List<BrokerId> countedFollowers() {
    return Arrays.stream(counted).map(FollowerProgress::id).sorted().toList();
  }

  /**
   * The number of in-sync replicas that an append with acks=all needs. Never more than the
   * partition has replicas, as in Kafka, so a topic with one replica can always be written.
   */
  int requiredInSyncReplicas() {
    return Math.min(minInSyncReplicas, followers.size() + 1);
  }

  /** The topic's min.insync.replicas has changed. */
  void minInSyncReplicas(int changed) {
    minInSyncReplicas = changed;
    advance();
  }

  /** The controller's min.insync.replicas may be higher, or have changed at another moment. */
  boolean lacksReplicas() {
    return hasEligibleLeaders || lacksRacks || isr.size() < requiredInSyncReplicas();
  }

  boolean lacksRacks() {
    return lacksRacks;
  }

  /**
   * Whether an append is admitted. Must be checked before each write.
   *
   * @return NONE; or NOT_ENOUGH_REPLICAS, also if too many appends wait already: every client
   *     repeats the request then, while librdkafka drops the records after
   *     THROTTLING_QUOTA_EXCEEDED
   */
  ErrorCode admits(boolean wantsAllReplicas) {
    boolean tooFew = wantsAllReplicas && lacksReplicas();
    boolean tooMany = (wantsAllReplicas ? waitingForReplicas : waitingForDisk).isFull();
    return tooFew || tooMany ? ErrorCode.NOT_ENOUGH_REPLICAS : ErrorCode.NONE;
  }

  /** Whether an append with this end offset is complete. */
  boolean isDone(boolean wantsAllReplicas, long requiredEnd) {
    return requiredEnd <= (wantsAllReplicas ? highWatermark : localEnd);
  }

  /** Keeps an append that is in the log until {@link #released} or {@link #expired} returns it. */
  void waitFor(boolean wantsAllReplicas, long requiredEnd, long deadlineMs, T waiting) {
    if (wantsAllReplicas) {
      waitingForReplicas.add(requiredEnd, deadlineMs, waiting);
    } else {
      // A flush has no deadline: it succeeds or the replica fails.
      waitingForDisk.add(requiredEnd, WaitingAppends.NO_DEADLINE, waiting);
    }
  }

  /** Sets the log end; the new records are not flushed yet. */
  void appended(long end, long nowMs) {
    if (end < logEnd) {
      throw new IllegalStateException(
          "the leader's log end offset decreased from %s to %s".formatted(logEnd, end));
    }
    for (FollowerProgress follower : counted) {
      follower.leaderAppends(logEnd, nowMs);
    }
    logEnd = end;
  }

  /** The end of the flushed local copy. */
  long localEnd() {
    return localEnd;
  }

  /** Sets the end of the flushed local copy. */
  void localEnd(long end) {
    if (end < localEnd) {
      throw new IllegalStateException(
          "the leader's flushed offset decreased from %s to %s".formatted(localEnd, end));
    }
    localEnd = end;
    logEnd = Math.max(logEnd, end);
    advance();
  }

  /**
   * Processes a follower's fetch request, which confirms all records before its offset. The offset
   * may be lower than before if the follower has lost its disk. Requests of an older broker epoch
   * are ignored.
   */
  void followerFetched(BrokerId broker, long brokerEpoch, long end, long nowMs) {
    FollowerProgress follower = followers.get(broker);
    if (follower != null && brokerEpoch >= follower.brokerEpoch()) {
      follower.followerFetched(brokerEpoch, end, logEnd, nowMs);
      advance();
    }
  }

  /** Sets the log start offset that a follower reports with its next fetch request. */
  void followerStartsAt(BrokerId broker, long brokerEpoch, long offset) {
    FollowerProgress follower = followers.get(broker);
    if (follower != null && brokerEpoch >= follower.brokerEpoch()) {
      follower.startsAt(offset);
    }
  }

  /** The leader has deleted the records before an offset. */
  void deletedBefore(long offset, long nowMs) {
    for (FollowerProgress follower : counted) {
      follower.leaderAppends(logEnd, nowMs);
    }
    logStart = Math.max(logStart, offset);
  }

  /**
   * The offset before which no other replica that can be elected has records; 0 while too few
   * replicas are in sync to keep that decision.
   */
  long deletedEverywhereBefore() {
    long smallest = lacksReplicas() ? 0 : Long.MAX_VALUE;
    for (FollowerProgress follower : counted) {
      smallest = Math.min(smallest, follower.logStart());
    }
    return smallest;
  }

  /** A connection of a follower has ended. */
  void linkLost(BrokerId broker, long brokerEpoch) {
    FollowerProgress follower = followers.get(broker);
    if (follower != null && brokerEpoch == follower.brokerEpoch()) {
      follower.linkLost();
    }
  }

  /**
   * Whether {@link #propose} must be called again after a while even if nothing else happens: a
   * member of the ISR is behind, another replica may join, or a proposal must be repeated. Also
   * true while appends wait, because they are answered when the lease expires.
   */
  boolean isUnsettled() {
    if (!waitingForReplicas.isEmpty()) {
      return true;
    }
    for (FollowerProgress follower : all) {
      if (follower.isAwaited()
          || (follower.isMember() ? !follower.hasAll(logStart, logEnd) : isCaughtUp(follower))) {
        return true;
      }
    }
    return false;
  }

  /**
   * Lets the high watermark wait for followers that keep up and may join the ISR. Under steady
   * load, a follower that is farther away than the members would otherwise never reach it. The wait
   * ends with a proposal, or with the first call after the follower has fallen behind.
   */
  void awaitCandidates(IsrCandidates candidates, long nowMs) {
    for (FollowerProgress follower : all) {
      follower.awaited(
          !follower.isMember()
              && mayPropose(nowMs)
              && follower.keepsUp(nowMs)
              && follower.hasAll(logStart, epochStart)
              && candidates.mayJoin(follower.id(), follower.brokerEpoch()));
    }
    advance();
  }

  private boolean mayPropose(long nowMs) {
    return proposed == null && nowMs >= proposeNotBeforeMs;
  }

  /**
   * The ISR to propose now; null if the committed ISR is right or a proposal is in flight. The
   * returned ISR counts as proposed from now on.
   *
   * @param selfEpoch this broker's own broker epoch
   */
  @Nullable List<IsrMember> propose(IsrCandidates candidates, long selfEpoch, long nowMs) {
    if (!mayPropose(nowMs)) {
      return null;
    }
    Set<BrokerId> next = null;
    for (FollowerProgress follower : all) {
      if (shouldBeMember(follower, candidates, nowMs) != follower.isMember()) {
        next = next == null ? new HashSet<>(isr) : next;
        if (!next.remove(follower.id())) {
          next.add(follower.id());
        }
      }
    }
    if (next == null) {
      return null;
    }
    proposed = Set.copyOf(next);
    recount();
    return next.stream()
        .sorted()
        .map(id -> new IsrMember(id, id.equals(self) ? selfEpoch : epochOf(id, candidates)))
        .toList();
  }

  /** Whether a proposal is in flight. */
  boolean proposes() {
    return proposed != null;
  }

  private boolean shouldBeMember(FollowerProgress follower, IsrCandidates candidates, long nowMs) {
    return follower.isMember()
        ? !follower.isOutOfSync(logStart, logEnd, rules, hasLostAllFollowers(nowMs), nowMs)
        : isCaughtUp(follower) && candidates.mayJoin(follower.id(), follower.brokerEpoch());
  }

  /**
   * Then the fault may be this leader's. A cut or stalled connection can still seem to be alive.
   */
  private boolean hasLostAllFollowers(long nowMs) {
    for (FollowerProgress follower : counted) {
      if (follower.isLinked() && !follower.lags(logStart, logEnd, rules, nowMs)) {
        return false;
      }
    }
    return true;
  }

  /** The registered one for a member that has not fetched from this leader. */
  private long epochOf(BrokerId id, IsrCandidates candidates) {
    FollowerProgress follower = followers.get(id);
    return follower != null && follower.isKnown()
        ? follower.brokerEpoch()
        : candidates.brokerEpoch(id);
  }

  /**
   * Whether the follower is connected and has all committed records and all records that the leader
   * had at the start of its epoch.
   */
  private boolean isCaughtUp(FollowerProgress follower) {
    return follower.isLinked() && follower.hasAll(logStart, Math.max(highWatermark, epochStart));
  }

  /**
   * The controller has committed a registration of this leader epoch; an older one changes nothing.
   */
  void isrCommitted(LeaderAndIsr committed, long nowMs) {
    if (!committed.leaderEpoch().equals(leaderEpoch)
        || committed.partitionEpoch() <= partitionEpoch) {
      return;
    }
    requireSelf(committed);
    partitionEpoch = committed.partitionEpoch();
    isr = Set.copyOf(committed.isr());
    hasEligibleLeaders = committed.hasEligibleLeaders();
    lacksRacks = committed.lacksRacks();
    proposed = null;
    followersAre(committed, nowMs);
    recount();
  }

  /** The controller has finally rejected the proposal that was based on this version. */
  void proposalRefused(int basedOn, long nowMs) {
    if (proposed != null && basedOn == partitionEpoch) {
      proposed = null;
      proposeNotBeforeMs = nowMs + rules.retryMs();
      recount();
    }
  }

  /**
   * Removes and returns the completed appends. For acks all the answer depends on the ISR of this
   * moment: below min.insync.replicas it is NOT_ENOUGH_REPLICAS_AFTER_APPEND.
   */
  List<Released<T>> released() {
    if (waitingForDisk.isEmpty() && waitingForReplicas.isEmpty()) {
      return List.of();
    }
    boolean tooFew = lacksReplicas();
    ErrorCode outcome = tooFew ? ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND : ErrorCode.NONE;
    List<Released<T>> released = new ArrayList<>();
    waitingForDisk
        .released(localEnd)
        .forEach(append -> released.add(new Released<>(append, ErrorCode.NONE)));
    waitingForReplicas
        .released(tooFew ? Math.max(highWatermark, replicatedEnd) : highWatermark)
        .forEach(append -> released.add(new Released<>(append, outcome)));
    return List.copyOf(released);
  }

  /** Removes and returns the appends whose time is up: REQUEST_TIMED_OUT. */
  List<T> expired(long nowMs) {
    return waitingForReplicas.expired(nowMs);
  }

  /** The next time to call {@link #expired}; {@link WaitingAppends#NO_DEADLINE} for never. */
  long nextDeadlineMs() {
    return waitingForReplicas.nextDeadlineMs();
  }

  /** Removes and returns all appends that wait: the leadership ends, or is in doubt. */
  List<T> giveUpWaiting() {
    List<T> all = new ArrayList<>(waitingForDisk.drain());
    all.addAll(waitingForReplicas.drain());
    return all;
  }

  /**
   * @param error NONE or NOT_ENOUGH_REPLICAS_AFTER_APPEND
   */
  record Released<T>(T append, ErrorCode error) {}

  private void requireSelf(LeaderAndIsr committed) {
    if (!committed.isr().contains(self)) {
      throw new IllegalStateException(
          "broker %s became leader at epoch %s but is not in the ISR %s"
              .formatted(self, committed.leaderEpoch(), committed.isr()));
    }
  }

  private void followersAre(LeaderAndIsr committed, long nowMs) {
    Set<BrokerId> replicas = new HashSet<>(committed.replicas());
    replicas.addAll(committed.isr());
    replicas.remove(self);
    Map<BrokerId, FollowerProgress> next = new HashMap<>();
    for (BrokerId replica : replicas) {
      FollowerProgress known = followers.get(replica);
      next.put(replica, known == null ? new FollowerProgress(replica, nowMs) : known);
    }
    followers = next;
    all = next.values().toArray(FollowerProgress[]::new);
  }

  private void recount() {
    Set<BrokerId> maximalIsr = new HashSet<>(isr);
    if (proposed != null) {
      maximalIsr.addAll(proposed);
    }
    for (FollowerProgress follower : all) {
      follower.member(isr.contains(follower.id()));
      follower.awaited(false);
    }
    counted =
        Arrays.stream(all)
            .filter(follower -> maximalIsr.contains(follower.id()))
            .toArray(FollowerProgress[]::new);
    advance();
  }

  private void advance() {
    long smallest = localEnd;
    for (FollowerProgress follower : counted) {
      smallest = Math.min(smallest, follower.end());
    }
    replicatedEnd = smallest;
    for (FollowerProgress follower : all) {
      smallest = follower.isAwaited() ? Math.min(smallest, follower.end()) : smallest;
    }
    if (!lacksReplicas()) {
      highWatermark = Math.max(highWatermark, smallest);
    }
  }
}
