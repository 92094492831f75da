/**
 * Groups of the consumer protocol (KIP-848): the coordinator computes the assignments, and each
 * member reconciles to its target through heartbeats: first revoke, then receive. Contains the
 * group's state, its requests and responses, subscriptions by regular expression, and the online
 * migration to and from the classic protocol.
 *
 * <p>No Akka, clock or threads. Start at {@link
 * dev.ritsem.broker.coordinator.group.consumer.ConsumerGroup}.
 */
@NullMarked
package dev.ritsem.broker.coordinator.group.consumer;

import org.jspecify.annotations.NullMarked;
