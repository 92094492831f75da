/**
 * The roles of a replica, which know no actor: a leader with its in-sync replicas, its high
 * watermark and the appends that wait for it; a follower with its fetch requests and truncations.
 * The simulations run these classes as they are.
 *
 * <p>Start reading at {@link dev.ritsem.broker.replication.role.LeaderRole}, whose decisions are in
 * {@code LeaderCore}, and at {@link dev.ritsem.broker.replication.role.FollowerRole}.
 */
@NullMarked
package dev.ritsem.broker.replication.role;

import org.jspecify.annotations.NullMarked;
