package dev.ritsem.simulation.invariant;

import dev.ritsem.base.BrokerId;

/**
 * The disk of one replica, as the invariants see it.
 *
 * @param harmed whether an injected fault has taken bytes from it, and it has not recovered yet
 */
public record ReplicaSight(BrokerId broker, ScannedReplica files, boolean harmed) {}
