package dev.ritsem.broker.link;

import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.link.LinksImage.Mirrored;
import dev.ritsem.wire.calls.LinksReport;
import dev.ritsem.wire.calls.LinksReport.Progress;
import dev.ritsem.wire.calls.RitsemCalls;
import dev.ritsem.wire.routing.Responses;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * What the leaders of a link's mirrors report. Those that do not respond are missing.
 *
 * @param askedMs by this broker's clock, which is never compared with theirs
 */
record MirrorReports(long askedMs, Map<TopicPartition, Progress> partitions) {

  /** Asks all active brokers. The stage does not fail. */
  static CompletionStage<MirrorReports> read(String link, RunningLinks.Parts node) {
    long askedMs = node.clock().nowMs();
    List<CompletionStage<Responses<TopicPartition, Progress>>> parts = new ArrayList<>();
    for (BrokerRegistration broker : BrokersImage.of(node.images().current()).active()) {
      parts.add(
          node.brokers()
              .send(
                  broker.id(),
                  ApiKeys.ENVELOPE,
                  RitsemCalls.REPORT_MIRRORS.request(new RitsemCalls.Empty()))
              .thenApply(response ->
                  partitionsOf(
                      link, RitsemCalls.REPORT_MIRRORS.result((EnvelopeResponseData) response)))
              .exceptionally(silent -> new Responses<>(Map.of(), Map.of())));
    }
    return Responses.merged(parts).thenApply(all -> new MirrorReports(askedMs, all.values()));
  }

  private static Responses<TopicPartition, Progress> partitionsOf(String link, LinksReport report) {
    Map<TopicPartition, Progress> found = new HashMap<>();
    report.links().stream()
        .filter(entry -> entry.definition().name().equals(link))
        .flatMap(entry -> entry.partitions().stream())
        .forEach(one -> found.put(new TopicPartition(one.topic(), one.partition()), one));
    return new Responses<>(found, Map.of());
  }

  /**
   * The partitions that do not have the records of a point. An end offset proves nothing, because
   * the source may have replaced records before it. So the source must also have accepted a fetch
   * since.
   */
  List<TopicPartition> behind(RestorePoint point) {
    return point.ends().entrySet().stream()
        .filter(end ->
            highWatermark(end.getKey()) < end.getValue()
                || currentAtMs(end.getKey()) < point.readMs())
        .map(Map.Entry::getKey)
        .toList();
  }

  /** The sum of the offsets that are missing of a point. */
  long lagRecords(RestorePoint point) {
    return point.ends().entrySet().stream()
        .mapToLong(end -> Math.max(0, end.getValue() - highWatermark(end.getKey())))
        .sum();
  }

  /**
   * A time whose records a topic has in all partitions that have not stopped; 0 if none is known.
   */
  long caughtUpAtMs(Mirrored one) {
    Set<Integer> stopped = one.mirror().stoppedPartitions();
    return IntStream.range(0, one.topic().partitions().size())
        .filter(number -> !stopped.contains(number))
        .mapToLong(number -> currentAtMs(new TopicPartition(one.topic().name(), number)))
        .min()
        .orElse(0);
  }

  private long highWatermark(TopicPartition name) {
    Progress progress = partitions.get(name);
    return progress == null ? 0 : Math.max(0, progress.highWatermark());
  }

  private long currentAtMs(TopicPartition name) {
    Progress progress = partitions.get(name);
    return progress != null && progress.lagMs() >= 0 ? askedMs - progress.lagMs() : 0;
  }
}
