package dev.ritsem.broker.server.share;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.share.DeliveryState;
import dev.ritsem.broker.coordinator.share.ShareState;
import dev.ritsem.broker.coordinator.share.StateBatch;
import dev.ritsem.broker.server.share.KeyOrder.RecordKey;
import dev.ritsem.broker.server.share.SharePartitionCore.Acknowledged;
import dev.ritsem.broker.server.share.SharePartitionCore.Write;
import dev.ritsem.testing.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * One share partition with its members, its leaders and the stored state, in one thread. Writes are
 * slow, fail, or are stored without a response; leaders are replaced and may go on writing; locks
 * time out; sessions end. The rules are:
 *
 * <ul>
 *   <li>Only the member that has a record can settle it.
 *   <li>A record whose acceptance was confirmed is never delivered again.
 *   <li>Delivery counts only rise while a leader stays, and never pass the limit.
 *   <li>In a group that is ordered by key, no record is delivered after a later one with its key.
 *   <li>At the end all records are settled. In a group with a dead-letter topic, each one was
 *       accepted or is in that topic.
 * </ul>
 */
final class ShareSimulation {
  private static final int STEPS = 600;
  private static final int LOCK_MS = 1_000;

  private final Random random;
  private final ShareMutation mutation;
  private final ShareLimits limits;
  private final List<LogBatch> log = new ArrayList<>();
  private final Set<Long> consumable = new HashSet<>();

  /** The key of each record that has one. */
  private final Map<Long, Integer> keys = new HashMap<>();

  /** The newest delivered record of each key. */
  private final Map<Integer, Long> newest = new HashMap<>();

  private final Set<Long> confirmed = new HashSet<>();
  private final Set<Long> accepted = new HashSet<>();
  private final Set<Long> deadLetters = new HashSet<>();
  private final List<Holding> holdings = new ArrayList<>();
  private long nowMs;
  private boolean isCalm;

  /** The stored state, as the share coordinator has it. */
  private ShareState stored = new ShareState(1, 0, 0, ShareState.NO_COUNT, List.of());

  private Leader leader;

  /** What a member has received and not settled yet. */
  private record Holding(Leader from, String member, AcquiredRange range) {}

  /** An acknowledgement whose response waits for a write. */
  private record Waiting(long write, Runnable confirm) {}

  /** A leader of the partition in one epoch. */
  private final class Leader {
    private final int epoch;
    private final SharePartitionCore core;
    private final List<Waiting> waiting = new ArrayList<>();
    private final Map<Long, Integer> counts = new HashMap<>();

    /** The member of the last delivery of each record. */
    private final Map<Long, String> holders = new HashMap<>();

    private @Nullable Write write;

    /** The letters that were sent; the leader may fail before it knows that they are written. */
    private List<GivenUpRecord> sentLetters = List.of();

    Leader(int epoch) {
      this.epoch = epoch;
      stored = new ShareState(1, epoch, stored.startOffset(), 0, stored.batches());
      this.core = new SharePartitionCore(stored, stored.startOffset(), logEnd(), limits);
    }

    void fetch(String member) {
      if (!core.mayAcquire()) {
        return;
      }
      long from = core.nextFetchOffset();
      List<LogBatch> read =
          log.stream()
              .filter(one -> one.lastOffset() >= from)
              .limit(1 + random.nextInt(4))
              .toList();
      AcquireRequest request =
          new AcquireRequest(
              member, 1 + random.nextInt(20), 1 + random.nextInt(20), random.nextBoolean());
      List<AcquiredRange> acquired = core.acquire(request, from, new Read(read), nowMs);
      long count = 0;
      for (AcquiredRange range : acquired) {
        count += range.lastOffset() - range.firstOffset() + 1;
        for (long offset = range.firstOffset(); offset <= range.lastOffset(); offset++) {
          delivered(offset, range.deliveryCount(), member);
        }
        holdings.add(new Holding(this, member, range));
      }
      if (request.isStrict()) {
        assertThat(count).as("the strict limit").isLessThanOrEqualTo(request.maxRecords());
      }
    }

    private void delivered(long offset, int count, String member) {
      assertThat(consumable.contains(offset)).as("record %d is for consumers", offset).isTrue();
      assertThat(confirmed.contains(offset)).as("confirmed record %d again", offset).isFalse();
      assertThat(count).isLessThanOrEqualTo(limits.deliveryCountLimit());
      Integer before = counts.put(offset, count);
      assertThat(before == null || before < count).as("the delivery count rises").isTrue();
      holders.put(offset, member);
      Integer key = keys.get(offset);
      if (key != null && limits.isOrderedByKey()) {
        Long newer = newest.put(key, offset);
        assertThat(newer == null || newer <= offset)
            .as("record %d of key %s is delivered after record %s", offset, key, newer)
            .isTrue();
      }
    }

