package dev.ritsem.broker.metadata.topic;

import dev.ritsem.broker.metadata.controller.ControllerResult;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.DeletedTopicRequest.MarkerOfPartition;
import dev.ritsem.broker.metadata.topic.DeletedTopicRequest.PartitionInEpoch;
import dev.ritsem.broker.metadata.topic.DeletedTopicRequest.RecordMarkers;
import dev.ritsem.broker.metadata.topic.DeletedTopicRequest.SettleDeletions;
import dev.ritsem.broker.metadata.topic.PartitionDeletion.MissedMarker;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionChange;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The controller's decisions about the transaction markers that deleted partitions miss: see {@link
 * PartitionDeletion}. A partition without room for one aborts its open transactions instead.
 */
final class MissedMarkers {
  /** Each new marker repeats the earlier ones of its partition in the journal. */
  static final int PER_PARTITION_MAX = 100;

  /** So many still fit into one event. */
  static final int IN_CLUSTER_MAX = 10_000;

  private MissedMarkers() {}

  static ControllerResult<Integer> record(ClusterImage image, RecordMarkers request) {
    Room room = new Room(image);
    Map<PartitionRef, PartitionRegistration> changed = new LinkedHashMap<>();
    for (MarkerOfPartition one : request.markers()) {
      DeletedTopic deleted = DeletedTopicsImage.of(image).find(one.partition().topicId());
      if (deleted == null) {
        continue;
      }
      PartitionRegistration before =
          changed.getOrDefault(
              one.partition(), deleted.topic().partition(one.partition().partition()));
      if (before != null && before.misses(one.marker())) {
        boolean fits =
            before.deletion().markers().size() < PER_PARTITION_MAX
                && room.take(deleted.deletedBy());
        changed.put(
            one.partition(),
            fits
                ? before.next(
                    before.deletion().plus(MissedMarker.of(one.marker(), before.leaderEpoch())))
                : before.abortingTransactions());
      }
    }
    return new ControllerResult<>(
        PartitionChanges.eventsOfDeleted(changes(changed)), changed.size());
  }

  /**
   * The topics that one account has deleted may hold only as many markers as remain for all others.
   */
  private static final class Room {
    private final Map<String, Long> taken;
    private long left;

    Room(ClusterImage image) {
      taken =
          DeletedTopicsImage.of(image).all().stream()
              .collect(
                  Collectors.toMap(
                      DeletedTopic::deletedBy,
                      one -> countIn(one.topic()),
                      Long::sum,
                      HashMap::new));
      left = IN_CLUSTER_MAX - DeletedTopicsImage.allUnpurged(image).mapToLong(Room::countIn).sum();
    }

    boolean take(String account) {
      boolean fits = taken.getOrDefault(account, 0L) < left;
      if (fits) {
        taken.merge(account, 1L, Long::sum);
        left--;
      }
      return fits;
    }

    private static long countIn(TopicImage topic) {
      return topic.partitions().stream()
          .mapToLong(partition -> partition.deletion().markers().size())
          .sum();
    }
  }

  static ControllerResult<Integer> settle(ClusterImage image, SettleDeletions request) {
    Map<PartitionRef, PartitionRegistration> changed = new LinkedHashMap<>();
    for (PartitionInEpoch one : request.partitions()) {
      TopicImage topic = TopicsImage.of(image).find(one.partition().topicId());
      PartitionRegistration before =
          topic == null ? null : topic.partition(one.partition().partition());
      if (before != null
          && before.leaderEpoch() == one.leaderEpoch()
          && !before.deletion().isSettled()) {
        changed.put(one.partition(), before.next(PartitionDeletion.SETTLED));
      }
    }
    return new ControllerResult<>(PartitionChanges.events(changes(changed)), changed.size());
  }

  private static List<PartitionChange> changes(Map<PartitionRef, PartitionRegistration> changed) {
    return changed.entrySet().stream()
        .map(one ->
            new PartitionChange(one.getKey().topicId(), one.getKey().partition(), one.getValue()))
        .toList();
  }
}
