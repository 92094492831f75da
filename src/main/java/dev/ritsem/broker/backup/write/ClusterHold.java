package dev.ritsem.broker.backup.write;

import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.backup.BackupThreads;
import dev.ritsem.broker.backup.ClusterSnapshot.SavedTopic;
import dev.ritsem.broker.backup.ClusterTopology;
import dev.ritsem.wire.calls.BackupMessages.CommitHold;
import dev.ritsem.wire.calls.BackupMessages.HoldReport;
import dev.ritsem.wire.calls.RitsemCall;
import dev.ritsem.wire.calls.RitsemCalls;
import dev.ritsem.wire.routing.ClusterClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * The commits of all brokers, held while a restore point is read. Brokers end a hold by themselves,
 * so a backup process that dies does no harm.
 */
final class ClusterHold {
  private static final String NOT_ATOMIC = "transactions may be torn, because ";

  /** A broker that takes longer would leave too little time for the reading. */
  private static final Duration BEGIN_LIMIT = Duration.ofMillis(500);

  private static final Duration END_LIMIT = Duration.ofSeconds(2);

  private final ClusterClient cluster;
  private final BackupThreads threads;
  private final ClusterTopology before;
  private final PointProblems problems;
  private final CommitHold id;
  private boolean isHeld;

  ClusterHold(
      ClusterClient cluster,
      BackupThreads threads,
      ClusterTopology before,
      PointProblems problems) {
    this.cluster = cluster;
    this.threads = threads;
    this.before = before;
    this.problems = problems;
    this.id = new CommitHold(threads.sources().random().nextLong());
  }

  /** Returns when no commit is under way, or it is clear that the point cannot be atomic. */
  void begin() {
    try {
      var _ = threads.await(atAll(RitsemCalls.HOLD_COMMITS), BEGIN_LIMIT);
      isHeld = true;
    } catch (UnsupportedVersionException e) {
      // Apache Kafka cannot hold commits, which is no problem of a single point.
    } catch (KafkaException e) {
      problems.add(NOT_ATOMIC + "commits could not be held: " + e.getMessage());
    }
    if (!isHeld) {
      // Some brokers may hold commits. It fails at the others.
      var _ = atAll(RitsemCalls.RELEASE_COMMITS);
    }
  }

  /**
   * Lets commits go on. Returns whether none has happened since the beginning, and these are all
   * topics.
   */
  boolean end(List<SavedTopic> topics) {
    if (!isHeld) {
      return false;
    }
    Optional<String> doubt;
    try {
      doubt = doubtAbout(topics, threads.await(atAll(RitsemCalls.RELEASE_COMMITS), END_LIMIT));
    } catch (KafkaException e) {
      doubt = Optional.of("the hold of commits has ended early: " + e.getMessage());
    }
    doubt.ifPresent(why -> problems.add(NOT_ATOMIC + why));
    return doubt.isEmpty();
  }

  private Optional<String> doubtAbout(List<SavedTopic> topics, List<HoldReport> reports) {
    long digest =
        topics.stream()
            .mapToLong(topic -> HoldReport.digestOf(topic.id(), before.partitionsOf(topic.name())))
            .sum();
    if (reports.stream().anyMatch(report -> report.topicsDigest() != digest)) {
      return Optional.of(
          "topics were created or deleted meanwhile, or the backup's user may not describe all of them");
    }
    Set<TopicPartition> covered =
        reports.stream()
            .flatMap(report -> report.coordinated().stream())
            .collect(Collectors.toSet());
    return reports.stream().allMatch(report -> report.coordinatorPartitions() == covered.size())
        ? Optional.empty()
        : Optional.of("a coordinator has moved, or has no leader");
  }

  private <R> CompletionStage<List<R>> atAll(RitsemCall<CommitHold, R> call) {
    List<CompletableFuture<R>> responses =
        before.brokers().stream()
            .map(broker -> cluster.call(broker, call, id).toCompletableFuture())
            .toList();
    return CompletableFuture.allOf(responses.toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> responses.stream().map(CompletableFuture::join).toList());
  }
}
