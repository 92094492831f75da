package dev.ritsem.simulation.invariant;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.LogReport;
import dev.ritsem.broker.metadata.topic.PartitionRecovery;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Without disk faults and unclean elections no broker reports damage, divergence or lost offsets,
 * neither in its log nor to the controller. A follower that has set its log aside because its
 * leader has purged tombstones is short by its own decision, and must report that.
 */
public final class NoFalseAlarms implements Invariant {

  private static final Pattern ALARM =
      Pattern.compile(
          "are damaged|damaged records|lacks the committed|has lost|are lost|accept-data-loss");

  private static final Pattern STARTS_OVER =
      Pattern.compile("(\\S+): the log ends at offset \\d+, and the leader has removed tombstones");

  private static final Pattern MISSES_LOG =
      Pattern.compile("(\\S+)-\\d+: the log has lost offsets 0-");

  private record Replica(BrokerId broker, String partition) {}

  /** These may report a short log until they are in sync again. */
  private final Set<Replica> startedOver = new HashSet<>();

  /**
   * By the names of topics: until it has a newer image, such a broker is right to miss their logs.
   */
  private final Set<Replica> purged = new HashSet<>();

  private boolean lossIsPossible;

  @Override
  public void disksMayLoseData() {
    lossIsPossible = true;
  }

  @Override
  public void segmentsAltered(CommittedLog log) {
    lossIsPossible = true;
  }

  @Override
  public void startsWithPurged(BrokerId broker, String topic) {
    purged.add(new Replica(broker, topic));
  }

  @Override
  public void warned(BrokerId broker, String message) {
    Matcher missesLog = MISSES_LOG.matcher(message);
    if (missesLog.lookingAt() && purged.contains(new Replica(broker, missesLog.group(1)))) {
      return;
    }
    Matcher startsOver = STARTS_OVER.matcher(message);
    if (startsOver.lookingAt()) {
      startedOver.add(new Replica(broker, startsOver.group(1)));
    }
    if (!lossIsPossible && ALARM.matcher(message).find()) {
      throw new Violation(NoFalseAlarms.class, "broker %s warns: %s".formatted(broker, message));
    }
  }

  @Override
  public void metadataCommitted(BrokerId writer, ClusterImage image) {
    if (lossIsPossible) {
      return;
    }
    for (TopicImage topic : TopicsImage.of(image).all()) {
      for (int index = 0; index < topic.partitions().size(); index++) {
        PartitionRecovery recovery = topic.partitions().get(index).recovery();
        String name = topic.name() + "-" + index;
        for (BrokerId inSync : topic.partitions().get(index).isr()) {
          startedOver.remove(new Replica(inSync, name));
        }
        if (recovery.lost() != null
            || recovery.reports().stream().anyMatch(report -> isAlarm(report, name))) {
          throw new Violation(
              NoFalseAlarms.class, "a partition of %s has %s".formatted(topic.name(), recovery));
        }
      }
    }
  }

  private boolean isAlarm(LogReport report, String partition) {
    return startedOver.contains(new Replica(report.broker(), partition)) || doubtsEmptyLog(report)
        ? report.isDamaged() || report.diverged() != null
        : report.isSuspect();
  }

  /**
   * If a crash follows the deletion of all records before that is journaled, nothing tells whether
   * unflushed ones had followed. The replica must ask for a comparison, and claims no lost offsets.
   */
  private static boolean doubtsEmptyLog(LogReport report) {
    return report.requiredEnd() == LogManifest.UNKNOWN_END
        && report.startOffset() > 0
        && report.startOffset() == report.endOffset();
  }
}
