package dev.ritsem.simulation;

import dev.ritsem.log.Log;
import dev.ritsem.log.LogView;
import dev.ritsem.metadata.topic.IsrProposal;
import dev.ritsem.metadata.topic.PartitionRegistration;
import dev.ritsem.model.BrokerId;
import dev.ritsem.model.ErrorCode;
import dev.ritsem.model.LeaderEpoch;
import dev.ritsem.model.TopicIdPartition;
import dev.ritsem.model.Waiter;
import dev.ritsem.record.RecordBatch;
import dev.ritsem.record.RecordsSlice;
import dev.ritsem.replication.ReplicaDecisions;
import dev.ritsem.replication.peer.FollowerFetchListener;
import dev.ritsem.replication.peer.FollowerFetchRequest;
import dev.ritsem.replication.peer.FollowerFetchResponse;
import dev.ritsem.replication.peer.FollowerFetchTarget;
import dev.ritsem.replication.peer.FollowerId;
import dev.ritsem.replication.role.AppendRequest;
import dev.ritsem.replication.role.AppendResult;
import dev.ritsem.replication.role.FollowerReplica;
import dev.ritsem.replication.role.LeaderAndIsr;
import dev.ritsem.replication.role.LeaderReplica;
import dev.ritsem.replication.role.LeaderResponse;
import dev.ritsem.replication.role.RefusedBatches;
import dev.ritsem.replication.role.ReplicaRole;
import dev.ritsem.simulation.BrokerService.Fetched;
import dev.ritsem.simulation.invariant.LogMirror;
import dev.ritsem.simulation.invariant.ReplicaSight;
import dev.ritsem.simulation.invariant.StoredBatch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One replica in a broker's process: the real log, leading or following, with the process's timers
 * and links around it instead of actors.
 */
final class SimulatedReplica implements FollowerFetchTarget, ReplicaRole.Owner {
  private static final int FETCH_BYTES_MAX = 700;
  private static final int FOLLOWER_FETCH_BYTES_MAX = 900;
  private static final int FLUSH_MS_MAX = 8;
  private static final int TRUNCATION_MS_MAX = 800;
  private static final int JOURNAL_MS_MAX = 4;
  private static final int LOOK_MS = 120;

  private final BrokerProcess process;
  private final Machine machine;
  private final ClusterObserver observer;
  private final ClusterSabotage sabotage;
  private final TopicIdPartition id;
  private final Log log;
  private final ReplicaDecisions decisions;
  private final RefusedBatches refused = new RefusedBatches();
  private final Waiters waiters = new Waiters();

  /** The registration whose role this replica has; null before the first. */
  private @Nullable PartitionRegistration registration;

  private @Nullable LeaderReplica leading;
  private @Nullable FollowerReplica following;
  private int ledEpoch = -1;
  private boolean flushing;

  /** From the request of a truncation until it is durable. */
  private boolean truncating;

  /** The newest role that waits for a truncation. */
  private @Nullable Runnable nextRole;

  /** The leader needs periodic checks of its followers. */
  private boolean watched;

  /** Counts the role's timers: only the last one is in force. */
  private int timers;

  private boolean removed;

  SimulatedReplica(
      BrokerProcess process, TopicIdPartition id, Log log, ReplicaDecisions decisions) {
    this.process = process;
    this.machine = process.machine();
    this.observer = process.cluster().observer();
    this.sabotage = process.cluster().sabotage();
    this.id = id;
    this.log = log;
    this.decisions = decisions;
  }

  /** After it was opened. */
  void start() {
    observer.opened(
        id, machine.id(), new ClusterObserver.SeenReplica(this::sight, new LogMirror()));
    look();
  }

  private ReplicaSight sight(BrokerId broker, LogMirror mirror) {
    PartitionRegistration now = registration;
    int epoch = now == null ? -1 : now.leaderEpoch();
    return new ReplicaSight(broker, leading != null, epoch, log.view(), mirror);
  }

