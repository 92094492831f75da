package dev.ritsem.broker.replication.replica;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.Waiter;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.RemoteStart;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.replication.BrokerTopicMetrics.Event;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.broker.replication.fetch.FollowerFetchRequest;
import dev.ritsem.broker.replication.fetch.FollowerFetchResponse;
import dev.ritsem.broker.replication.fetch.FollowerFetchTarget;
import dev.ritsem.broker.replication.fetch.FollowerId;
import dev.ritsem.broker.replication.role.IsrCandidates;
import dev.ritsem.broker.replication.role.LeaderResponse;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the fetch requests of followers on other brokers: reads the published view on the caller's
 * thread, and sends the owner of the log one message for each new fetch offset. An idle leader
 * keeps the requests for the end of its log, and is started by all others.
 */
public final class FetchResponder implements FollowerFetchTarget {
  private static final Logger logger = LoggerFactory.getLogger(FetchResponder.class);

  private final ReplicaHandle partition;

  /** The last message to the owner about each follower. At most one entry per replica. */
  private final Map<BrokerId, Reported> reported = new ConcurrentHashMap<>(2);

  /** The last prefetched range for each follower; usually empty. */
  private final Map<BrokerId, ReadAhead> readAheads = new ConcurrentHashMap<>(2);

  private final PeerReads reads;
  private final DiscardGate discards;

  private static final class ReadAhead implements Runnable {
    private final long offset;
    private final Consumer<ReadAhead> read;
    private volatile boolean done;

    /** Set before {@link #done}, if the follower does not need the records before that. */
    private volatile @Nullable RemoteStart start;

    ReadAhead(long offset, Consumer<ReadAhead> read) {
      this.offset = offset;
      this.read = read;
    }

    @Override
    public void run() {
      read.accept(this);
    }
  }

  private record Reported(long brokerEpoch, int leaderEpoch, long end, long logStart) {}

  FetchResponder(ReplicaHandle partition) {
    this.partition = partition;
    this.reads = PeerReads.of(partition);
    this.discards = new DiscardGate(reads);
  }

  @Override
  public String topic() {
    return partition.id().topic();
  }

  @Override
  public FollowerFetchResponse answer(
      FollowerId follower, FollowerFetchRequest request, int maxBytes) {
    return asLeader(follower, request, log -> firstResponse(follower, request, log, maxBytes));
  }

  @Override
  public FollowerFetchResponse continueStream(
      FollowerId follower, FollowerFetchRequest request, long offset, int maxBytes) {
    return asLeader(
        follower, request, log -> nextResponse(follower, request, log, offset, maxBytes));
  }

  /** Responds from the log if it is open, and this replica leads the follower. */
  private FollowerFetchResponse asLeader(
      FollowerId follower,
      FollowerFetchRequest request,
      Function<Log, FollowerFetchResponse> response) {
    ReplicaStatus status = partition.status();
    IdleState idle = status.idle();
    IdleState.View idleState = idle == null ? null : idle.view();
    if (idle != null && idleState != null) {
      return answerIdle(idle, idleState, follower, request);
    }
    Log log = status.log();
    // A starting replica gets its role soon; the follower tries again.
    ErrorCode refusal =
        log == null
            ? status.offlineReason()
            : refusal(status.role(), status.leaderEpoch(), status.replicas(), follower, request);
    if (refusal != ErrorCode.NONE || log == null) {
      return refuse(follower, request, status.leaderEpoch(), refusal);
    }
    try {
      return response.apply(log);
    } catch (LogIoException | WireException e) {
      // The segment was deleted since the view was taken, or is damaged, which its repair reports.
      forgetReadAhead(follower.id());
      if (e instanceof LogIoException) {
        logger.warn("{}: cannot read records for a follower", partition.id().topicPartition(), e);
      }
      return refused(request, request.leaderEpoch(), ErrorCode.KAFKA_STORAGE_ERROR);
    }
  }

