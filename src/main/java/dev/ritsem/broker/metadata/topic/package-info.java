/**
 * Topics with their partitions and configs: replicas, leaders, and which replicas are in sync.
 * Start reading at {@link dev.ritsem.broker.metadata.topic.TopicsImage}.
 */
@NullMarked
package dev.ritsem.broker.metadata.topic;

import org.jspecify.annotations.NullMarked;
