package dev.ritsem.broker.replication.replica;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.MemoryUse;
import dev.ritsem.broker.log.ClosedLog;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.LogFootprint;
import dev.ritsem.broker.log.producer.ProducerListing;
import dev.ritsem.broker.log.producer.ProducerStates;
import dev.ritsem.broker.log.read.RemoteLog;
import dev.ritsem.broker.replication.fetch.FollowerFetchResponse;
import dev.ritsem.broker.replication.role.AppendRequest;
import dev.ritsem.broker.replication.role.AppendRequest.Requester;
import dev.ritsem.broker.replication.role.LeaderAndIsr;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The charges for the producers and the segments of one log. The log does not know who has added
 * them, so all accounts shrink in proportion when some expire. An idle log keeps its charges,
 * because any consumer can open it. Used by the log's owner, and by the supervisor while there is
 * none; tiered storage uses the methods for remote segments.
 */
final class LogMemory {
  /**
   * A producer at its largest: in a transaction, and with the batches of earlier leaders. Nothing
   * that makes it grow can be refused.
   */
  static final long PRODUCER_BYTES = 700;

  /** A producer that has only markers. Its first record is admitted, and charged in full. */
  static final long WITHOUT_RECORDS_BYTES = 350;

  private static final long SEGMENT_BYTES = 2_500;

  private final MemoryBudget budget;
  private final MemoryBudget.Backlog backlog;
  private final Counted producers = new Counted(MemoryUse.PRODUCERS, PRODUCER_BYTES);
  private final Counted segments = new Counted(MemoryUse.SEGMENTS, SEGMENT_BYTES);

  /** Producers that have only markers. The user that writes the first record of one pays for it. */
  private final Counted withoutRecords = new Counted(MemoryUse.PRODUCERS, WITHOUT_RECORDS_BYTES);

  /** Belongs to the timer's thread of tiered storage, which also releases it. */
  private final Counted remote = new Counted(MemoryUse.SEGMENTS, RemoteLog.SEGMENT_HEAP_BYTES);

  private String lastWriter = MemoryBudget.NODE;

  /** Pays for all new segments: the last account that was admitted for one. */
  private volatile String segmentPayer = MemoryBudget.NODE;

  /** Pays for new remote segments: the last account that was admitted for an upload. */
  private volatile String uploadPayer = MemoryBudget.NODE;

  /** The newest timestamp of the producers of an idle log. */
  private long newestProducerMs;

  /** Things of one size. */
  private final class Counted {
    private final MemoryUse use;
    private final long bytesEach;

    /** Without empty charges. */
    private final Map<String, MemoryBudget.Charge> byAccount = new HashMap<>(2);

    private int known;

    Counted(MemoryUse use, long bytesEach) {
      this.use = use;
      this.bytesEach = bytesEach;
    }

    void follow(int count, String account) {
      if (count == known) {
        return;
      }
      long before = admittedBytes();
      if (count > known) {
        MemoryBudget.Charge charge =
            byAccount.computeIfAbsent(account, first -> budget.charge(first, use));
        charge.resize(charge.bytes() + (count - known) * bytesEach);
      } else {
        byAccount.values().forEach(charge -> charge.resize(charge.bytes() * count / known));
        byAccount.values().removeIf(charge -> charge.bytes() == 0);
      }
      known = count;
      long more = admittedBytes() - before;
      if (more != 0) {
        backlog.add(more);
      }
    }

    /** What was replayed or replicated is not this leader's doing. */
    private long admittedBytes() {
      long sum = 0;
      for (Map.Entry<String, MemoryBudget.Charge> one : byAccount.entrySet()) {
        sum += one.getKey().equals(MemoryBudget.NODE) ? 0 : one.getValue().bytes();
      }
      return sum;
    }
  }

  LogMemory(MemoryBudget budget) {
    this.budget = budget;
    this.backlog = budget.backlog();
  }

