package dev.ritsem.broker.replication;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.metrics.MetricName;
import dev.ritsem.broker.metrics.MetricTable;
import dev.ritsem.broker.metrics.RateMeter;
import dev.ritsem.wire.calls.IntegrityReport;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.LongAdder;

/** The counters of this broker's verifications and repairs, and its latest repairs. Thread-safe. */
public final class RepairMetrics {

  private static final int REPAIRS_KEPT = 100;

  private final LongAdder verifiedBytes = new LongAdder();
  private final LongAdder damagedRanges = new LongAdder();
  private final LongAdder repairedRanges = new LongAdder();
  private final RateMeter verifiedRate = new RateMeter(verifiedBytes::sum);
  private final RateMeter damagedRate = new RateMeter(damagedRanges::sum);
  private final RateMeter repairedRate = new RateMeter(repairedRanges::sum);

  /** The oldest first. Guarded by this. */
  private final Deque<Repair> latest = new ArrayDeque<>();

  private OptionalLong journalRepairedMs = OptionalLong.empty();
  private volatile List<IntegrityReport.Uncompared> uncompared = List.of();

  /** Damaged offsets that were replaced with an intact copy. */
  public record Repair(TopicPartition partition, OffsetRange offsets, long timeMs) {}

  public void verified(long bytes) {
    verifiedBytes.add(bytes);
  }

  public void foundDamage(long ranges) {
    damagedRanges.add(ranges);
  }

  public synchronized void repaired(Repair repair) {
    repairedRanges.increment();
    latest.add(repair);
    if (latest.size() > REPAIRS_KEPT) {
      latest.remove();
    }
  }

  /** A file of the replica journal, or a replica's state in it, was rebuilt. */
  public synchronized void journalRepaired(long nowMs) {
    damagedRanges.increment();
    repairedRanges.increment();
    journalRepairedMs = OptionalLong.of(nowMs);
  }

  /** Whether the journal was repaired within {@link IntegrityReport#RECENT}. */
  public synchronized boolean hasRepairedJournal(long nowMs) {
    return journalRepairedMs.stream()
        .anyMatch(ms -> nowMs - ms < IntegrityReport.RECENT.toMillis());
  }

  /** The latest repairs within {@link IntegrityReport#RECENT}, the oldest first. */
  public synchronized List<Repair> recent(long nowMs) {
    return latest.stream()
        .filter(one -> nowMs - one.timeMs() < IntegrityReport.RECENT.toMillis())
        .toList();
  }

  /** The offsets of a partition that were repaired from a time on, as far as they are kept. */
  public synchronized List<OffsetRange> repairedSince(TopicPartition partition, long timeMs) {
    return latest.stream()
        .filter(one -> one.partition().equals(partition) && one.timeMs() >= timeMs)
        .map(Repair::offsets)
        .toList();
  }

  /** The partitions whose replicas this broker has been unable to compare for long. */
  public List<IntegrityReport.Uncompared> uncompared() {
    return uncompared;
  }

  public void setUncompared(List<IntegrityReport.Uncompared> overdue) {
    uncompared = List.copyOf(overdue);
  }

  void sample(long nanoTime) {
    verifiedRate.sample(nanoTime);
    damagedRate.sample(nanoTime);
    repairedRate.sample(nanoTime);
  }

  MetricTable<RepairMetrics> table() {
    return MetricTable.ofOne(this)
        .meter(bean("VerifiedBytesPerSec"), one -> one.verifiedRate)
        .meter(bean("DamagedRangesPerSec"), one -> one.damagedRate)
        .meter(bean("RepairedRangesPerSec"), one -> one.repairedRate);
  }

  static MetricName bean(String name) {
    return MetricName.of("ritsem.log", "Integrity", "Value").tagged("name", name);
  }
}
