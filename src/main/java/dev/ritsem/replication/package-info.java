/**
 * The replicas of this broker: roles, in-sync replicas, high watermark, appends and fetches that
 * wait. A replica is two actors: {@link dev.ritsem.replication.PartitionReplica}, which journals
 * its roles, and its child {@link dev.ritsem.replication.PartitionActor} on an event loop, the only
 * writer of the partition's log. In between acts one object for the role, which knows no actor:
 * {@link dev.ritsem.replication.role.LeaderReplica} or {@link
 * dev.ritsem.replication.role.FollowerReplica}. {@code .peer} carries records between brokers,
 * {@code .journal} keeps the journals of persistent actors.
 *
 * <p>May use: {@code model}, {@code config}, {@code record}, {@code log}, {@code metadata}, Akka
 * (the cores do not), Jackson for the journaled events. Start reading at {@link
 * dev.ritsem.replication.Partition}, the interface to the rest of the broker, and go on with {@link
 * dev.ritsem.replication.PartitionActor}.
 */
@NullMarked
package dev.ritsem.replication;

import org.jspecify.annotations.NullMarked;
