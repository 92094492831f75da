package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import org.jspecify.annotations.Nullable;

/**
 * The result of an {@link IsrProposal}.
 *
 * @param error NONE; FENCED_LEADER_EPOCH if the leader has been replaced; INVALID_UPDATE_VERSION if
 *     the partition's registration has changed; INELIGIBLE_REPLICA if a member is fenced, in
 *     controlled shutdown or has another broker epoch; NOT_CONTROLLER if the leader has a newer
 *     image than this controller; NEW_LEADER_ELECTED if the proposal is committed and moved the
 *     leadership to another broker; UNKNOWN_TOPIC_ID, UNKNOWN_TOPIC_OR_PARTITION, INVALID_REQUEST
 * @param committed the current registration, null on errors. Its leader epoch is higher than the
 *     proposal's if this completed a reassignment
 */
public record AlterPartitionResult(
    TopicId topicId, int partition, ErrorCode error, @Nullable PartitionRegistration committed) {}
