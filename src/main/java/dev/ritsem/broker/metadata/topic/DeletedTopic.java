package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.image.Stored;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicCreated;
import java.util.Comparator;
import java.util.List;

/**
 * A topic that clients no longer see, but that can be undeleted until it is purged.
 *
 * @param topic its partitions have no leader
 * @param deletedBy the account that has deleted it
 * @param purgeAtMs when the controller purges it, in milliseconds since the epoch
 * @param weightBytes what it counts against the limit for all deleted topics
 * @param nameWasReused whether another topic has had the name since. Transaction markers are
 *     addressed by name, so that topic may have received some that this one misses
 */
public record DeletedTopic(
    TopicImage topic,
    String deletedBy,
    long deletedAtMs,
    long purgeAtMs,
    long weightBytes,
    @Stored(value = "nameWasReused", omittedIfEmpty = true) boolean nameWasReused) {

  /** The order in which deleted topics give way. */
  public static final Comparator<DeletedTopic> OLDEST_FIRST =
      Comparator.comparingLong(DeletedTopic::deletedAtMs).thenComparing(DeletedTopic::id);

  /** The objects of a topic outweigh its stored fields. */
  private static final int TOPIC_BYTES = 400;

  static DeletedTopic of(TopicImage live, String deletedBy, long deletedAtMs, long purgeAtMs) {
    TopicImage topic =
        live.withPartitions(
            live.partitions().stream().map(PartitionRegistration::deleted).toList());
    long weightBytes = TOPIC_BYTES + new TopicCreated(topic).storedBytesMax();
    return new DeletedTopic(
        topic, deletedBy, deletedAtMs, purgeAtMs, weightBytes, /* nameWasReused= */ false);
  }

  /** The error for an id that no topic has, deleted or not. */
  public static WireException unknown() {
    return new WireException(
        ErrorCode.UNKNOWN_TOPIC_ID,
        "There is no deleted topic with this ID. It may have been purged.");
  }

  public TopicId id() {
    return topic.id();
  }

  public String name() {
    return topic.name();
  }

  /** Whether an undelete aborts open transactions although they may have been committed. */
  public boolean abortsTransactions() {
    return nameWasReused
        || topic.partitions().stream().anyMatch(PartitionRegistration::abortsTransactions);
  }

  /**
   * For each partition, the registered brokers that may have all of its committed records. Nothing
   * replaces a copy that is lost while the topic is deleted.
   */
  public List<List<BrokerId>> copies(BrokersImage brokers) {
    return topic.partitions().stream()
        .map(partition ->
            partition.replicas().stream()
                .filter(replica -> brokers.find(replica) != null)
                .filter(replica ->
                    partition.isComplete(replica)
                        || partition.recovery().candidates().contains(replica))
                .toList())
        .toList();
  }

  /** The topic as it returns, still without leaders. */
  TopicImage undeleted() {
    return nameWasReused
        ? topic.withPartitions(
            topic.partitions().stream().map(PartitionRegistration::abortingTransactions).toList())
        : topic;
  }

  DeletedTopic with(TopicImage changed) {
    return new DeletedTopic(changed, deletedBy, deletedAtMs, purgeAtMs, weightBytes, nameWasReused);
  }

  DeletedTopic withReusedName() {
    return new DeletedTopic(
        topic, deletedBy, deletedAtMs, purgeAtMs, weightBytes, /* nameWasReused= */ true);
  }
}