  private FollowerFetchResponse firstResponse(
      FollowerId follower, FollowerFetchRequest request, Log log, int maxBytes) {
    if (request.purpose() == FollowerFetchRequest.Purpose.REFETCH) {
      log.integrity().suspect(request.fetchOffset());
    }
    LogView view = log.view();
    if (maxBytes > 0 && beginsAfterCopied(view, request)) {
      return restart(follower.id(), log, request);
    }
    boolean mayRead =
        maxBytes > 0 && isInMemory(follower.id(), view, request.fetchOffset(), maxBytes);
    FollowerFetchResponse answer = LeaderResponse.to(request, view, mayRead ? maxBytes : 0);
    if (!discards.allows(follower.id(), log, request, answer)) {
      return refused(request, request.leaderEpoch(), ErrorCode.KAFKA_STORAGE_ERROR);
    }
    if (acceptsOffset(answer)) {
      acceptOffset(follower, request, view);
    } else if (answer instanceof FollowerFetchResponse.Purged purged && maxBytes > 0) {
      // Without bytes the session only probes, and drops the answer.
      discards.copyBegins(follower.id(), purged.mark());
    }
    return answer;
  }

  private FollowerFetchResponse nextResponse(
      FollowerId follower, FollowerFetchRequest request, Log log, long offset, int maxBytes) {
    LogView view = log.view();
    FollowerFetchResponse answer = LeaderResponse.inStream(request, view, offset, maxBytes);
    // A confirmation counts even if the stream ends.
    if (acceptsOffset(answer) || acceptsOffset(LeaderResponse.to(request, view, 0))) {
      acceptOffset(follower, request, view);
    }
    return answer;
  }

  private static boolean acceptsOffset(FollowerFetchResponse answer) {
    return answer instanceof FollowerFetchResponse.Records
        || answer instanceof FollowerFetchResponse.StartMoved;
  }

  /** The follower has all that the leader has before the fetch offset. */
  private void acceptOffset(FollowerId follower, FollowerFetchRequest request, LogView view) {
    if (request.fetchOffset() == view.logEndOffset()) {
      partition.logMemory().caughtUp(follower.id());
    }
    tellOwner(follower, request);
  }

  @Override
  public void sent(int bytes) {
    partition.metrics().count(Event.REPLICATION_BYTES_OUT, bytes);
  }

