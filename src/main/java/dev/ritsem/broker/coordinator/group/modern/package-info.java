/**
 * The common part of the groups with epochs, Kafka's modern groups: consumer groups of KIP-848,
 * share groups and streams groups.
 *
 * <p>Owns the rules that are the same for all of them. Start reading at {@link
 * dev.ritsem.broker.coordinator.group.modern.ModernGroup}.
 */
@NullMarked
package dev.ritsem.broker.coordinator.group.modern;

import org.jspecify.annotations.NullMarked;
