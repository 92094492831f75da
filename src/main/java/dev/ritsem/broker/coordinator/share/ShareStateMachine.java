package dev.ritsem.broker.coordinator.share;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.broker.coordinator.CoordinatorStateMachine;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.share.ShareStateEvent.ShareSnapshot;
import dev.ritsem.broker.coordinator.share.ShareStateEvent.ShareStateRemoved;
import dev.ritsem.broker.coordinator.share.ShareStateEvent.ShareUpdate;
import dev.ritsem.broker.coordinator.share.ShareStateRequest.DeleteShareState;
import dev.ritsem.broker.coordinator.share.ShareStateRequest.DescribeShareState;
import dev.ritsem.broker.coordinator.share.ShareStateRequest.InitializeShareState;
import dev.ritsem.broker.coordinator.share.ShareStateRequest.ReadShareState;
import dev.ritsem.broker.coordinator.share.ShareStateRequest.RewriteShareState;
import dev.ritsem.broker.coordinator.share.ShareStateRequest.WriteShareState;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.DeletedTopicsImage;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The stored state of one share partition. Leaders write changes; after some changes the whole
 * state is written as a snapshot, so that the records before it can be deleted. Two epochs fence
 * writers: the state epoch those before a reset, the leader epoch earlier leaders.
 */