  /** This node leads the log. Any thread. */
  void leads(BrokerId self, LeaderAndIsr committed) {
    backlog.followersAre(
        committed.replicas().stream().filter(other -> !other.equals(self)).toList(),
        committed.isr());
  }

  /** A follower has fetched at the end of the log, in the ISR or not. Any thread. */
  void caughtUp(BrokerId follower) {
    backlog.caughtUp(follower);
  }

  /** This node does not lead the log. Any thread. */
  void leadsNot() {
    backlog.followersAre(List.of(), List.of());
  }

  /**
   * Whether a follower may append these records now. Its leaders only estimate what it has missed,
   * so an overfull node stops catching up with logs that add many producers. Records that are not
   * committed wait only if memory is exhausted and the follower is behind: a producer may be
   * waiting for them. A node that still opens its logs does not know its room, and assumes none.
   */
  boolean hasRoomFor(FollowerFetchResponse.Records response, Log log) throws IOException {
    boolean isUnknown = budget.areLogsOpening();
    if (!isUnknown && !(budget.isShort() && (budget.isOverfull() || budget.isExhausted()))) {
      return true;
    }
    ByteBuffer batches = response.records().toByteBuffer();
    Set<Long> added = new HashSet<>();
    long from = log.view().logEndOffset();
    long to = from;
    for (int at = batches.position(); RecordBatch.fits(batches, at); ) {
      RecordBatch batch = RecordBatch.at(batches, at);
      if (added.size() <= ProducerStates.FEW && log.producers().isNew(batch)) {
        added.add(batch.producerId());
      }
      to = batch.nextOffset();
      at += batch.sizeInBytes();
    }
    if (added.isEmpty() || log.footprint().producerCount() + added.size() <= ProducerStates.FEW) {
      return true;
    }
    boolean keepsUp = to >= response.logEndOffset() && added.size() <= ProducerStates.FEW;
    return from >= response.highWatermark() && (keepsUp || !(isUnknown || budget.isExhausted()));
  }

  /** Whether the leader of a mirror must wait with a batch, because it brings a new producer. */
  boolean lacksRoomForMirrored(RecordBatch batch, Log log) {
    return budget.isShort()
        && (budget.isOverfull() || budget.isExhausted())
        && log.footprint().producerCount() >= ProducerStates.FEW
        && log.producers().isNew(batch);
  }

  /** Decides whether an append may add a producer or a segment; empty if it may. */
  Optional<MemoryBudget.Refusal> admit(
      AppendRequest request, Log log, Supplier<List<BrokerId>> followers) {
    log.footprint().memoryIsShort(budget.isShort());
    return admitProducer(request, log, followers)
        .or(() -> admitSegment(request, log.footprint(), followers));
  }

  private Optional<MemoryBudget.Refusal> admitSegment(
      AppendRequest request, LogFootprint footprint, Supplier<List<BrokerId>> followers) {
    // The client does not decide when a coordinator's log rolls.
    if (request.requester() == Requester.COORDINATOR) {
      return Optional.empty();
    }
    String account = accountOf(request);
    // The log puts off their segments instead, so that no user can hold back those of another.
    if (request.firstBatch().isDelivered()) {
      segmentPayer =
          footprint.isEarlyToRoll() && footprint.defersRollOfDeliveries() ? segmentPayer : account;
      return Optional.empty();
    }
    if (!footprint.wouldRollEarly(request.batches())) {
      segmentPayer = footprint.isEarlyToRoll() ? segmentPayer : account;
      return Optional.empty();
    }
    long bytes = SEGMENT_BYTES + footprint.indexBytesOfActive();
    Optional<MemoryBudget.Refusal> refusal =
        budget.admit(account, MemoryUse.SEGMENTS, bytes, followers.get());
    if (refusal.isEmpty()) {
      segmentPayer = account;
    }
    return refusal;
  }