    void acknowledge(Holding holding) {
      AcquiredRange range = holding.range();
      long first = range.firstOffset();
      long last = first + random.nextInt((int) (range.lastOffset() - first + 1));
      List<AcknowledgeType> types = new ArrayList<>();
      if (random.nextBoolean()) {
        types.add(type());
      } else {
        for (long offset = first; offset <= last; offset++) {
          types.add(type());
        }
      }
      AcknowledgedRange acknowledged = new AcknowledgedRange(first, last, types);
      String member =
          mutation == ShareMutation.IGNORE_MEMBER ? holder(first, holding) : holding.member();
      long startBefore = core.startOffset();
      Acknowledged result = core.acknowledge(member, List.of(acknowledged), nowMs);
      if (last < range.lastOffset()
          && types.stream().noneMatch(type -> type == AcknowledgeType.RENEW)) {
        holdings.add(
            new Holding(
                this,
                holding.member(),
                new AcquiredRange(last + 1, range.lastOffset(), range.deliveryCount())));
      }
      if (result.error() != ErrorCode.NONE || last < startBefore) {
        return;
      }
      for (long offset = Math.max(first, startBefore); offset <= last; offset++) {
        if (acknowledged.typeOf(offset) == AcknowledgeType.ACCEPT) {
          accepted.add(offset);
        }
        assertThat(holders.get(offset))
            .as("member that settles %d", offset)
            .isEqualTo(holding.member());
      }
      Runnable confirm =
          () -> {
            for (long offset = first; offset <= last; offset++) {
              switch (acknowledged.typeOf(offset)) {
                case ACCEPT, REJECT -> confirmed.add(offset);
                case GAP, RELEASE, RENEW -> {}
              }
            }
          };
      if (result.write() == SharePartitionCore.NO_WRITE
          || mutation == ShareMutation.ANSWER_BEFORE_WRITE) {
        confirm.run();
      } else {
        waiting.add(new Waiting(result.write(), confirm));
      }
    }

    private String holder(long offset, Holding otherwise) {
      return core.inFlight().stream()
          .filter(one -> one.first <= offset && offset <= one.last && one.memberId != null)
          .findFirst()
          .map(one -> String.valueOf(one.memberId))
          .orElse(otherwise.member());
    }

    void write() {
      if (write == null && core.hasWrite()) {
        write = core.takeWrite();
      } else if (write != null) {
        boolean isFenced =
            epoch < stored.leaderEpoch() && mutation != ShareMutation.ACCEPT_OLD_LEADERS;
        boolean arrives = !isFenced && (isCalm || random.nextInt(10) > 1);
        boolean isAnswered = arrives && (isCalm || random.nextInt(10) > 0);
        if (arrives) {
          apply(write);
        }
        write = null;
        long number = core.written(isAnswered || mutation == ShareMutation.FORGET_FAILED_WRITES);
        if (isAnswered || mutation == ShareMutation.FORGET_FAILED_WRITES) {
          waiting.stream().filter(one -> one.write() <= number).forEach(one -> one.confirm().run());
          waiting.removeIf(one -> one.write() <= number);
        }
      }
    }

    void sendDeadLetters() {
      core.archive(sentLetters);
      sentLetters = core.deadLetters(1 + random.nextInt(20));
      if (mutation != ShareMutation.ARCHIVE_AT_ONCE) {
        sentLetters.forEach(letter -> deadLetters.add(letter.offset()));
      }
    }

    private void apply(Write change) {
      stored =
          stored.after(
              epoch, change.startOffset(), change.deliveryCompleteCount(), change.batches());
      for (StateBatch batch : stored.batches()) {
        assertThat(batch.state()).isNotEqualTo(DeliveryState.ACQUIRED);
      }
    }
  }

  /**
   * What happened in a run.
   *
   * @param accepted records
   * @param deadLetters records in the dead-letter topic
   * @param leaders of the partition
   */
  record Summary(int accepted, int deadLetters, int leaders) {}

  ShareSimulation(long seed, ShareMutation mutation) {
    this.random = Seeds.random(seed);
    this.mutation = mutation;
    this.limits =
        new ShareLimits(
            LOCK_MS,
            2 + random.nextInt(5),
            10 + random.nextInt(60),
            random.nextBoolean(),
            random.nextBoolean());
    this.leader = new Leader(1);
  }