  // The role.

  void assign(PartitionRegistration next) {
    PartitionRegistration before = registration;
    if (removed
        || (before != null && before.partitionEpoch() >= next.partitionEpoch())
        || !decisions.follow(next)) {
      return;
    }
    if (leading != null && sabotage.leadsOn(next)) {
      return;
    }
    registration = next;
    process
        .cluster()
        .trace()
        .note(
            "broker %s, log end %d, takes up %s"
                .formatted(machine.id(), log.view().logEndOffset(), next));
    enterRole(() -> enter(next));
  }

  private void enterRole(Runnable role) {
    if (truncating && sabotage.roleWaitsForTruncation()) {
      nextRole = role;
    } else {
      role.run();
      changed();
    }
  }

  private void enter(PartitionRegistration next) {
    if (next.isLedBy(machine.id())) {
      lead(next);
    } else if (next.leader() != null) {
      follow(next.leader(), new LeaderEpoch(next.leaderEpoch()));
    } else {
      endRole();
    }
  }

  private void endRole() {
    stopLeading();
    stopFollowing();
  }

  @Override
  public void replaced() {
    standDown();
  }

  /** The image has no replica here; it stays for the time being, and does nothing. */
  void standDown() {
    enterRole(this::endRole);
  }

  /** The replica is elsewhere now. */
  void remove() {
    removed = true;
    endRole();
    changed();
    log.delete();
  }

  private void lead(PartitionRegistration next) {
    stopFollowing();
    LeaderReplica current = leading;
    LeaderAndIsr committed = LeaderAndIsr.of(next);
    if (current == null) {
      LeaderReplica begun =
          new LeaderReplica(log, refused, committed, log.config(), process.leaderNode(), this);
      leading = begun;
      begun.begin();
    } else if (current.leaderEpoch().equals(committed.leaderEpoch())) {
      current.isrCommitted(committed);
      return;
    } else {
      current.continueIn(committed);
    }
    if (process.lease().held()) {
      reallyLeads(next.leaderEpoch());
    }
  }

  /** Once for each epoch, as soon as it may act: before that it leads in name. */
  private void reallyLeads(int epoch) {
    if (epoch > ledEpoch) {
      ledEpoch = epoch;
      observer.leads(id, machine.id());
    }
  }

  private void stopLeading() {
    LeaderReplica current = leading;
    leading = null;
    if (current != null) {
      timers++;
      current.end(ErrorCode.NOT_LEADER_OR_FOLLOWER, "no longer the leader");
    }
  }

  private void follow(BrokerId leader, LeaderEpoch epoch) {
    FollowerReplica current = following;
    if (current != null && current.leaderEpoch().equals(epoch)) {
      return;
    }
    stopLeading();
    stopFollowing();
    following =
        new FollowerReplica(
            log,
            epoch,
            log.config(),
            FOLLOWER_FETCH_BYTES_MAX,
            this,
            next -> new SabotagedLink(process.follow(leader, id, new Responses(next)), sabotage));
  }

  private void stopFollowing() {
    FollowerReplica current = following;
    following = null;
    if (current != null) {
      timers++;
      current.end(ErrorCode.NOT_LEADER_OR_FOLLOWER, "no longer a follower");
    }
  }

  // Following.

  /** What comes from the leader for one follower's role. */
  private final class Responses implements FollowerFetchListener {
    private final FollowerReplica mine;

    Responses(FollowerReplica mine) {
      this.mine = mine;
    }

    @Override
    public void answered(FollowerFetchResponse answer, Runnable release) {
      if (following == mine) {
        mine.responded(answer);
        changed();
      }
      release.run();
    }

    @Override
    public void linkUp() {
      connectionChanged(true);
    }

    @Override
    public void linkDown() {
      connectionChanged(false);
    }

    private void connectionChanged(boolean connected) {
      if (following == mine) {
        mine.connectionChanged(connected);
      }
    }
  }

