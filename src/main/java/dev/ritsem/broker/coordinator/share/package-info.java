/**
 * The share coordinator (KIP-932): stores how far each share group has come in a partition. Each
 * {@link dev.ritsem.broker.coordinator.share.SharePartitionKey} is an entity of the topic {@code
 * __share_group_state}, in Kafka's format. The leaders of the partitions write it through Kafka's
 * requests between brokers.
 *
 * <p>No Akka, clock or threads. Start reading at {@link
 * dev.ritsem.broker.coordinator.share.ShareStateMachine}.
 */
@NullMarked
package dev.ritsem.broker.coordinator.share;

import org.jspecify.annotations.NullMarked;