  private long logEnd() {
    return log.isEmpty() ? 0 : log.getLast().lastOffset() + 1;
  }

  /** Batches of the log with their keys. */
  private final class Read implements LogBatches {
    private final List<LogBatch> batches;

    Read(List<LogBatch> batches) {
      this.batches = batches;
    }

    @Override
    public Iterator<LogBatch> iterator() {
      return batches.iterator();
    }

    @Override
    public List<RecordKey> keys(LogBatch batch, long from, long end) {
      return LongStream.range(from, end)
          .filter(consumable::contains)
          .mapToObj(offset -> new RecordKey(offset, isMissed(offset) ? null : keys.get(offset)))
          .toList();
    }

    private boolean isMissed(long offset) {
      return mutation == ShareMutation.MISS_KEYS && offset % 10 == 0;
    }
  }

  private AcknowledgeType type() {
    if (isCalm) {
      return AcknowledgeType.ACCEPT;
    }
    int chance = random.nextInt(10);
    return chance < 5 ? AcknowledgeType.ACCEPT : AcknowledgeType.of((byte) (1 + random.nextInt(4)));
  }

  Summary run() {
    for (int step = 0; step < STEPS; step++) {
      nowMs += random.nextInt(50);
      step();
    }
    isCalm = true;
    long end = logEnd();
    for (int step = 0; step < 20_000 && stored.startOffset() < end; step++) {
      nowMs += 100;
      leader.core.releaseExpired(nowMs);
      leader.fetch("m" + random.nextInt(3));
      acknowledgeOne();
      leader.write();
      leader.sendDeadLetters();
    }
    assertThat(stored.startOffset()).as("all records are settled").isEqualTo(end);
    Summary summary = new Summary(accepted.size(), deadLetters.size(), leader.epoch);
    if (limits.hasDeadLetters()) {
      accepted.addAll(deadLetters);
      assertThat(accepted).as("accepted and dead letters").containsAll(consumable);
    }
    return summary;
  }

  private void step() {
    switch (random.nextInt(12)) {
      case 0, 1 -> produce();
      case 2, 3, 4 -> leader.fetch("m" + random.nextInt(3));
      case 5, 6, 7 -> acknowledgeOne();
      case 8 -> leader.write();
      case 9 -> {
        leader.write();
        leader.sendDeadLetters();
      }
      case 10 -> {
        leader.core.releaseExpired(nowMs);
        if (random.nextInt(10) == 0) {
          endSession("m" + random.nextInt(3));
        }
      }
      default -> {
        if (random.nextInt(10) == 0) {
          Leader replaced = leader;
          leader = new Leader(replaced.epoch + 1);
          // It does not know yet that it was replaced.
          replaced.write();
          replaced.write();
        }
      }
    }
  }

  private void endSession(String member) {
    long others = acquired(range -> !range.isHeldBy(member));
    leader.core.releaseAll(member);
    if (acquired(range -> range.isHeldBy(member)) > 0 || acquired(range -> true) != others) {
      throw new AssertionError("the end of a session did not release just what it held");
    }
  }

  private long acquired(Predicate<InFlightRange> which) {
    return leader.core.inFlight().stream()
        .filter(range -> range.state == DeliveryState.ACQUIRED && which.test(range))
        .count();
  }

  private void acknowledgeOne() {
    if (!holdings.isEmpty()) {
      Holding holding = holdings.remove(random.nextInt(holdings.size()));
      if (holding.from() == leader || random.nextBoolean()) {
        holding.from().acknowledge(holding);
      }
    }
  }

  /** Appends a batch; some are control batches, and compaction leaves holes. */
  private void produce() {
    long first = logEnd();
    first += random.nextInt(10) == 0 ? random.nextInt(5) : 0;
    boolean isForConsumers = random.nextInt(6) > 0;
    long last = first + (isForConsumers ? random.nextInt(12) : 0);
    log.add(new LogBatch(first, last, isForConsumers, 0));
    for (long offset = first; isForConsumers && offset <= last; offset++) {
      // Compaction may delete single records of a batch; without an order, members report them.
      if (!limits.isOrderedByKey() || random.nextInt(10) > 0) {
        consumable.add(offset);
      }
      if (random.nextInt(5) > 0) {
        keys.put(offset, random.nextInt(4));
      }
    }
  }
}
