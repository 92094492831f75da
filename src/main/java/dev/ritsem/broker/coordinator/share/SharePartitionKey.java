package dev.ritsem.broker.coordinator.share;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.ClientNames;
import java.util.Comparator;

/** A share partition: what one share group consumes of one partition. */
public record SharePartitionKey(String groupId, TopicId topicId, int partition)
    implements Comparable<SharePartitionKey> {
  private static final Comparator<SharePartitionKey> ORDER =
      Comparator.comparing(SharePartitionKey::topicId)
          .thenComparingInt(SharePartitionKey::partition)
          .thenComparing(SharePartitionKey::groupId);

  /** With an order, hash tables stay fast although clients choose the hashes. */
  @Override
  public int compareTo(SharePartitionKey other) {
    return ORDER.compare(this, other);
  }

  /** The coordinator key, as in Kafka's FindCoordinator requests. */
  public String text() {
    return groupId + ":" + topicId + ":" + partition;
  }

  /**
   * Parses a coordinator key. The group id may contain colons.
   *
   * @throws WireException INVALID_REQUEST
   */
  public static SharePartitionKey parse(String text) {
    int beforePartition = text.lastIndexOf(':');
    int beforeTopic = text.lastIndexOf(':', beforePartition - 1);
    if (beforeTopic <= 0) {
      throw invalid(text);
    }
    try {
      return new SharePartitionKey(
          text.substring(0, beforeTopic),
          TopicId.parse(text.substring(beforeTopic + 1, beforePartition)),
          Integer.parseUnsignedInt(text.substring(beforePartition + 1)));
    } catch (IllegalArgumentException e) {
      throw invalid(text);
    }
  }

  /** Whether this is a coordinator key. */
  public static boolean isValid(String text) {
    try {
      return parse(text).partition() >= 0;
    } catch (WireException e) {
      return false;
    }
  }

  private static WireException invalid(String text) {
    return new WireException(
        ErrorCode.INVALID_REQUEST, "Invalid share partition key: %s".formatted(text));
  }

  /** For the log: like {@link #text}, with only the beginning of a huge group ID. */
  @Override
  public String toString() {
    return ClientNames.kept(groupId) + ":" + topicId + ":" + partition;
  }
}
