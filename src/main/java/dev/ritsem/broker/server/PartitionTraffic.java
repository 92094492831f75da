package dev.ritsem.broker.server;

import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.PartitionView;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.wire.calls.MeasuredLoads.Traffic;
import dev.ritsem.wire.calls.RitsemCalls.TrafficReport;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The traffic of the partitions that this broker leads, for the balancer: means over about five
 * minutes. Thread-safe.
 *
 * <p>Logs have no counter of written bytes, so it is the number of new records times their mean
 * size.
 */
public final class PartitionTraffic {

  private static final double MEAN_MS = TimeUnit.MINUTES.toMillis(5);
  private static final double MS_PER_SECOND = 1_000;

  /** Partitions with less make no difference. */
  private static final double BYTES_PER_SECOND_MIN = 1_000;

  private final Replicas replicas;
  private final Map<TopicPartition, Sample> samples = new HashMap<>();

  /**
   * @param in the mean of written bytes per second until then
   * @param out the mean of those that clients have read
   */
  private record Sample(long endOffset, long readBytes, long timeMs, double in, double out) {}

  public PartitionTraffic(Replicas replicas) {
    this.replicas = replicas;
  }

  /** Takes a sample of all partitions; called about every minute. */
  public synchronized void sample(long nowMs) {
    Map<TopicPartition, Sample> next = new HashMap<>();
    for (Partition partition : replicas.all()) {
      PartitionView view = partition.view();
      LogView log = view.log();
      if (view.role() == Role.LEADER && log != null) {
        TopicPartition id = partition.id().topicPartition();
        next.put(id, next(samples.get(id), partition.readBytes().sum(), log, nowMs));
      }
    }
    samples.clear();
    samples.putAll(next);
  }

  private static Sample next(@Nullable Sample last, long readBytes, LogView log, long nowMs) {
    long end = log.logEndOffset();
    if (last == null || nowMs <= last.timeMs()) {
      return new Sample(end, readBytes, nowMs, 0, 0);
    }
    long records = Math.max(1, end - log.logStartOffset());
    double written = (double) (end - last.endOffset()) * log.sizeInBytes() / records;
    double read = readBytes - last.readBytes();
    double passedMs = nowMs - last.timeMs();
    return new Sample(
        end,
        readBytes,
        nowMs,
        mean(last.in(), written, passedMs),
        mean(last.out(), read, passedMs));
  }

  /** The first traffic counts at once. A log that was truncated has less than before. */
  private static double mean(double before, double bytes, double passedMs) {
    double rate = Math.max(0, bytes) * MS_PER_SECOND / passedMs;
    double weight = before == 0 ? 1 : 1 - Math.exp(-passedMs / MEAN_MS);
    return before + weight * (rate - before);
  }

  /** The traffic of the last samples. */
  public synchronized TrafficReport report() {
    return new TrafficReport(
        samples.entrySet().stream()
            .filter(one -> one.getValue().in() + one.getValue().out() >= BYTES_PER_SECOND_MIN)
            .map(one ->
                new TrafficReport.Entry(
                    one.getKey(), new Traffic(one.getValue().in(), one.getValue().out())))
            .toList());
  }
}
