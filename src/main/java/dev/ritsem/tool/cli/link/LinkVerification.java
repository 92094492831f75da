package dev.ritsem.tool.cli.link;

import dev.ritsem.client.admin.LinkDescription.MirrorPartition;
import dev.ritsem.client.admin.MirrorVerification;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.output.JsonObject;
import dev.ritsem.tool.cli.output.Plural;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidRequestException;

/** A comparison of a link's mirrors with their sources, which can be continued later. */
final class LinkVerification {
  private static final Duration NOTICE_INTERVAL = Duration.ofSeconds(2);

  private final ClusterSession cluster;
  private final String link;
  private final Map<TopicPartition, MirrorVerification> last = new LinkedHashMap<>();
  private final Map<String, String> refusals = new TreeMap<>();
  private long equalBatches;
  private long compactedBatches;
  private long noticedNanos = System.nanoTime();

  LinkVerification(ClusterSession cluster, String link) {
    this.cluster = cluster;
    this.link = link;
  }

  /** Compares what the mirrors have got since the last time. */
  void proceed() {
    List<MirrorPartition> partitions = LinkStatus.require(cluster, link).partitions();
    for (int done = 0; done < partitions.size(); done++) {
      TopicPartition partition = partitions.get(done).partition();
      try {
        MirrorVerification step = step(partition);
        long end = step.mirrorEnd();
        while (!step.differs() && step.nextOffset() < Math.min(end, step.mirrorEnd())) {
          notice(done, partitions.size());
          step = step(partition);
        }
      } catch (InvalidRequestException e) {
        refusals.putIfAbsent(
            partition.topic(),
            "%s cannot be compared: %s".formatted(partition.topic(), e.getMessage()));
      }
      notice(done + 1, partitions.size());
    }
  }

  private MirrorVerification step(TopicPartition partition) {
    MirrorVerification before = last.get(partition);
    long offset = before == null ? 0 : before.nextOffset();
    MirrorVerification step = cluster.awaitRetried(cluster.admin().verifyMirror(partition, offset));
    last.put(partition, step);
    equalBatches += step.equalBatches();
    compactedBatches += step.compactedBatches();
    return step;
  }

  private void notice(int done, int all) {
    if (System.nanoTime() - noticedNanos > NOTICE_INTERVAL.toNanos()) {
      noticedNanos = System.nanoTime();
      cluster.notice(
          "Compared %s of %s, with %s batches."
              .formatted(done, Plural.of(all, "partition"), equalBatches + compactedBatches));
    }
  }

  /** One sentence for each partition that differs, and each topic that cannot be compared. */
  List<String> differences() {
    return Stream.concat(
            last.entrySet().stream()
                .filter(one -> one.getValue().differs())
                .map(one -> describe(one.getKey(), one.getValue())),
            refusals.values().stream())
        .toList();
  }

  private static String describe(TopicPartition partition, MirrorVerification step) {
    return step.nextOffset() < step.sourceEnd()
        ? "%s differs from its source at offset %s.".formatted(partition, step.nextOffset())
        : "%s ends at offset %s, but its source at %s."
            .formatted(partition, step.mirrorEnd(), step.sourceEnd());
  }

  private long lagRecords() {
    return last.values().stream()
        .mapToLong(step -> Math.max(0, step.sourceEnd() - step.mirrorEnd()))
        .sum();
  }

  String summary() {
    List<String> sentences = new ArrayList<>();
    sentences.add(
        "Batches that are equal in every byte: %s in %s."
            .formatted(equalBatches, Plural.of(last.size(), "partition")));
    if (compactedBatches > 0) {
      sentences.add(
          "Not compared, because each side compacts on its own: %s.".formatted(compactedBatches));
    }
    if (lagRecords() > 0) {
      sentences.add("Not copied yet: %s.".formatted(Plural.of(lagRecords(), "offset")));
    }
    return String.join(" ", sentences);
  }

  JsonObject json() {
    return new JsonObject()
        .with("link", link)
        .with("partitions", last.size())
        .with("equalBatches", equalBatches)
        .with("compactedBatches", compactedBatches)
        .with("lagRecords", lagRecords())
        .with("differences", differences());
  }
}
