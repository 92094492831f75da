/**
 * One replica of this broker, as two actors: {@link dev.ritsem.replication.PartitionReplica}, which
 * journals its roles, and its child {@link dev.ritsem.replication.PartitionActor} on an event loop,
 * the only writer of the partition's log. What a leader or follower does is in {@code .role}.
 * {@code .hosting} starts and stops replicas, {@code .peer} carries records between brokers, {@code
 * .journal} keeps the journals of persistent actors, {@code .dispatch} gives them threads.
 *
 * <p>May use: {@code model}, {@code config}, {@code metrics}, {@code record}, {@code log}, {@code
 * metadata}, Akka (the cores do not), Jackson for the journaled events. Start reading at {@link
 * dev.ritsem.replication.Partition}, the interface to the rest of the broker, and go on with {@link
 * dev.ritsem.replication.PartitionActor}.
 */
@NullMarked
package dev.ritsem.replication;

import org.jspecify.annotations.NullMarked;
