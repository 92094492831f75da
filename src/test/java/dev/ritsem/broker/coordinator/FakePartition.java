package dev.ritsem.broker.coordinator;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.OffsetAndEpoch;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.concurrent.Waiter;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.index.AbortedTransaction;
import dev.ritsem.broker.log.producer.ProducerListing;
import dev.ritsem.broker.log.read.LogRead;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.log.read.TimestampAndOffset;
import dev.ritsem.broker.replication.BrokerTopicMetrics;
import dev.ritsem.broker.replication.DeleteRecordsResult;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.PartitionView;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.broker.replication.extension.RoleExtension;
import dev.ritsem.broker.replication.role.AppendRequest;
import dev.ritsem.broker.replication.role.AppendResult;
import dev.ritsem.broker.replication.role.VerificationGuard;
import dev.ritsem.wire.record.MemoryRecordsSlice;
import dev.ritsem.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A replica in memory whose role, high watermark and answers a test decides. Thread-safe; listeners
 * run on the thread that causes them.
 */
final class FakePartition implements Partition {
  private final TopicIdPartition id;
  private final List<ByteBuffer> batches = new ArrayList<>();
  private final List<Runnable> waiters = new ArrayList<>();
  private final Deque<Unanswered> unanswered = new ArrayDeque<>();

  private final Deque<Runnable> mailbox = new ArrayDeque<>();

  private LogConfig config = LogConfig.defaults();
  private boolean isBusy;
  private Role role = Role.OFFLINE;
  private int leaderEpoch = -1;
  private long epochStart;
  private long highWatermark;
  private long logEnd;
  private long reportedBytes;
  private boolean held;
  private @Nullable String lastAccount;
  private int lastTimeoutMs;
  private ErrorCode refuseWith = ErrorCode.NONE;

  /** An append that waits for the replicas. */
  private record Unanswered(long baseOffset, Consumer<AppendResult> listener) {}

  FakePartition(TopicIdPartition id) {
    this.id = id;
  }

  @Override
  public BrokerTopicMetrics metrics() {
    return BrokerTopicMetrics.ofAllTopics();
  }

  @Override
  public LongAdder readBytes() {
    return new LongAdder();
  }

  /** Becomes leader. Appends that wait for replicas continue if it was leader before. */
  synchronized void lead(int epoch) {
    leaderEpoch = epoch;
    role = Role.LEADER;
    epochStart = logEnd;
    wake();
  }

  /** Another broker becomes leader; waiting requests are notified. */
  synchronized void follow(int epoch) {
    leaderEpoch = epoch;
    role = Role.FOLLOWER;
    while (!unanswered.isEmpty()) {
      unanswered.remove().listener().accept(failed(ErrorCode.NOT_LEADER_OR_FOLLOWER));
    }
    wake();
  }

  /** As {@link #follow}, but waiting requests are not notified yet. */
  synchronized void followInSilence(int epoch) {
    leaderEpoch = epoch;
    role = Role.FOLLOWER;
  }

  /** Truncates records that are not committed, as after a change of the leader. */
  synchronized void truncate() {
    while (logEnd > highWatermark) {
      RecordBatch last = RecordBatch.at(batches.removeLast(), 0);
      logEnd = last.baseOffset();
    }
  }

  synchronized void configure(LogConfig changed) {
    config = changed;
  }

  /** The size of the log, whatever it contains. */
  synchronized void reportSize(long bytes) {
    reportedBytes = bytes;
  }

  /** From now on appends are stored and not acknowledged. */
  synchronized void hold() {
    held = true;
  }

  /** From now on appends wait before they are checked and stored. */
  synchronized void beBusy() {
    isBusy = true;
  }

  synchronized int queuedAppends() {
    return mailbox.size();
  }

  /** Handles the oldest append that waits. */
  synchronized void takeOne() {
    mailbox.remove().run();
  }

  /** Handles the appends that wait, and further ones at once. */
  synchronized void catchUp() {
    isBusy = false;
    while (!mailbox.isEmpty()) {
      takeOne();
    }
  }

  /** Commits all that is stored. */
  synchronized void commit() {
    held = false;
    highWatermark = logEnd;
    while (!unanswered.isEmpty()) {
      Unanswered next = unanswered.remove();
      next.listener().accept(stored(next.baseOffset()));
    }
    wake();
  }

  /** Completes waiting appends with an unknown result. */
  synchronized void timeOut() {
    while (!unanswered.isEmpty()) {
      unanswered.remove().listener().accept(failed(ErrorCode.REQUEST_TIMED_OUT));
    }
  }

  /** From now on appends are refused; NONE ends that. */
  synchronized void refuseWith(ErrorCode error) {
    refuseWith = error;
  }

  synchronized int unansweredAppends() {
    return unanswered.size();
  }

  /** Who was to pay for the last append. */
  synchronized @Nullable String lastAccount() {
    return lastAccount;
  }

  synchronized int batchCount() {
    return batches.size();
  }

  synchronized long logEnd() {
    return logEnd;
  }

  /** Stores a batch that no coordinator wrote. */
  synchronized void store(ByteBuffer batch) {
    storeInSilence(batch);
    wake();
  }

  /** As {@link #store}, but waiting requests are not notified yet. */
  synchronized void storeInSilence(ByteBuffer batch) {
    add(batch);
    highWatermark = logEnd;
  }

  /** Takes the newest batch away. */
  synchronized void removeLast() {
    RecordBatch last = RecordBatch.at(batches.removeLast(), 0);
    logEnd = last.baseOffset();
    highWatermark = logEnd;
  }

