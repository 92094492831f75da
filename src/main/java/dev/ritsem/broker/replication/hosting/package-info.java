/**
 * The replicas that this broker has: follows the metadata, chooses their log directories, starts
 * their actors, lets them become idle, moves and compacts their logs, takes them offline and stops
 * them.
 *
 * <p>Start reading at {@code ReplicaAssigner}, which starts each replica. {@link
 * dev.ritsem.broker.replication.hosting.LocalReplicas} puts the parts together.
 */
@NullMarked
package dev.ritsem.broker.replication.hosting;

import org.jspecify.annotations.NullMarked;
