package dev.ritsem.broker.backup.restore;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.backup.BackupException;
import dev.ritsem.broker.backup.BackupThreads;
import dev.ritsem.broker.backup.ClusterSnapshot.SavedGroup;
import dev.ritsem.broker.backup.ClusterSnapshot.SavedOffset;
import dev.ritsem.broker.backup.restore.RestorePlan.PlannedTopic;
import dev.ritsem.broker.copy.CopiedOffsets;
import dev.ritsem.wire.calls.BackupMessages.RestoredTopic;
import dev.ritsem.wire.calls.BackupMessages.RestoredTopics;
import dev.ritsem.wire.calls.BackupMessages.TopicIds;
import dev.ritsem.wire.calls.RitsemCalls;
import dev.ritsem.wire.routing.ClusterClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.errors.RetriableException;

/**
 * Carries out a {@link RestorePlan}. The topics are read-only until the last step, and every step
 * can be repeated, so an interrupted restore is resumed by running it again.
 */
public final class ClusterRestore {
  private static final int TOPICS_PER_REQUEST_MAX = 100;
  private static final int PARTITIONS_PER_REQUEST = 2_000;

  private final RestorePlan plan;
  private final RestoreTarget target;

  /**
   * @param notices for operators
   */
  public ClusterRestore(
      RestorePlan plan, ClusterClient cluster, BackupThreads threads, Consumer<String> notices) {
    this.plan = plan;
    this.target = new RestoreTarget(cluster, threads, notices);
  }

  /**
   * Blocks until it is done.
   *
   * @param progress is told of further bytes
   * @throws BackupException if it fails
   */
  public void run(LongConsumer progress) {
    RestoredRules rules = new RestoredRules(target);
    // The ACLs protect the topics from their start.
    rules.acls(plan.rest().access().acls());
    rules.configs(plan.rest());
    Map<String, TopicId> ids = createTopics();
    new BatchSender(target, ids, progress).send(plan.content());
    commitOffsets();
    rules.users(plan.rest().access().credentials());
    rules.quotas(plan.rest().access().quotas());
    var _ =
        target.call(
            "making the topics writable",
            RitsemCalls.FINISH_RESTORE,
            new TopicIds(List.copyOf(ids.values())));
  }

  /** Returns their IDs, by their names in the backup. */
  private Map<String, TopicId> createTopics() {
    Map<String, TopicId> ids = new TreeMap<>();
    for (List<RestoredTopic> some : inRequests()) {
      List<TopicId> created =
          target
              .call(
                  "creating the topics",
                  RitsemCalls.BEGIN_RESTORE,
                  new RestoredTopics(plan.mark(), some))
              .ids();
      for (int i = 0; i < some.size(); i++) {
        ids.put(some.get(i).sourceName(), created.get(i));
      }
    }
    return ids;
  }

  private List<List<RestoredTopic>> inRequests() {
    List<List<RestoredTopic>> requests = new ArrayList<>();
    long partitions = 0;
    for (PlannedTopic topic : plan.topics()) {
      partitions += topic.restored().partitions();
      if (requests.isEmpty()
          || requests.getLast().size() == TOPICS_PER_REQUEST_MAX
          || partitions > PARTITIONS_PER_REQUEST) {
        requests.add(new ArrayList<>());
        partitions = topic.restored().partitions();
      }
      requests.getLast().add(topic.restored());
    }
    return requests;
  }

  private void commitOffsets() {
    CopiedOffsets offsets = offsets();
    Set<String> open = new TreeSet<>(offsets.byGroup().keySet());
    var _ =
        target.retrying(
            "restoring the group offsets (--skip groups leaves them out)",
            () -> {
              SortedMap<String, Throwable> failures =
                  target
                      .threads()
                      .await(
                          offsets.commit(
                              target.cluster(), List.copyOf(open), () -> {}, Runnable::run));
              open.retainAll(failures.keySet());
              if (failures.isEmpty()) {
                return open;
              }
              Throwable failure = failures.firstEntry().getValue();
              String text =
                  "Group %s: %s".formatted(failures.firstKey(), CopiedOffsets.reason(failure));
              throw failure instanceof RetriableException
                  ? new CoordinatorNotAvailableException(text, failure)
                  : new KafkaException(text, failure);
            });
  }

  /** An offset past the end would skip the records that are written there after the restore. */
  private CopiedOffsets offsets() {
    Map<TopicId, PlannedTopic> topics =
        plan.topics().stream()
            .collect(Collectors.toMap(topic -> topic.saved().id(), topic -> topic));
    CopiedOffsets offsets = new CopiedOffsets();
    for (SavedGroup group : plan.rest().groups()) {
      for (SavedOffset one : group.offsets()) {
        PlannedTopic topic = Objects.requireNonNull(topics.get(one.topicId()));
        if (one.partition() < topic.saved().partitions().size()) {
          long end = topic.saved().partitions().get(one.partition()).endOffset();
          Optional<Integer> epoch =
              Optional.of(one.leaderEpoch()).filter(known -> known >= 0 && one.offset() <= end);
          offsets.put(
              group.name(),
              new TopicPartition(topic.restored().name(), one.partition()),
              new OffsetAndMetadata(Math.min(one.offset(), end), epoch, one.metadata()));
        }
      }
      if (group.isShareGroup()) {
        offsets.shareGroups().add(group.name());
      }
    }
    return offsets;
  }
}