  /** The machine may fail before the truncation, and before it is stored. */
  @Override
  public void truncate(Runnable truncation) {
    truncating = true;
    afterMsUnlessRemoved(
        TRUNCATION_MS_MAX,
        () -> {
          truncation.run();
          process
              .cluster()
              .trace()
              .note(
                  "broker %s has truncated %s to %d"
                      .formatted(machine.id(), id.topicPartition(), log.view().logEndOffset()));
          changed();
          afterMsUnlessRemoved(JOURNAL_MS_MAX, this::truncated);
        });
  }

  private void truncated() {
    process.noteCheckpoint(id, log);
    truncating = false;
    Runnable waiting = nextRole;
    nextRole = null;
    if (following != null) {
      following.truncated();
    }
    if (waiting != null) {
      waiting.run();
    }
    changed();
  }

  private void afterMsUnlessRemoved(int maxMs, Runnable step) {
    machine.afterMs(
        process.cluster().random().nextInt(maxMs),
        () -> {
          if (!removed) {
            step.run();
          }
        });
  }

  // Leading.

  void append(AppendRequest request, Consumer<AppendResult> listener) {
    ByteBuffer batches = request.batches().buffer();
    RecordBatch first = RecordBatch.at(batches, batches.position());
    sabotage.recall(refused, first);
    LeaderReplica current = leading;
    if (current == null) {
      refused.add(first, ErrorCode.NOT_LEADER_OR_FOLLOWER);
      listener.accept(AppendResults.refused(ErrorCode.NOT_LEADER_OR_FOLLOWER, leaderEpoch()));
      return;
    }
    current.append(
        sabotage.appendTaken(request),
        result -> {
          if (result.isStored()) {
            served(result.currentLeaderEpoch());
          }
          listener.accept(result);
        });
    changed();
  }

  void fetch(long offset, Consumer<Fetched> answer) {
    LogView view = log.view();
    if (leading == null || !process.lease().held()) {
      answer.accept(new Fetched(ErrorCode.NOT_LEADER_OR_FOLLOWER, leaderEpoch(), List.of()));
      return;
    }
    served(leaderEpoch());
    if (offset > view.logEndOffset() || offset < view.logStartOffset()) {
      answer.accept(new Fetched(ErrorCode.OFFSET_OUT_OF_RANGE, leaderEpoch(), List.of()));
      return;
    }
    RecordsSlice records =
        view.read(offset, FETCH_BYTES_MAX, true, sabotage.readableEnd(view)).records();
    List<StoredBatch> batches =
        records.sizeInBytes() == 0 ? List.of() : LogMirror.batchesOf(records);
    records.release();
    answer.accept(new Fetched(ErrorCode.NONE, leaderEpoch(), batches));
  }

  private void served(int epoch) {
    reallyLeads(epoch);
    observer.served(
        id,
        machine.id(),
        epoch,
        process.cluster().scheduler().nowMs(),
        machine.stoodStillUntilMs(Simulation.LONG_PAUSE_MS));
  }

