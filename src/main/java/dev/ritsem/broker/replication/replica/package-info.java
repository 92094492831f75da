/**
 * One replica: its lifecycle, its two actors, and the handle through which other threads reach
 * them. Start reading at {@link dev.ritsem.broker.replication.replica.ReplicaHandle}.
 */
@NullMarked
package dev.ritsem.broker.replication.replica;

import org.jspecify.annotations.NullMarked;
