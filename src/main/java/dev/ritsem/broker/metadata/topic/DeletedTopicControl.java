package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.WireException;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.metadata.controller.ControllerResult;
import dev.ritsem.broker.metadata.controller.ControllerSettings;
import dev.ritsem.broker.metadata.controller.Decisions;
import dev.ritsem.broker.metadata.controller.RequestLimits;
import dev.ritsem.broker.metadata.controller.SubjectControl.Periodic;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.topic.DeletedTopicEvent.TopicPurged;
import dev.ritsem.broker.metadata.topic.DeletedTopicEvent.TopicSoftDeleted;
import dev.ritsem.broker.metadata.topic.DeletedTopicEvent.TopicUndeleted;
import dev.ritsem.broker.metadata.topic.DeletedTopicRequest.CatchUp;
import dev.ritsem.broker.metadata.topic.DeletedTopicRequest.PurgeTopics;
import dev.ritsem.broker.metadata.topic.DeletedTopicRequest.RecordMarkers;
import dev.ritsem.broker.metadata.topic.DeletedTopicRequest.SettleDeletions;
import dev.ritsem.broker.metadata.topic.DeletedTopicRequest.UndeleteResult;
import dev.ritsem.broker.metadata.topic.DeletedTopicRequest.UndeleteTopic;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicDeleted;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The controller's decisions about deleted topics: keeping, undeleting and purging them. */
final class DeletedTopicControl {
  /** Purges the topics whose time is over. */
  static final String PURGE_EXPIRED = "purge-deleted-topics";

  private static final long PURGE_INTERVAL_MS_MIN = 200;
  private static final long PURGE_INTERVAL_MS_MAX = 60_000;

  /** Making room reads all deleted topics, so it frees this part of the limit at once. */
  private static final int SPARE_PART = 10;

  private final ControllerSettings settings;
  private final LeaderElection election;
  private final Clock clock;

  DeletedTopicControl(ControllerSettings settings, LeaderElection election, Clock clock) {
    this.settings = settings;
    this.election = election;
    this.clock = clock;
  }

  void register(Decisions decisions) {
    decisions.on(UndeleteTopic.class, (image, request) -> undelete(image, request.topicId()));
    decisions.on(PurgeTopics.class, (image, request) -> purge(image, request.topicIds()));
    decisions.on(CatchUp.class, (image, request) -> ControllerResult.unchanged(image.version()));
    decisions.on(RecordMarkers.class, MissedMarkers::record);
    decisions.on(SettleDeletions.class, MissedMarkers::settle);
  }

  /** The event that deletes a topic. Brokers create their own topics again at once. */
  MetadataEvent deletionOf(TopicImage topic, String account) {
    long nowMs = clock.nowMs();
    long retentionMs = settings.deletedTopicRetentionMs();
    return retentionMs == 0 || SystemTopics.hasStateOfBrokers(topic.name())
        ? new TopicDeleted(topic.id())
        : new TopicSoftDeleted(topic.id(), account, nowMs, Clock.later(nowMs, retentionMs));
  }

  /**
   * Purges earlier deleted topics if there are too many: the oldest of the account with the most.
   * So a user who creates and deletes topics all day does not displace those who have deleted less.
   *
   * @param after the image with the new deletions, which all stay
   */
  List<MetadataEvent> makeRoom(ClusterImage before, ClusterImage after) {
    long limit = settings.deletedTopicsBytesMax();
    long total = DeletedTopicsImage.of(after).weightBytes();
    if (total <= limit) {
      return List.of();
    }
    PriorityQueue<Share> shares = sharesOf(DeletedTopicsImage.of(after));
    List<MetadataEvent> purges = new ArrayList<>();
    while (total > limit - limit / SPARE_PART) {
      Share heaviest = shares.remove();
      DeletedTopic oldest = heaviest.topics().getFirst();
      if (!DeletedTopicsImage.of(before).contains(oldest.id())) {
        break;
      }
      purges.add(new TopicPurged(oldest.id()));
      total -= oldest.weightBytes();
      heaviest.withoutOldest().ifPresent(shares::add);
    }
    return List.copyOf(purges);
  }

