package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.TopicId;

/** A reference to a partition in requests between brokers and controller. */
public record PartitionRef(TopicId topicId, int partition) {}