  /** Only an open log has a follower truncate: opening checks that no records are missing. */
  private FollowerFetchResponse answerIdle(
      IdleState idle, IdleState.View view, FollowerId follower, FollowerFetchRequest request) {
    ErrorCode refusal =
        refusal(view.role(), view.leaderEpoch(), view.replicas(), follower, request);
    if (refusal != ErrorCode.NONE) {
      return refuse(follower, request, view.leaderEpoch(), refusal);
    }
    if (!isAtEnd(view, request)) {
      idle.need();
      return refuse(follower, request, view.leaderEpoch(), ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }
    partition.logMemory().caughtUp(follower.id());
    if (tellOwner(follower, request)) {
      partition.checkFollowers();
    }
    return LeaderResponse.to(request, view.log(), 0);
  }

  private static boolean isAtEnd(IdleState.View view, FollowerFetchRequest request) {
    return request.fetchOffset() == view.log().logEndOffset()
        && !LeaderResponse.to(request, view.log(), 0).endsFetch();
  }

  private FollowerFetchResponse refuse(
      FollowerId follower, FollowerFetchRequest request, LeaderEpoch known, ErrorCode error) {
    // The owner may forget this follower, for example when it is reassigned, and then needs the
    // next message even if the offset is the same.
    reported.remove(follower.id());
    return refused(request, known.value(), error);
  }

  private ErrorCode refusal(
      Role role,
      LeaderEpoch epoch,
      List<BrokerId> replicas,
      FollowerId follower,
      FollowerFetchRequest request) {
    int leaderEpoch = epoch.value();
    if (request.leaderEpoch() != leaderEpoch) {
      return request.leaderEpoch() < leaderEpoch
          ? ErrorCode.FENCED_LEADER_EPOCH
          : ErrorCode.UNKNOWN_LEADER_EPOCH;
    }
    if (role != Role.LEADER || !partition.holdsLease()) {
      // A leader that has just started knows its role from metadata of before: its log may be short
      // or empty, and followers would cut theirs to it.
      return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    }
    return replicas.contains(follower.id()) ? ErrorCode.NONE : ErrorCode.INELIGIBLE_REPLICA;
  }

  /** Returns whether the request says something new. */
  private boolean tellOwner(FollowerId follower, FollowerFetchRequest request) {
    Reported now =
        new Reported(
            follower.brokerEpoch(),
            request.leaderEpoch(),
            request.fetchOffset(),
            request.logStartOffset());
    boolean isNew = !now.equals(reported.put(follower.id(), now));
    if (isNew) {
      tellOwner(follower.id(), now);
    }
    return isNew;
  }

  private void tellOwner(BrokerId follower, Reported fetched) {
    partition.tellOwner(
        new LogOwnerCommand.FollowerFetched(
            new FollowerId(follower, fetched.brokerEpoch()),
            fetched.leaderEpoch(),
            fetched.end(),
            fetched.logStart()));
  }

  /**
   * Whether the records can be read without waiting for the disk. If not, another thread prefetches
   * them and then runs the listeners of {@link #awaitAppend}.
   */
  private boolean isInMemory(BrokerId follower, LogView view, long offset, int maxBytes) {
    ReadAhead begun = readAheads.get(follower);
    if (begun != null && begun.offset == offset) {
      return begun.done;
    }
    if (!view.mayBlock(offset)) {
      return true;
    }
    begin(follower, new ReadAhead(offset, next -> readAhead(next, view, maxBytes)));
    return false;
  }

  private void begin(BrokerId follower, ReadAhead next) {
    ReadAhead replaced = readAheads.put(follower, next);
    if (replaced != null) {
      // Its waiters are woken by the end of the next one.
      reads.withdraw(replaced);
    }
    reads.add(next);
  }

  private void forgetReadAhead(BrokerId follower) {
    ReadAhead forgotten = readAheads.remove(follower);
    if (forgotten != null && reads.withdraw(forgotten)) {
      // Another follower may wait for the same offset.
      partition.waiters().fireNews();
    }
  }

  /** Whether the remote storage has the records that the follower lacks (KIP-405, KIP-1023). */
  private static boolean beginsAfterCopied(LogView view, FollowerFetchRequest request) {
    return view.logStartOffset() < view.replicaStartOffset()
        && request.fetchOffset() < view.replicaStartOffset()
        && (request.fetchOffset() < view.localLogStartOffset()
            || request.lastFetchedEpoch() == FollowerFetchRequest.NO_EPOCH);
  }

  /** The request waits until another thread has read the state that the start needs. */
  private FollowerFetchResponse restart(BrokerId follower, Log log, FollowerFetchRequest request) {
    ReadAhead begun = readAheads.get(follower);
    if (begun == null || begun.offset != request.fetchOffset()) {
      begin(follower, new ReadAhead(request.fetchOffset(), next -> prepareStart(next, log)));
      return LeaderResponse.to(request, log.view(), 0);
    }
    if (!begun.done) {
      return LeaderResponse.to(request, log.view(), 0);
    }
    readAheads.remove(follower);
    RemoteStart start = begun.start;
    return start == null
        ? refused(request, request.leaderEpoch(), ErrorCode.KAFKA_STORAGE_ERROR)
        : new FollowerFetchResponse.Restart(
            request.topicId(), request.partition(), request.leaderEpoch(), start);
  }

  private void prepareStart(ReadAhead next, Log log) {
    try {
      next.start = log.tiering().start().orElse(null);
    } catch (LogIoException e) {
      logger.warn(
          "{}: cannot bootstrap a follower from remote storage",
          partition.id().topicPartition(),
          e);
    } finally {
      next.done = true;
      partition.waiters().fireNews();
    }
  }

  private void readAhead(ReadAhead next, LogView view, int maxBytes) {
    try {
      view.readAhead(next.offset, maxBytes);
    } catch (LogIoException e) {
      // The following read fails in the same way and reports it.
      logger.debug("{}: reading ahead failed", partition.id().topicPartition(), e);
    } finally {
      next.done = true;
      partition.waiters().fireNews();
    }
  }

  private boolean isBeingRead(long offset) {
    for (ReadAhead begun : readAheads.values()) {
      if (begun.offset == offset && !begun.done) {
        return true;
      }
    }
    return false;
  }

  private static FollowerFetchResponse.Refused refused(
      FollowerFetchRequest request, int leaderEpoch, ErrorCode error) {
    return new FollowerFetchResponse.Refused(
        request.topicId(), request.partition(), leaderEpoch, error);
  }

  @Override
  public @Nullable Waiter awaitLeadership(FollowerFetchRequest request, Runnable listener) {
    return isAboutToLead(request)
        ? partition.waiters().register(() -> !isAboutToLead(request), listener)
        : null;
  }

  /** Followers send requests only to the leader of their epoch, so this replica is elected. */
  private boolean isAboutToLead(FollowerFetchRequest request) {
    ReplicaStatus status = partition.status();
    IdleState idle = status.idle();
    if (idle == null) {
      return status.role() != Role.OFFLINE && status.leaderEpoch().value() < request.leaderEpoch();
    }
    IdleState.View view = idle.view();
    return view != null && (idle.isNeeded() || view.leaderEpoch().value() < request.leaderEpoch());
  }

  @Override
  public Waiter awaitAppend(FollowerFetchRequest request, Runnable listener) {
    return partition.waiters().register(() -> hasMoreThan(request), listener);
  }

  private boolean hasMoreThan(FollowerFetchRequest request) {
    ReplicaStatus status = partition.status();
    IdleState idle = status.idle();
    if (idle != null) {
      IdleState.View view = idle.view();
      return view == null
          || view.leaderEpoch().value() != request.leaderEpoch()
          || view.log().logEndOffset() > request.fetchOffset();
    }
    Log log = status.log();
    return log == null
        || status.role() != Role.LEADER
        || status.leaderEpoch().value() != request.leaderEpoch()
        || (log.view().logEndOffset() > request.fetchOffset()
            && !isBeingRead(request.fetchOffset()));
  }

  @Override
  public Waiter awaitProgress(long seenHighWatermark, long seenLogStartOffset, Runnable listener) {
    return partition
        .waiters()
        .register(() -> differs(seenHighWatermark, seenLogStartOffset), listener);
  }

  private boolean differs(long seenHighWatermark, long seenLogStartOffset) {
    LogView view = logView();
    return view == null
        || view.highWatermark() != seenHighWatermark
        || view.logStartOffset() != seenLogStartOffset;
  }

  private @Nullable LogView logView() {
    ReplicaStatus status = partition.status();
    Log log = status.log();
    IdleState.View idleState = status.idle() == null ? null : status.idle().view();
    return log != null ? log.view() : idleState == null ? null : idleState.log();
  }

  @Override
  public void linkLost(FollowerId follower) {
    reported.remove(follower.id());
    forgetReadAhead(follower.id());
    discards.forget(follower.id());
    ReplicaStatus status = partition.status();
    // Invented followers must not fill the owner's mailbox.
    if (status.idle() != null || status.replicas().contains(follower.id())) {
      partition.tellOwner(new LogOwnerCommand.FollowerDisconnected(follower));
    }
  }

  @Override
  public FollowerFetchTarget forRepair() {
    return new RepairReads(partition, reads);
  }

  @Override
  public FollowerFetchTarget forDigests() {
    return new DigestReads(partition);
  }

  /**
   * A leader's role begins without state of the followers, so the owner needs all messages again.
   */
  void leadershipBegins() {
    reported.clear();
    discards.forgetAll();
  }

  /**
   * An idle leader has started. Followers do not repeat the fetch requests that it has kept, so
   * this sends their offsets to the owner of the log.
   */
  void leadershipContinues() {
    reported.forEach(this::tellOwner);
    reported.clear();
  }

  /** Where a follower's log ends, if it fetches in this leader epoch. */
  OptionalLong endOf(BrokerId follower, int leaderEpoch) {
    Reported last = reported.get(follower);
    return last == null || last.leaderEpoch() != leaderEpoch
        ? OptionalLong.empty()
        : OptionalLong.of(last.end());
  }

  /** The broker epoch of a follower that fetches this offset in this leader epoch; else -1. */
  long brokerEpochAt(BrokerId follower, LeaderEpoch epoch, long offset) {
    Reported last = reported.get(follower);
    return last == null || last.leaderEpoch() != epoch.value() || last.end() != offset
        ? IsrCandidates.NO_EPOCH
        : last.brokerEpoch();
  }
}
