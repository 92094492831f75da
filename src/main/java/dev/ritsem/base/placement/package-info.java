/**
 * Which broker gets a replica or a leadership: the one model of a cluster's replicas and loads for
 * new partitions, changes of the replication factor, draining, repair and balancing.
 *
 * <p>Start reading at {@link dev.ritsem.base.placement.Placement}.
 */
@NullMarked
package dev.ritsem.base.placement;

import org.jspecify.annotations.NullMarked;
