package dev.ritsem.base;

/** A partition with the id and the name of its topic: the key of a replica and its log. */
public record TopicIdPartition(TopicId topicId, TopicPartition topicPartition) {
  public TopicIdPartition(TopicId topicId, String topic, int partition) {
    this(topicId, new TopicPartition(topic, partition));
  }

  public String topic() {
    return topicPartition.topic();
  }

  public int partition() {
    return topicPartition.partition();
  }

  @Override
  public String toString() {
    return topicPartition + "(" + topicId + ")";
  }
}
