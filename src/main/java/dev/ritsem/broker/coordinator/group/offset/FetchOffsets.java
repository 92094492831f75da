package dev.ritsem.broker.coordinator.group.offset;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Fetches a group's committed offsets (OffsetFetch). Fails as {@link
 * dev.ritsem.broker.coordinator.group.type.CommitValidator#checkFetch} does; an unknown group has
 * no offsets.
 *
 * @param memberId null if the request has none
 * @param memberEpoch -1 if the request has none
 * @param requireStable whether a partition with an offset in an open transaction fails with
 *     UNSTABLE_OFFSET_COMMIT (KIP-447)
 * @param topics null for all committed offsets
 */
public record FetchOffsets(
    String groupId,
    @Nullable String memberId,
    int memberEpoch,
    boolean requireStable,
    @Nullable List<Topic> topics,
    ResponseCallback<List<TopicOffsets>> reply)
    implements GroupRequest {
  public FetchOffsets {
    topics = topics == null ? null : List.copyOf(topics);
  }

  /**
   * The requested partitions of a topic.
   *
   * @param topicId offsets of a deleted topic with the same name are ignored; {@link TopicId#ZERO}
   *     accepts any
   */
  public record Topic(String name, TopicId topicId, List<Integer> partitions) {
    public Topic {
      partitions = List.copyOf(partitions);
    }
  }

  /**
   * The response for one topic, in the order of the request.
   *
   * @param topicId as requested; as committed if all topics were requested
   */
  public record TopicOffsets(String name, TopicId topicId, List<PartitionOffset> partitions) {
    public TopicOffsets {
      partitions = List.copyOf(partitions);
    }
  }

  /**
   * The response for one partition.
   *
   * @param offset {@link #NO_OFFSET} if nothing was committed, or with an error
   * @param leaderEpoch -1 if unknown
   * @param error NONE or UNSTABLE_OFFSET_COMMIT
   */
  public record PartitionOffset(
      int partition, long offset, int leaderEpoch, String metadata, ErrorCode error) {
    public static final long NO_OFFSET = -1L;

    static PartitionOffset none(int partition, ErrorCode error) {
      return new PartitionOffset(partition, NO_OFFSET, -1, "", error);
    }
  }
}
