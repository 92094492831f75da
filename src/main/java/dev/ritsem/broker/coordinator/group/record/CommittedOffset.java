package dev.ritsem.broker.coordinator.group.record;

import dev.ritsem.base.TopicId;

/**
 * The committed offset of one partition.
 *
 * @param offset the next offset to read
 * @param leaderEpoch of the last consumed record, {@link #NO_LEADER_EPOCH} if unknown (KIP-320)
 * @param metadata the client's string; empty, never null
 * @param commitTimestampMs when it was committed, ms since the epoch
 * @param expireTimestampMs when it expires if the client set it (versions 2 to 4 of OffsetCommit),
 *     else {@link #BY_RETENTION}
 * @param topicId {@link TopicId#ZERO} if unknown
 */
public record CommittedOffset(
    long offset,
    int leaderEpoch,
    String metadata,
    long commitTimestampMs,
    long expireTimestampMs,
    TopicId topicId) {
  public static final int NO_LEADER_EPOCH = -1;

  /** The broker's retention applies. */
  public static final long BY_RETENTION = -1L;

  /** Whether the client set an expiry time. */
  public boolean hasExpireTimestamp() {
    return expireTimestampMs != BY_RETENTION;
  }

  /** The same with the id of its topic, which Apache Kafka may have left out. */
  public CommittedOffset ofTopic(TopicId id) {
    return new CommittedOffset(
        offset, leaderEpoch, metadata, commitTimestampMs, expireTimestampMs, id);
  }
}