  private Optional<MemoryBudget.Refusal> admitProducer(
      AppendRequest request, Log log, Supplier<List<BrokerId>> followers) {
    String account = request.account();
    if (account == null) {
      return Optional.empty();
    }
    RecordBatch first = request.firstBatch();
    if (log.producers().isResumed(first)) {
      return budget.admitInUse(account, MemoryUse.PRODUCERS, PRODUCER_BYTES);
    }
    return log.producers().isNew(first)
        ? budget.admit(account, MemoryUse.PRODUCERS, PRODUCER_BYTES, followers.get())
        : Optional.empty();
  }

  /**
   * Decides whether a segment may be uploaded; empty if it may. Every follower holds each remote
   * segment, although it may have put the records into far fewer local ones. Only tiny segments
   * wait: the upload of others frees much more than it takes, once they are deleted. Any thread.
   */
  Optional<MemoryBudget.Refusal> admitUpload(int sizeInBytes, List<BrokerId> followers) {
    String payer = segmentPayer;
    Optional<MemoryBudget.Refusal> refusal =
        sizeInBytes < LogFootprint.TINY_SEGMENT_BYTES
            ? budget.admitInUse(payer, MemoryUse.SEGMENTS, RemoteLog.SEGMENT_HEAP_BYTES, followers)
            : Optional.empty();
    if (refusal.isEmpty()) {
      uploadPayer = payer;
    }
    return refusal;
  }

  /** The node holds the metadata of so many remote segments. */
  void followRemote(int count) {
    remote.follow(count, uploadPayer);
  }

  private static String accountOf(AppendRequest request) {
    return Objects.requireNonNullElse(request.account(), MemoryBudget.NODE);
  }

  /** The log was opened or truncated. Its files also have producers that had expired early. */
  void restored(Log log) {
    log.footprint().memoryIsCrowdedWhen(budget::isCrowded);
    replayed(log);
    log.producers().expireEarly(/* isCrowded= */ budget.isOverfull());
    follow(log);
  }

  /** The log has replicated records. */
  void replayed(Log log) {
    lastWriter = MemoryBudget.NODE;
    segmentPayer = MemoryBudget.NODE;
    uploadPayer = MemoryBudget.NODE;
    follow(log);
  }

  void appended(AppendRequest request, Log log) {
    lastWriter = accountOf(request);
    follow(log);
  }

  /** Charges what has been added since, and releases what is gone. */
  void follow(Log log) {
    log.producers().shed(budget::isCrowded);
    int onlyMarkers = log.producers().countWithoutRecords();
    withoutRecords.follow(onlyMarkers, MemoryBudget.NODE);
    producers.follow(log.footprint().producerCount() - onlyMarkers, lastWriter);
    followSegments(log.footprint().localSegments(), log.footprint().indexBytes());
    log.footprint().memoryIsShort(budget.isShort());
  }

  /** The first segment is a part of the replica's own charge. */
  private void followSegments(int count, long indexBytes) {
    segments.follow(count - 1 + (int) (indexBytes / SEGMENT_BYTES), segmentPayer);
  }

  /** The log was closed because it is not used. */
  void closed(Log log) {
    newestProducerMs =
        log.producers().listing().stream()
            .mapToLong(ProducerListing::lastTimestamp)
            .max()
            .orElse(0);
  }

  /** The replica is idle. Large segments are not charged: the disk limits their number. */
  void idle(ClosedLog log) {
    if (log.hasSmallSegments()) {
      followSegments(log.segmentCount(), log.indexBytes());
    } else {
      segments.follow(0, MemoryBudget.NODE);
    }
  }

  /** Releases the producers of an idle log if it would be opened without them. */
  void expireIdle(long nowMs, long expirationMs) {
    if (nowMs - newestProducerMs >= expirationMs) {
      releaseProducers();
    }
  }

  private void releaseProducers() {
    producers.follow(0, MemoryBudget.NODE);
    withoutRecords.follow(0, MemoryBudget.NODE);
  }

  /** The replica has ended. */
  void release() {
    leadsNot();
    releaseProducers();
    segments.follow(0, MemoryBudget.NODE);
  }
}