public final class ShareStateMachine
    implements CoordinatorStateMachine<ShareStateEvent, ShareStateRequest> {
  /** These sizes include the copy that the partition's leader holds while the group reads. */
  private static final long PARTITION_BYTES = 2_000;

  private static final long BATCH_BYTES = 200;

  /** Part of the partition's own size, so that ordinary acknowledgements are never refused. */
  private static final int INCLUDED_BATCHES = 16;

  /** What a snapshot stores for a batch, and for everything else but the group's ID. */
  private static final long STORED_BATCH_BYTES = 20;

  private static final long STORED_SNAPSHOT_BYTES = 100;

  private static final String UNKNOWN_TOPIC_TIMER = "unknown-topic";

  /** A coordinator that has just taken over may lack a topic that its predecessor has seen. */
  private static final long UNKNOWN_TOPIC_MS = 30_000;

  private final SharePartitionKey key;
  private final int updatesPerSnapshot;

  /** Lacks the updates in {@link #unmerged}; see {@link #current}. */
  private @Nullable Stored stored;

  private @Nullable Unmerged unmerged;
  private @Nullable ClusterImage topics;

  /**
   * The logged state.
   *
   * @param updates written since the last snapshot
   */
  private record Stored(ShareSnapshot snapshot, ShareState state, int updates) {
    /** The snapshot keeps its batches until the next one, even if the state has fewer by now. */
    int batchCount() {
      return Math.max(snapshot.state().batches().size(), state.batches().size());
    }
  }

  /**
   * Replayed updates. A merge copies the whole state, so they collect until they are as large or
   * the state is needed. The order of their batches does not matter.
   */
  private static final class Unmerged {
    private final List<StateBatch> batches = new ArrayList<>();
    private int leaderEpoch = Integer.MIN_VALUE;
    private long startOffset = ShareState.NO_OFFSET;
    private int completeCount;
    private int count;

    void add(ShareUpdate update) {
      batches.addAll(update.batches());
      leaderEpoch = Math.max(leaderEpoch, update.leaderEpoch());
      startOffset = Math.max(startOffset, update.startOffset());
      completeCount = update.deliveryCompleteCount();
      count++;
    }

    Stored appliedTo(Stored before) {
      return new Stored(
          before.snapshot(),
          before.state().after(leaderEpoch, startOffset, completeCount, batches),
          before.updates() + count);
    }
  }

  /** The logged state while there is none, because a savepoint is not null. */
  private static final Object NOTHING = new Object();

  /**
   * @param updatesPerSnapshot how many changes are written before the next snapshot
   */
  public ShareStateMachine(SharePartitionKey key, int updatesPerSnapshot) {
    this.key = key;
    this.updatesPerSnapshot = updatesPerSnapshot;
  }

  @Override
  public void handle(
      ShareStateRequest request, long nowMs, StateMachineOutput<ShareStateEvent> output) {
    switch (request) {
      case WriteShareState write -> write(write, nowMs, output);
      case ReadShareState read -> read(read, nowMs, output);
      case DescribeShareState describe ->
          output.answer(describe.reply(), stored == null ? ShareState.NONE : present().state());
      case InitializeShareState initialize -> initialize(initialize, nowMs, output);
      case DeleteShareState delete -> {
        if (stored != null) {
          output.append(new ShareStateRemoved(key));
        }
        output.answer(delete.reply(), ErrorCode.NONE, failure -> failure);
      }
      case RewriteShareState rewrite -> {
        if (stored != null) {
          snapshot(present().state(), nowMs, output);
        }
        output.answer(rewrite.reply(), ErrorCode.NONE, failure -> failure);
      }
    }
  }

  private void initialize(
      InitializeShareState request, long nowMs, StateMachineOutput<ShareStateEvent> output) {
    require(request.stateEpoch() >= 0 && request.startOffset() >= ShareState.NO_OFFSET);
    if (!knowsTopic()) {
      throw new WireException(
          ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "The topic of %s is not known.".formatted(key));
    }
    Stored before = current();
    if (before != null && request.stateEpoch() < before.state().stateEpoch()) {
      throw new WireException(
          ErrorCode.FENCED_STATE_EPOCH,
          "The current state epoch is %s.".formatted(before.state().stateEpoch()));
    }
    // A repeated request must not undo what a leader has written since.
    boolean repeated =
        before != null
            && request.stateEpoch() == before.state().stateEpoch()
            && request.startOffset() == ShareState.NO_OFFSET;
    if (!repeated) {
      ShareState fresh =
          new ShareState(
              request.stateEpoch(),
              before == null ? 0 : before.state().leaderEpoch(),
              request.startOffset(),
              request.startOffset() == ShareState.NO_OFFSET ? ShareState.NO_COUNT : 0,
              List.of());
      snapshot(fresh, nowMs, output);
    }
    output.answer(request.reply(), ErrorCode.NONE, failure -> failure);
  }

  private void read(
      ReadShareState request, long nowMs, StateMachineOutput<ShareStateEvent> output) {
    int epoch = request.leaderEpoch();
    require(epoch >= 0);
    ShareState state = present().state();
    checkLeader(epoch, state);
    if (epoch > state.leaderEpoch()) {
      change(epoch, ShareState.NO_OFFSET, state.deliveryCompleteCount(), List.of(), nowMs, output);
    }
    output.answer(request.reply(), present().state());
  }

  private void write(
      WriteShareState request, long nowMs, StateMachineOutput<ShareStateEvent> output) {
    require(
        request.leaderEpoch() >= 0
            && request.stateEpoch() >= 0
            && request.startOffset() >= ShareState.NO_OFFSET
            && request.batches().stream().allMatch(ShareStateMachine::isValid));
    ShareState state = present().state();
    checkLeader(request.leaderEpoch(), state);
    if (request.stateEpoch() < state.stateEpoch()) {
      throw new WireException(
          ErrorCode.FENCED_STATE_EPOCH,
          "The current state epoch is %s.".formatted(state.stateEpoch()));
    }
    checkSize(state, request, output);
    change(
        request.leaderEpoch(),
        request.startOffset(),
        request.deliveryCompleteCount(),
        request.batches(),
        nowMs,
        output);
    output.answer(request.reply(), ErrorCode.NONE, failure -> failure);
  }

  /** A state that fits into no snapshot would stop the pruning of its log for all groups. */
  private void checkSize(
      ShareState state, WriteShareState write, StateMachineOutput<ShareStateEvent> output) {
    int before = state.batches().size();
    // Merging at most doubles the number of batches, and usually need not be tried.
    if (fitsSnapshot(2L * (before + write.batches().size()), output)) {
      return;
    }
    int after = state.after(0, write.startOffset(), 0, write.batches()).batches().size();
    if (after > before && !fitsSnapshot(after, output)) {
      throw new WireException(
          ErrorCode.MESSAGE_TOO_LARGE,
          "The state of %s would have %s ranges of offsets, too many for one record."
              .formatted(key, after));
    }
  }

  private boolean fitsSnapshot(long batches, StateMachineOutput<ShareStateEvent> output) {
    long idBytes = 3L * key.groupId().length();
    return output.fitsBatch(1, STORED_SNAPSHOT_BYTES + idBytes + batches * STORED_BATCH_BYTES);
  }

  private static boolean isValid(StateBatch batch) {
    return batch.firstOffset() >= 0
        && batch.firstOffset() <= batch.lastOffset()
        && batch.deliveryCount() >= 0;
  }

  private static void checkLeader(int epoch, ShareState state) {
    if (epoch < state.leaderEpoch()) {
      throw new WireException(
          ErrorCode.FENCED_LEADER_EPOCH,
          "The current leader epoch is %s.".formatted(state.leaderEpoch()));
    }
  }

  private static void require(boolean valid) {
    if (!valid) {
      throw new WireException(ErrorCode.INVALID_REQUEST, "Invalid epochs, offsets or counts.");
    }
  }

  private Stored present() {
    Stored present = current();
    if (present == null) {
      throw new WireException(
          ErrorCode.INVALID_REQUEST, "The share partition %s is not initialized.".formatted(key));
    }
    return present;
  }

  private void change(
      int leaderEpoch,
      long startOffset,
      int completeCount,
      List<StateBatch> batches,
      long nowMs,
      StateMachineOutput<ShareStateEvent> output) {
    Stored before = present();
    if (before.updates() < updatesPerSnapshot) {
      output.append(
          new ShareUpdate(
              key,
              before.snapshot().snapshotEpoch(),
              leaderEpoch,
              startOffset,
              completeCount,
              batches));
    } else {
      snapshot(
          before.state().after(leaderEpoch, startOffset, completeCount, batches), nowMs, output);
    }
  }

  private void snapshot(ShareState state, long nowMs, StateMachineOutput<ShareStateEvent> output) {
    Stored before = stored;
    output.append(
        new ShareSnapshot(
            key,
            before == null ? 0 : before.snapshot().snapshotEpoch() + 1,
            state,
            before == null ? nowMs : before.snapshot().createTimestampMs(),
            nowMs));
  }

  @Override
  public void timer(String name, long nowMs, StateMachineOutput<ShareStateEvent> output) {
    if (!knowsTopic()) {
      removeWithTopic(output);
    }
  }

  /** The timer repeats the removal if the log refuses it. */
  private void removeWithTopic(StateMachineOutput<ShareStateEvent> output) {
    if (stored != null) {
      output.append(new ShareStateRemoved(key));
    }
    output.schedule(UNKNOWN_TOPIC_TIMER, UNKNOWN_TOPIC_MS);
  }

  private boolean knowsTopic() {
    return topics != null && DeletedTopicsImage.findUnpurged(topics, key.topicId()) != null;
  }

  @Override
  public void replay(ShareStateEvent event, long producerId) {
    if (event instanceof ShareSnapshot snapshot) {
      replace(new Stored(snapshot, snapshot.state(), 0));
    } else if (event instanceof ShareUpdate update) {
      Stored before = stored;
      // Deleting records may leave an update without its snapshot; the next one follows.
      if (before != null) {
        Unmerged updates = unmerged == null ? new Unmerged() : unmerged;
        unmerged = updates;
        updates.add(update);
        if (updates.batches.size() >= before.state().batches().size()) {
          merge();
        }
      }
    } else {
      replace(null);
    }
  }

  private void replace(@Nullable Stored next) {
    stored = next;
    unmerged = null;
  }

  /** The logged state with all updates. */
  private @Nullable Stored current() {
    merge();
    return stored;
  }

  private void merge() {
    if (stored != null && unmerged != null) {
      replace(unmerged.appliedTo(stored));
    }
  }

  @Override
  public void transactionEnded(long producerId, boolean committed) {
    // These records are never transactional.
  }

  @Override
  public void loaded(long nowMs, StateMachineOutput<ShareStateEvent> output) {
    // Nothing expires.
  }

  /** The state of a purged topic is deleted at once, and that of an unknown one after a while. */
  @Override
  public void topicsChanged(
      ClusterImage image, long nowMs, StateMachineOutput<ShareStateEvent> output) {
    boolean knewTopic = knowsTopic();
    topics = image;
    if (knowsTopic()) {
      output.cancel(UNKNOWN_TOPIC_TIMER);
    } else if (knewTopic) {
      removeWithTopic(output);
    } else if (!output.isScheduled(UNKNOWN_TOPIC_TIMER)) {
      output.schedule(UNKNOWN_TOPIC_TIMER, UNKNOWN_TOPIC_MS);
    }
  }

  @Override
  public Object savepoint() {
    return stored == null ? NOTHING : present();
  }

  @Override
  public void rollBack(
      Object savepoint, ErrorCode error, long nowMs, StateMachineOutput<ShareStateEvent> output) {
    replace(savepoint instanceof Stored before ? before : null);
  }

  @Override
  public void unloaded() {
    // No request waits.
  }

  @Override
  public long heapBytes() {
    Stored present = current();
    return PARTITION_BYTES
        // A snapshot that was loaded has its own copy.
        + 2 * HeapSize.of(key.groupId())
        + (present == null
            ? 0
            : Math.max(0, present.batchCount() - INCLUDED_BATCHES) * BATCH_BYTES);
  }

  @Override
  public boolean isEmpty() {
    return stored == null;
  }
}
