package dev.ritsem.broker.replication.replica;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.MemoryUse;
import dev.ritsem.broker.log.ClosedLog;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.producer.ProducerListing;
import dev.ritsem.broker.replication.role.AppendRequest;
import dev.ritsem.broker.replication.role.AppendRequest.Requester;
import dev.ritsem.wire.record.RecordBatch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The charges for the producers and the segments of one log. The log does not know who has added
 * them, so all accounts shrink in proportion when some expire. An idle log keeps its charges,
 * because any consumer can open it. Used by the log's owner, and by the supervisor while there is
 * none.
 */
final class LogMemory {
  private static final long PRODUCER_BYTES = 350;
  private static final long SEGMENT_BYTES = 2_500;

  /** The index blocks that readers bring into memory for a local segment. */
  private static final long INDEX_BYTES_MAX = 12_500;

  /** If each of the smallest batches is indexed. */
  private static final long RECORD_BYTES_PER_INDEX_BYTE = 3;

  private final MemoryBudget budget;
  private final Counted producers = new Counted(MemoryUse.PRODUCERS, PRODUCER_BYTES);
  private final Counted segments = new Counted(MemoryUse.SEGMENTS, SEGMENT_BYTES);

  /** Producers that have only markers. The user that writes the first record of one pays for it. */
  private final Counted withoutRecords = new Counted(MemoryUse.PRODUCERS, PRODUCER_BYTES);

  private String lastWriter = MemoryBudget.NODE;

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

    Optional<MemoryBudget.Refusal> admit(
        boolean addsOne, String account, Supplier<List<BrokerId>> followers) {
      return addsOne ? budget.admit(account, use, bytesEach, followers.get()) : Optional.empty();
    }

    void follow(int count, String account) {
      if (count > known) {
        MemoryBudget.Charge charge =
            byAccount.computeIfAbsent(account, first -> budget.charge(first, use));
        charge.resize(charge.bytes() + (count - known) * bytesEach);
      } else if (count < known) {
        byAccount.values().forEach(charge -> charge.resize(charge.bytes() * count / known));
        byAccount.values().removeIf(charge -> charge.bytes() == 0);
      }
      known = count;
    }
  }

  LogMemory(MemoryBudget budget) {
    this.budget = budget;
  }

  /** Decides whether an append may add a producer or a segment; empty if it may. */
  Optional<MemoryBudget.Refusal> admit(
      AppendRequest request, Log log, Supplier<List<BrokerId>> followers) {
    log.footprint().memoryIsShort(budget.isShort());
    String account = accountOf(request);
    // The client does not decide when a coordinator's log rolls.
    boolean addsSegment =
        request.requester() != Requester.COORDINATOR
            && log.footprint().wouldRollEarly(request.batches());
    return admitProducer(request, log, followers)
        .or(() -> segments.admit(addsSegment, account, followers));
  }

  private Optional<MemoryBudget.Refusal> admitProducer(
      AppendRequest request, Log log, Supplier<List<BrokerId>> followers) {
    String account = request.account();
    if (account == null) {
      return Optional.empty();
    }
    RecordBatch first = request.firstBatch();
    return log.producers().isResumed(first)
        ? budget.admitInUse(account, MemoryUse.PRODUCERS, PRODUCER_BYTES)
        : producers.admit(log.producers().isNew(first), account, followers);
  }

  private static String accountOf(AppendRequest request) {
    return Objects.requireNonNullElse(request.account(), MemoryBudget.NODE);
  }

  /** The log was opened or truncated. Its files also have producers that had expired early. */
  void restored(Log log) {
    replayed(log);
    log.producers().expireEarly(/* isCrowded= */ budget.isOverfull());
    follow(log);
  }

  /** The log has replicated records. */
  void replayed(Log log) {
    lastWriter = MemoryBudget.NODE;
    follow(log);
  }

  void appended(AppendRequest request, Log log) {
    lastWriter = accountOf(request);
    follow(log);
  }

  /** What has been added since, such as a remote segment, is charged to the last writer. */
  void follow(Log log) {
    log.producers().shed(budget::isCrowded);
    int onlyMarkers = log.producers().countWithoutRecords();
    withoutRecords.follow(onlyMarkers, MemoryBudget.NODE);
    producers.follow(log.footprint().producerCount() - onlyMarkers, lastWriter);
    followSegments(
        log.footprint().segmentsInMemory(),
        log.published().segmentCount(),
        log.published().sizeInBytes());
    log.footprint().memoryIsShort(budget.isShort());
  }

  /** The first segment is a part of the replica's own charge. */
  private void followSegments(int all, int local, long localBytes) {
    long indexBytes =
        Math.min((local - 1) * INDEX_BYTES_MAX, localBytes / RECORD_BYTES_PER_INDEX_BYTE);
    segments.follow(all - 1 + (int) (indexBytes / SEGMENT_BYTES), lastWriter);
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
      followSegments(log.segmentCount(), log.segmentCount(), log.sizeInBytes());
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
    releaseProducers();
    segments.follow(0, MemoryBudget.NODE);
  }
}