  private void add(ByteBuffer batch) {
    RecordBatch header = RecordBatch.at(batch, batch.position());
    header.assign(logEnd, Math.max(0, leaderEpoch));
    ByteBuffer copy = ByteBuffer.allocate(header.sizeInBytes());
    copy.put(batch.duplicate()).flip();
    batches.add(copy);
    logEnd = header.nextOffset();
  }

  @Override
  public TopicIdPartition id() {
    return id;
  }

  @Override
  public synchronized PartitionView view() {
    return role == Role.OFFLINE
        ? new PartitionView(role, leaderEpoch, null, config, ErrorCode.NOT_LEADER_OR_FOLLOWER, 0)
        : new PartitionView(
            role,
            leaderEpoch,
            new View(List.copyOf(batches), highWatermark, logEnd, reportedBytes),
            config,
            ErrorCode.NONE,
            epochStart);
  }

  @Override
  public void checkAppendable(RecordBatch batch) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void refused(RecordBatch batch, ErrorCode error) {
    throw new UnsupportedOperationException();
  }

  @Override
  public synchronized void append(AppendRequest request, Consumer<AppendResult> listener) {
    if (isBusy) {
      mailbox.add(() -> appendNow(request, listener));
    } else {
      appendNow(request, listener);
    }
  }

  private void appendNow(AppendRequest request, Consumer<AppendResult> listener) {
    lastAccount = request.account();
    lastTimeoutMs = request.timeoutMs();
    if (role != Role.LEADER) {
      listener.accept(failed(ErrorCode.NOT_LEADER_OR_FOLLOWER));
    } else if (request.expectedLeaderEpoch() != AppendRequest.ANY_EPOCH
        && request.expectedLeaderEpoch() != leaderEpoch) {
      listener.accept(failed(ErrorCode.FENCED_LEADER_EPOCH));
    } else if (refuseWith != ErrorCode.NONE) {
      listener.accept(failed(refuseWith));
    } else if (request.batches().buffer().remaining() > config.segmentBytes()) {
      listener.accept(failed(ErrorCode.RECORD_LIST_TOO_LARGE));
    } else {
      long baseOffset = logEnd;
      add(request.batches().buffer());
      if (held) {
        unanswered.add(new Unanswered(baseOffset, listener));
        Runnable onStored = request.onStored();
        if (onStored != null) {
          onStored.run();
        }
      } else {
        highWatermark = logEnd;
        listener.accept(stored(baseOffset));
      }
    }
  }

  synchronized int lastTimeoutMs() {
    return lastTimeoutMs;
  }

  private AppendResult stored(long baseOffset) {
    return new AppendResult(ErrorCode.NONE, null, baseOffset, -1, 0, leaderEpoch, null, null);
  }

  private AppendResult failed(ErrorCode error) {
    return new AppendResult(error, null, -1, -1, -1, leaderEpoch, null, null);
  }

  @Override
  public synchronized Waiter awaitProgress(
      long seenEndOffset, boolean readCommitted, Runnable listener) {
    waiters.add(listener);
    return () -> {};
  }

  private void wake() {
    List<Runnable> all = List.copyOf(waiters);
    waiters.clear();
    all.forEach(Runnable::run);
  }

  @Override
  public CompletionStage<DeleteRecordsResult> deleteRecords(long beforeOffset) {
    throw new UnsupportedOperationException();
  }

  @Override
  public @Nullable VerificationGuard verificationGuard(
      String account, long producerId, short producerEpoch, int baseSequence, boolean adds) {
    return null;
  }

  @Override
  public CompletionStage<List<ProducerListing>> producers() {
    throw new UnsupportedOperationException();
  }

  @Override
  public OptionalLong followerEnd(BrokerId follower) {
    return OptionalLong.empty();
  }

  /** The log at one moment; reads return one batch each. */
  private record View(
      List<ByteBuffer> batches, long highWatermark, long logEndOffset, long sizeInBytes)
      implements LogView {
    @Override
    public long logStartOffset() {
      return 0;
    }

    @Override
    public long lastStableOffset() {
      return highWatermark;
    }

    @Override
    public LogRead read(long offset, int maxBytes, boolean atLeastOneBatch, long upToOffset) {
      for (ByteBuffer batch : batches) {
        RecordBatch header = RecordBatch.at(batch, 0);
        if (header.nextOffset() > offset && header.lastOffset() < upToOffset) {
          return new LogRead(new MemoryRecordsSlice(batch), offset, header.nextOffset());
        }
      }
      return LogRead.empty(offset);
    }

    @Override
    public boolean mayBlock(long offset) {
      return false;
    }

    @Override
    public void readAhead(long offset, int maxBytes) {}

    @Override
    public List<AbortedTransaction> abortedTransactions(long fromOffset, long upToOffset) {
      return List.of();
    }

    @Override
    public Optional<TimestampAndOffset> offsetForTimestamp(long timestampMs) {
      return Optional.empty();
    }

    @Override
    public Optional<TimestampAndOffset> maxTimestampOffset() {
      return Optional.empty();
    }

    @Override
    public OffsetAndEpoch endOffsetFor(int leaderEpoch) {
      throw new UnsupportedOperationException();
    }

    @Override
    public int epochAt(long offset) {
      return 0;
    }

    @Override
    public int latestEpoch() {
      return 0;
    }

    @Override
    public int segmentCount() {
      return 1;
    }
  }

  @Override
  public <E extends RoleExtension, T> CompletionStage<T> askLeader(
      Class<E> extension, Function<E, CompletionStage<T>> question) {
    throw new UnsupportedOperationException();
  }
}