  /** The deleted topics of one account, the oldest first. */
  private record Share(Deque<DeletedTopic> topics, long weightBytes) {
    Optional<Share> withoutOldest() {
      long rest = weightBytes - topics.removeFirst().weightBytes();
      return topics.isEmpty() ? Optional.empty() : Optional.of(new Share(topics, rest));
    }
  }

  private static PriorityQueue<Share> sharesOf(DeletedTopicsImage deleted) {
    PriorityQueue<Share> shares =
        new PriorityQueue<>(Comparator.comparingLong(Share::weightBytes).reversed());
    deleted.all().stream()
        .sorted(DeletedTopic.OLDEST_FIRST)
        .collect(
            Collectors.groupingBy(
                DeletedTopic::deletedBy, TreeMap::new, Collectors.toCollection(ArrayDeque::new)))
        .forEach((account, topics) ->
            shares.add(
                new Share(topics, topics.stream().mapToLong(DeletedTopic::weightBytes).sum())));
    return shares;
  }

  private ControllerResult<UndeleteResult> undelete(ClusterImage image, TopicId id) {
    TopicImage existing = TopicsImage.of(image).find(id);
    if (existing != null) {
      // The request was repeated.
      return ControllerResult.unchanged(
          new UndeleteResult(
              existing.partitions().stream()
                  .anyMatch(one -> one.deletion().abortsBeforeEpoch() > 0)));
    }
    DeletedTopic deleted = DeletedTopicsImage.of(image).find(id);
    if (deleted == null) {
      throw DeletedTopic.unknown();
    }
    requireFreeName(image, deleted.name());
    new LargeTopicConfigs(image).take(Map.of(), deleted.topic().configs());
    MetadataEvent undeleted = new TopicUndeleted(id);
    List<MetadataEvent> events = new ArrayList<>(List.of(undeleted));
    events.addAll(PartitionChanges.events(election.afterUndelete(image.apply(undeleted), id)));
    return new ControllerResult<>(events, new UndeleteResult(deleted.abortsTransactions()));
  }

  private static void requireFreeName(ClusterImage image, String name) {
    String unified = TopicNames.unified(name);
    for (TopicImage other : TopicsImage.of(image).all()) {
      if (TopicNames.unified(other.name()).equals(unified)) {
        throw new WireException(
            ErrorCode.TOPIC_ALREADY_EXISTS,
            "Topic '%s' has been created since. Stop the clients that create it automatically, and delete it first."
                .formatted(other.name()));
      }
    }
  }

  private static ControllerResult<Integer> purge(ClusterImage image, List<TopicId> ids) {
    List<MetadataEvent> events =
        ids.stream()
            .distinct()
            .filter(DeletedTopicsImage.of(image)::contains)
            .<MetadataEvent>map(TopicPurged::new)
            .toList();
    return new ControllerResult<>(events, events.size());
  }

  Periodic purgeExpired() {
    long retentionMs = settings.deletedTopicRetentionMs();
    long intervalMs =
        retentionMs == 0
            ? PURGE_INTERVAL_MS_MAX
            : Math.clamp(retentionMs / 10, PURGE_INTERVAL_MS_MIN, PURGE_INTERVAL_MS_MAX);
    return new Periodic(PURGE_EXPIRED, Duration.ofMillis(intervalMs), this::expired);
  }

  private List<MetadataEvent> expired(ClusterImage image) {
    long nowMs = clock.nowMs();
    return DeletedTopicsImage.of(image).all().stream()
        .filter(topic -> topic.purgeAtMs() <= nowMs)
        .limit(RequestLimits.EVENTS_MAX)
        .<MetadataEvent>map(topic -> new TopicPurged(topic.id()))
        .toList();
  }
}
