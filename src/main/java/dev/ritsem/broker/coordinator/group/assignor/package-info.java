/**
 * The server-side assignors of the consumer protocol (KIP-848). An assignor is a pure function of
 * the members, their subscriptions, their previous assignment and the partition counts. It does not
 * depend on groups, epochs or records.
 *
 * <p>Start at {@link dev.ritsem.broker.coordinator.group.assignor.PartitionAssignor}; its rules are
 * the properties that its tests check.
 */
@NullMarked
package dev.ritsem.broker.coordinator.group.assignor;

import org.jspecify.annotations.NullMarked;
