/**
 * Streams groups (KIP-1071): the coordinator assigns the tasks of Kafka Streams applications and
 * determines their internal topics. {@link
 * dev.ritsem.broker.coordinator.group.streams.StreamsGroup} is one group, {@link
 * dev.ritsem.broker.coordinator.group.streams.StreamsHeartbeat} the request of its members.
 *
 * <p>Owns the rules of the topology, the assignment and its reconciliation. Start reading at {@link
 * dev.ritsem.broker.coordinator.group.streams.StreamsGroup}.
 */
@NullMarked
package dev.ritsem.broker.coordinator.group.streams;

import org.jspecify.annotations.NullMarked;
