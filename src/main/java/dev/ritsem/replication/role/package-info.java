/**
 * The roles of a replica, which know no actor: a leader with its in-sync replicas, its high
 * watermark and the appends that wait for it; a follower with its fetch requests and truncations.
 * The simulations run these classes as they are.
 *
 * <p>May use: {@code model}, {@code record}, {@code log}, {@code metadata}, {@code
 * replication.peer}. Start reading at {@link dev.ritsem.replication.role.LeaderReplica}, whose
 * decisions are in {@code LeaderCore}, and at {@link dev.ritsem.replication.role.FollowerReplica}.
 */
@NullMarked
package dev.ritsem.replication.role;

import org.jspecify.annotations.NullMarked;
