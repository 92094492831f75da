/**
 * Groups of the classic protocol: members join, their leader computes the assignment, all members
 * fetch it, and heartbeats announce the next rebalance. The coordinator passes subscriptions and
 * assignments on, and reads those of consumers only where it needs topics or partitions. Supports
 * every version of the requests that Kafka 4 supports.
 *
 * <p>No Akka, clock or threads. Start reading at {@link
 * dev.ritsem.broker.coordinator.group.classic.ClassicGroup}.
 */
@NullMarked
package dev.ritsem.broker.coordinator.group.classic;

import org.jspecify.annotations.NullMarked;