  @Override
  public FollowerFetchResponse answer(
      FollowerId follower, FollowerFetchRequest fetch, int maxBytes) {
    LeaderReplica current = leading;
    PartitionRegistration now = registration;
    if (current == null || now == null || !process.lease().held()) {
      return refusal(fetch, ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }
    int epoch = current.leaderEpoch().value();
    if (fetch.leaderEpoch() != epoch) {
      return refusal(
          fetch,
          fetch.leaderEpoch() < epoch
              ? ErrorCode.FENCED_LEADER_EPOCH
              : ErrorCode.UNKNOWN_LEADER_EPOCH);
    }
    if (!now.hasReplica(follower.id())) {
      return refusal(fetch, ErrorCode.INELIGIBLE_REPLICA);
    }
    LogView view = log.view();
    FollowerFetchResponse answer = LeaderResponse.to(fetch, view, maxBytes);
    if (answer instanceof FollowerFetchResponse.Records) {
      for (FollowerId counted : sabotage.countedAs(follower, now)) {
        current.followerFetched(
            counted.id(),
            counted.brokerEpoch(),
            new LeaderEpoch(fetch.leaderEpoch()),
            sabotage.countedEnd(fetch, view));
      }
      changed();
    }
    return answer;
  }

  private FollowerFetchResponse refusal(FollowerFetchRequest fetch, ErrorCode error) {
    return new FollowerFetchResponse.Refused(
        fetch.topicId(), fetch.partition(), leaderEpoch(), error);
  }

  @Override
  public @Nullable Waiter awaitLeadership(FollowerFetchRequest fetch, Runnable listener) {
    BooleanSupplier settled = () -> removed || leaderEpoch() >= fetch.leaderEpoch();
    return settled.getAsBoolean() ? null : waiters.await(settled, listener);
  }

  @Override
  public Waiter awaitAppend(FollowerFetchRequest fetch, Runnable listener) {
    return waiters.await(
        () ->
            leading == null
                || leading.leaderEpoch().value() != fetch.leaderEpoch()
                || log.view().logEndOffset() > fetch.fetchOffset(),
        listener);
  }

  @Override
  public Waiter awaitProgress(long seenHighWatermark, long seenLogStartOffset, Runnable listener) {
    return waiters.await(
        () ->
            log.view().highWatermark() != seenHighWatermark
                || log.view().logStartOffset() != seenLogStartOffset,
        listener);
  }

  @Override
  public void linkLost(FollowerId follower) {
    LeaderReplica current = leading;
    if (current != null) {
      current.followerDisconnected(follower.id(), follower.brokerEpoch());
    }
  }

  // Periodic work.

  /** Something may have changed: waiting fetches look at the log. */
  private void changed() {
    observer.changed(id);
    waiters.look();
  }

  private @Nullable ReplicaRole role() {
    return leading == null ? following : leading;
  }

  /** Each call of a role is followed by {@link #changed} here. */
  @Override
  public void viewChanged() {}

  @Override
  public void flushSoon() {
    if (removed || flushing) {
      return;
    }
    flushing = true;
    long end = log.view().logEndOffset();
    machine.afterMs(
        1 + process.cluster().random().nextInt(FLUSH_MS_MAX),
        () -> {
          flushing = false;
          if (removed) {
            return;
          }
          long upTo = Math.min(end, log.view().logEndOffset());
          log.flushUpTo(upTo);
          ReplicaRole role = role();
          if (role != null) {
            role.flushed();
          }
          changed();
        });
  }

  @Override
  public void wakeAfter(long delayMs) {
    int timer = ++timers;
    machine.afterMs(
        delayMs,
        () -> {
          ReplicaRole role = role();
          if (role != null && timer == timers) {
            role.timeReached();
            changed();
          }
        });
  }

  @Override
  public void watchFollowers(boolean watch) {
    watched = watch;
  }

  @Override
  public void propose(IsrProposal proposal) {
    LeaderReplica current = leading;
    process.cluster().trace().note("broker %s proposes %s".formatted(machine.id(), proposal));
    process.propose(
        proposal,
        result -> {
          process
              .cluster()
              .trace()
              .note("broker %s is answered %s".formatted(machine.id(), result));
          if (current != null && leading == current) {
            current.isrAnswered(proposal, result);
            changed();
          }
        });
  }

  @Override
  public void fail(String what, Throwable fault) {
    throw new IllegalStateException("broker %s: %s".formatted(machine.id(), what), fault);
  }

  private void look() {
    if (removed) {
      return;
    }
    if (leading != null && watched) {
      leading.checkFollowers();
      changed();
    }
    if (process.cluster().random().nextInt(20) == 0) {
      log.flush();
      process.noteCheckpoint(id, log);
    }
    machine.afterMs(LOOK_MS, this::look);
  }

  private int leaderEpoch() {
    PartitionRegistration now = registration;
    return now == null ? -1 : now.leaderEpoch();
  }
}
