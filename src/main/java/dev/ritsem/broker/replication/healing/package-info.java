/**
 * Finds damaged and diverged replicas, reports them to the controller and repairs them. Start
 * reading at {@link dev.ritsem.broker.replication.healing.SelfHealing}.
 */
@NullMarked
package dev.ritsem.broker.replication.healing;

import org.jspecify.annotations.NullMarked;
