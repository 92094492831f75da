/**
 * One replica of this broker, as two actors: {@link
 * dev.ritsem.broker.replication.replica.ReplicaEntity}, which journals its roles, and its child
 * {@link dev.ritsem.broker.replication.replica.LogOwner} on an event loop, the only writer of the
 * partition's log. What a leader or follower does is in {@code .role}. {@code .hosting} starts and
 * stops replicas, {@code .peer} carries records between brokers, {@code .journal} keeps the
 * journals of persistent actors, {@code .dispatch} gives them threads.
 *
 * <p>Start reading at {@link dev.ritsem.broker.replication.Partition}, the interface to the rest of
 * the broker, and go on with {@link dev.ritsem.broker.replication.replica.LogOwner}.
 */
@NullMarked
package dev.ritsem.broker.replication;

import org.jspecify.annotations.NullMarked;
