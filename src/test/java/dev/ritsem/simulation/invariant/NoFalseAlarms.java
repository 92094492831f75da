package dev.ritsem.simulation.invariant;

import dev.ritsem.metadata.image.ClusterImage;
import dev.ritsem.metadata.topic.LogReport;
import dev.ritsem.metadata.topic.PartitionRecovery;
import dev.ritsem.metadata.topic.PartitionRegistration;
import dev.ritsem.metadata.topic.TopicImage;
import dev.ritsem.metadata.topic.TopicsImage;
import dev.ritsem.model.BrokerId;
import java.util.regex.Pattern;

/**
 * Without disk faults and unclean elections no broker reports damage, divergence or lost offsets,
 * neither in its log nor to the controller.
 */
public final class NoFalseAlarms implements Invariant {

  private static final Pattern ALARM =
      Pattern.compile(
          "are damaged|damaged records|lacks the committed|has lost|are lost|accept-data-loss");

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
  public void warned(BrokerId broker, String message) {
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
      for (PartitionRegistration partition : topic.partitions()) {
        PartitionRecovery recovery = partition.recovery();
        if (recovery.lost() != null || recovery.reports().stream().anyMatch(LogReport::isSuspect)) {
          throw new Violation(
              NoFalseAlarms.class, "a partition of %s has %s".formatted(topic.name(), recovery));
        }
      }
    }
  }
}
