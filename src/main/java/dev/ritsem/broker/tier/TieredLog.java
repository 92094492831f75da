package dev.ritsem.broker.tier;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.broker.log.index.AbortedTransaction;
import dev.ritsem.broker.log.producer.ProducerState;
import dev.ritsem.broker.log.read.LogRead;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.log.read.RemoteLog;
import dev.ritsem.broker.log.read.RemoteLog.Verification;
import dev.ritsem.broker.log.read.RemoteLogState;
import dev.ritsem.broker.log.read.TimestampAndOffset;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.PartitionView;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.wire.protocol.WireIds;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.jspecify.annotations.Nullable;

/** The remote records of one partition, for the readers of its log. */
final class TieredLog implements RemoteLog {
  private final Partition partition;
  private final TopicIdPartition name;
  private final RemoteReader reader;
  private final RemoteTimeSearches searches;
  private final ObjectScans scans;
  private final RemoteScrubber scrubber;
  private final DeletionCheck deletionCheck;
  private final IntSupplier waitMsMax;
  private final int tieredEpoch;

  /** Null while the metadata is not loaded. */
  private volatile @Nullable RemoteSegments segments;

  private volatile long highestEndOffset;

  /** All segments of this tiered epoch, in any state. Written before {@link #segments}. */
  private volatile List<RemoteLogSegmentMetadata> listed = List.of();

  private volatile @Nullable Failure lastFailure;

  private volatile Supplier<RemoteLogState> state = () -> RemoteLogState.NONE;

  private record Failure(long offset, Throwable cause) {}

  /**
   * @param waitMsMax how long a response to a consumer waits for records
   * @param tieredEpoch of the topic
   */
  TieredLog(
      Partition partition,
      RemoteReader reader,
      RemoteTimeSearches searches,
      DeletionCheck.Services checks,
      RemoteScrubber scrubber,
      IntSupplier waitMsMax,
      int tieredEpoch) {
    this.partition = partition;
    this.name =
        new TopicIdPartition(
            WireIds.uuid(partition.id().topicId()),
            partition.id().partition(),
            partition.id().topic());
    this.scans = checks.scans();
    this.scrubber = scrubber;
    this.reader = reader;
    this.searches = searches;
    this.waitMsMax = waitMsMax;
    this.tieredEpoch = tieredEpoch;
    this.deletionCheck = new DeletionCheck(checks, this);
  }

  TopicIdPartition name() {
    return name;
  }

  /**
   * Replaces the segments.
   *
   * @param known those that the metadata has for this tiered epoch
   */
  synchronized RemoteSegments changed(List<RemoteLogSegmentMetadata> known, LogView log) {
    scans.retain(name, known);
    RemoteSegments now = RemoteSegments.of(known, log).withDamage(scans.damageIn(name), log);
    highestEndOffset = Math.max(highestEndOffset, now.endOffset());
    listed = known;
    segments = now;
    return now;
  }

  /**
   * Applies what scans have found. From now on no local record is deleted whose copy is damaged.
   */
  synchronized void updateDamage() {
    RemoteSegments known = segments;
    LogView log = partition.view().log();
    if (known != null && log != null) {
      segments = known.withDamage(scans.damageIn(name), log);
    }
  }

  /** Null while the metadata is not loaded. */
  @Nullable RemoteSegments segments() {
    return segments;
  }

  /** Null while the metadata is not loaded, or the replica is offline. */
  @Nullable CopiesOfRange copiesOf(OffsetRange local) {
    LogView log = partition.view().log();
    return segments == null || log == null
        ? null
        : new CopiesOfRange(local, log, listed, scans.damageIn(name));
  }

  @Override
  public int segmentCount() {
    return listed.size();
  }

  DeletionCheck deletionCheck() {
    return deletionCheck;
  }

  /**
   * The objects that this node scrubs: a follower only those that it could upload again, and an
   * offline replica none, because it does not learn of deletions.
   */
  List<RemoteLogSegmentMetadata> scrubbed(RemoteSegments known) {
    PartitionView view = partition.view();
    LogView log = view.log();
    if (log == null) {
      return List.of();
    }
    return view.role() == Role.LEADER
        ? known.all()
        : known.all().stream().filter(one -> one.endOffset() >= log.localLogStartOffset()).toList();
  }

  /** Sets what knows how far the copy is. */
  void describedBy(Supplier<RemoteLogState> copies) {
    state = copies;
  }

  @Override
  public int tieredEpoch() {
    return tieredEpoch;
  }

  @Override
  public RemoteLogState state() {
    return state.get();
  }

  @Override
  public long endOffset() {
    RemoteSegments known = segments;
    return known == null ? 0 : known.endOffset();
  }

  @Override
  public long verifiedUpTo(OffsetRange local) {
    return deletionCheck.verifiedUpTo(local);
  }

  @Override
  public long highestEndOffset() {
    return highestEndOffset;
  }

