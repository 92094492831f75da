/**
 * The replicas of this broker. This package is what the rest of the broker sees of them: start
 * reading at {@link dev.ritsem.broker.replication.Partition} and {@link
 * dev.ritsem.broker.replication.Replicas}.
 *
 * <p>{@code .replica} is one replica with its lifecycle and actors, and {@code .role} what it does
 * as a leader or follower. {@code .fetch} carries records between brokers, {@code .hosting} starts
 * and stops replicas, and {@code .healing} repairs them. Optional behaviour attaches at {@code
 * .extension}. {@code .journal} keeps the journals of persistent actors, and {@code .dispatch}
 * gives them threads.
 */
@NullMarked
package dev.ritsem.broker.replication;

import org.jspecify.annotations.NullMarked;
