package dev.ritsem.broker.replication.hosting;

import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.DeletedTopicRequest.PartitionInEpoch;
import dev.ritsem.broker.metadata.topic.DeletedTopicRequest.SettleDeletions;
import dev.ritsem.broker.metadata.topic.PartitionRef;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.replication.PartitionView;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.broker.replication.healing.SelfHealing;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the controller which undeleted partitions no longer need their {@link PartitionDeletion}.
 */
final class SettledDeletions {
  private static final Logger logger = LoggerFactory.getLogger(SettledDeletions.class);
  private static final int PARTITIONS_PER_REPORT_MAX = 10_000;

  private SettledDeletions() {}

  /** Reports the partitions that this broker leads. The next call repeats a report that fails. */
  static void report(ReplicaSupervisor.Parts parts, ClusterImage image) {
    List<PartitionInEpoch> settled =
        parts.registry().all().stream()
            .flatMap(replica ->
                settled(replica, SelfHealing.Parts.registration(image, replica.id(), parts.self()))
                    .stream())
            .limit(PARTITIONS_PER_REPORT_MAX)
            .toList();
    if (!settled.isEmpty()) {
      Callbacks.onComplete(
          parts.controller().ask(new SettleDeletions(settled)),
          (changed, failure) -> {
            if (failure != null) {
              logger.info(
                  "Cannot report the transactions of undeleted topics as ended; retrying: {}",
                  failure.toString());
            }
          });
    }
  }

  private static Optional<PartitionInEpoch> settled(
      ReplicaHandle replica, @Nullable PartitionRegistration registration) {
    if (registration == null || registration.deletion().isSettled()) {
      return Optional.empty();
    }
    PartitionView view = replica.view();
    LogView log = view.log();
    // A transaction whose records are deleted holds the last stable offset at the log start offset.
    boolean areAllEnded =
        log != null
            && (replica.isIdle()
                || (log.lastStableOffset() >= view.epochStart()
                    && log.lastStableOffset() > log.logStartOffset()));
    return view.role() == Role.LEADER
            && view.leaderEpoch() == registration.leaderEpoch()
            && areAllEnded
        ? Optional.of(
            new PartitionInEpoch(
                new PartitionRef(replica.id().topicId(), replica.id().partition()),
                view.leaderEpoch()))
        : Optional.empty();
  }
}