  @Override
  public int endEpoch() {
    RemoteSegments known = segments;
    return known == null ? -1 : known.endEpoch();
  }

  @Override
  public LogRead read(long offset, int maxBytes, boolean atLeastOneBatch, long upToOffset) {
    RemoteSegments known = loaded();
    RemoteLogSegmentMetadata segment = segmentWith(known, offset);
    LogView log = partition.view().log();
    if (log == null || !known.isStillOf(log, segment)) {
      throw notKnown();
    }
    long end = Math.min(upToOffset, known.abandonedFrom(segment));
    LogRead read = reader.read(segment, offset, maxBytes, atLeastOneBatch, end);
    if (read != null) {
      return read;
    }
    Failure failure = lastFailure;
    if (failure != null && failure.offset() == offset) {
      lastFailure = null;
      throw new WireException(
          ErrorCode.UNKNOWN_SERVER_ERROR,
          "The remote storage failed: " + failure.cause().getMessage());
    }
    return LogRead.empty(offset);
  }

  @Override
  public CompletionStage<Verification> verify() {
    return scrubber.verify(this);
  }

  /**
   * The segments.
   *
   * @throws WireException REPLICA_NOT_AVAILABLE while the metadata is not loaded
   */
  RemoteSegments loaded() {
    RemoteSegments known = segments;
    if (known == null) {
      throw notKnown();
    }
    return known;
  }

  /** An offset that is not known is an error that clients retry: they must not reset theirs. */
  private static RemoteLogSegmentMetadata segmentWith(RemoteSegments known, long offset) {
    return known.find(offset).orElseThrow(() -> noSegmentWith(offset));
  }

  static WireException noSegmentWith(long offset) {
    return new WireException(
        ErrorCode.REPLICA_NOT_AVAILABLE, "No remote segment contains offset " + offset);
  }

  @Override
  public CompletionStage<Void> fetch(long offset, int maxBytes, boolean readCommitted) {
    int waitMs = waitMsMax.getAsInt();
    long untilNanos = reader.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMs);
    return reader.awaitAtMost(
        readCommitted ? fetchUntil(offset, untilNanos) : fetchOnce(offset), waitMs);
  }

  /** A search for aborted transactions takes further steps while the request waits. */
  private CompletableFuture<Void> fetchUntil(long offset, long untilNanos) {
    CompletableFuture<Void> ended = fetchOnce(offset);
    return ended.thenCompose(done ->
        isSearchingAborted(offset) && reader.nanoTime() - untilNanos < 0
            ? fetchUntil(offset, untilNanos)
            : ended);
  }

  private CompletableFuture<Void> fetchOnce(long offset) {
    RemoteSegments known = segments;
    RemoteLogSegmentMetadata segment = known == null ? null : known.find(offset).orElse(null);
    if (known == null || segment == null) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> download = reader.fetch(this::loaded, segment, offset);
    return download.handle((part, failure) -> {
      if (failure != null) {
        updateDamage();
      }
      lastFailure = failure == null ? null : new Failure(offset, CompletionCause.of(failure));
      return (Void) null;
    });
  }

  @Override
  public boolean isSearchingAborted(long offset) {
    RemoteSegments known = segments;
    Failure failure = lastFailure;
    return known != null
        && (failure == null || failure.offset() != offset)
        && known.find(offset).filter(one -> reader.isSearching(known, one, offset)).isPresent();
  }

  @Override
  public List<AbortedTransaction> abortedTransactions(
      long fromOffset, long upToOffset, long localOffset) {
    RemoteSegments copied = loaded();
    List<AbortedTransaction> known =
        reader.aborted(
            copied,
            segmentWith(copied, fromOffset),
            new OffsetRange(fromOffset, upToOffset),
            localOffset);
    if (known == null) {
      throw new WireException(
          ErrorCode.REPLICA_NOT_AVAILABLE,
          "The aborted transactions must be reloaded from remote storage");
    }
    return known.stream()
        .filter(one -> one.lastOffset() >= fromOffset && one.firstOffset() < upToOffset)
        .toList();
  }

  @Override
  public CompletionStage<Optional<TimestampAndOffset>> firstAtOrAfter(
      long timestampMs, OffsetRange notLocal, int limitMs) {
    return segments == null
        ? CompletableFuture.failedFuture(notKnown())
        : searches.firstAtOrAfter(name.topic(), this::loaded, timestampMs, notLocal, limitMs);
  }

  @Override
  public CompletionStage<List<ProducerState>> producersBefore(long offset, long expirationMs) {
    RemoteSegments known = segments;
    RemoteLogSegmentMetadata segment = known == null ? null : known.find(offset - 1).orElse(null);
    return known == null || segment == null
        ? CompletableFuture.failedFuture(notKnown())
        : reader.producersBefore(this::loaded, segment, offset, expirationMs);
  }

  private static WireException notKnown() {
    return new WireException(
        ErrorCode.REPLICA_NOT_AVAILABLE, "The remote segment metadata is not loaded yet");
  }
}
