package dev.ritsem.base;

/**
 * A partition with the name of its topic. The text form {@code topic-partition} is also the name of
 * the log's directory. Ordered by topic, then by number.
 */
public record TopicPartition(String topic, int partition) implements Comparable<TopicPartition> {
  public TopicPartition {
    if (partition < 0) {
      throw new IllegalArgumentException(
          "partition " + partition + " of topic " + topic + " is negative");
    }
  }

  @Override
  public int compareTo(TopicPartition other) {
    int topics = topic.compareTo(other.topic);
    return topics != 0 ? topics : Integer.compare(partition, other.partition);
  }

  @Override
  public String toString() {
    return topic + "-" + partition;
  }
}
