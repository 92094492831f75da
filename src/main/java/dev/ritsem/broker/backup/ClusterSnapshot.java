package dev.ritsem.broker.backup;

import dev.ritsem.base.TopicId;
import dev.ritsem.broker.copy.SourceConfigs;
import dev.ritsem.broker.metadata.access.AclRecord;
import dev.ritsem.broker.metadata.access.ScramRecord;
import dev.ritsem.broker.metadata.quota.ClientQuota;
import java.util.List;
import java.util.Map;

/**
 * Everything of a cluster but its records.
 *
 * @param topics ordered by name
 * @param clusterConfigs the dynamic defaults of all brokers
 */
public record ClusterSnapshot(
    List<SavedTopic> topics,
    List<SavedGroup> groups,
    SavedAccess access,
    Map<String, String> clusterConfigs,
    Map<String, Map<String, String>> groupConfigs) {
  /** That of a generation before its first reading. */
  public static final ClusterSnapshot EMPTY =
      new ClusterSnapshot(
          List.of(),
          List.of(),
          new SavedAccess(List.of(), List.of(), List.of(), List.of()),
          Map.of(),
          Map.of());

  /**
   * A topic.
   *
   * @param leaderEpoch the highest of its partitions
   */
  public record SavedTopic(
      String name,
      TopicId id,
      int replicationFactor,
      int leaderEpoch,
      SourceConfigs configs,
      List<Range> partitions) {}

  /**
   * The offsets of a partition that the backup has.
   *
   * @param copy identifies its chunks within the generation. A partition gets a new copy if the
   *     earlier chunks are no longer a part of its history
   * @param lastEpoch of the batch before {@code endOffset}; -1 without one
   * @param currentAtMs when it last had all records of the source, or was begun
   */
  public record Range(
      long copy, long startOffset, long endOffset, int lastEpoch, long currentAtMs) {}

  /** A group with committed offsets. */
  public record SavedGroup(String name, boolean isShareGroup, List<SavedOffset> offsets) {}

  /** One of them; {@code leaderEpoch} is -1 if it has none. */
  public record SavedOffset(
      TopicId topicId, int partition, long offset, int leaderEpoch, String metadata) {}

  /**
   * ACLs, client quotas and SCRAM users.
   *
   * @param hiddenUsers those whose credentials the cluster does not reveal
   */
  public record SavedAccess(
      List<AclRecord> acls,
      List<ClientQuota> quotas,
      List<ScramRecord> credentials,
      List<String> hiddenUsers) {}

  public ClusterSnapshot with(List<SavedTopic> otherTopics) {
    return new ClusterSnapshot(otherTopics, groups, access, clusterConfigs, groupConfigs);
  }
}
